package pivm.cli;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Help.ColorScheme;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import pivm.cli.terminal.CommandEntry;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.report.LineWrapper;
import pivm.engine.report.ScreenStyle;
import pivm.engine.report.WrappedText;

/** Formats the help for a single command, and the overview of all commands. */
record HelpText(Terminal terminal, CommandCatalogue catalogue) {
  /** Fits a terminal of 80 columns and 24 lines, together with the next prompt. */
  private static final String OVERVIEW =
      """
      Usage: pivm COMMAND [OPTIONS]       PIVM manages Proxmox VE from JSON manifests.

      Every day
        status                      how the cluster is, and what to do next
        guest list                  all guests; guest show GUEST for one
        guest add NAME --image OS   create a container, or a VM with --vm
        guest set GUEST memory=2G   change a guest's entry; with --apply, the guest
        plan                        show what would change
        apply                       change it, within the safety rails
        undo                        undo the last run
        approvals                   what waits for you
        health                      what is broken or at risk
        update all                  update guests and nodes

      Nouns, each with list, show and more: pivm NOUN --help
        guest  snapshot  backup  node  storage  pool  backup-job  images  network

      New here
        demo                        take a tour on a simulated cluster
        login https://NODE:8006     connect, and write your guests into manifests

      More: pivm help all, pivm help datacenter, pivm help options, pivm help COMMAND
      """;

  private static final Set<String> USUAL_VERBS = Set.of("list", "show", "add", "set", "remove");

  /** Returns the help for a command, with examples. */
  String of(CommandEntry entry, CommandLine line) {
    UsageMessageSpec message = line.getCommandSpec().usageMessage();
    message.width(Math.clamp(terminal.width(), 60, 100));
    message.header(
        CommandOptions.escape(WrappedText.fit(description(entry), message.width()) + "\n"));
    message.abbreviateSynopsis(true);
    message.parameterListHeading("%n");
    message.optionListHeading("%n");
    String text = line.getUsageMessage(colours());
    var examples = new StringBuilder(text);
    examples.append(System.lineSeparator()).append("Examples:").append(System.lineSeparator());
    for (CommandEntry.Example example : entry.examples()) {
      examples.append("  ").append(example.line()).append(System.lineSeparator());
      LineWrapper.fold(example.purpose(), message.width() - 6)
          .forEach(part -> examples.append("      ").append(part).append('\n'));
    }
    if (!entry.name().contains(" ") && catalogue.isGroup(entry.name())) {
      examples.append("\nRelated commands:\n").append(rows(verbs(entry.name())));
    }
    examples.append('\n').append(common(line.getCommandSpec()));
    return examples.toString();
  }

  /**
   * Prevents Picocli from detecting the terminal itself, and from using its own codes to reset
   * colours.
   */
  private ColorScheme colours() {
    boolean colour = terminal.out() && terminal.colour();
    return new ColorScheme.Builder(colour ? Ansi.ON : Ansi.OFF)
        .commands(Strong.STYLE)
        .options(Strong.STYLE)
        .parameters(Strong.STYLE)
        .build();
  }

  /** Uses the same style for bold text as the rest of the output. */
  private enum Strong implements Ansi.IStyle {
    STYLE;

    private static final String[] AROUND = ScreenStyle.COLOUR.strong(" ").split(" ");

    @Override
    public String on() {
      return AROUND[0];
    }

    @Override
    public String off() {
      return AROUND[1];
    }
  }

  /**
   * Returns a line that tells the user where the common options are described, since a command's
   * own help omits them.
   */
  private static String common(CommandSpec spec) {
    String some =
        Stream.of("--json", "--manifest", "--endpoint", "--token", "--no-wait")
            .filter(spec.optionsMap()::containsKey)
            .collect(Collectors.joining(", "));
    return "Common options (" + some + "): pivm help options\n";
  }

  static String description(CommandEntry entry) {
    return (capital(entry.summary()) + ". " + entry.description()).strip();
  }

  private static String capital(String sentence) {
    return Character.toUpperCase(sentence.charAt(0)) + sentence.substring(1);
  }

  /** Lists the nouns of the datacenter's objects, by manifest. */
  private String datacenter() {
    Map<String, String> nouns = new LinkedHashMap<>();
    ClusterCollections.FAMILIES.forEach(family ->
        nouns.put(
            family.manifest(),
            family.rows().stream()
                .map(row -> ResourceKinds.of(row).command())
                .collect(Collectors.joining(", "))));
    return "Usage: pivm NOUN list|show|add|set|remove\n\n"
        + rows(nouns)
        + "\nObjects that always exist, such as options, have no add or remove.\nTo declare what exists: pivm import --all\nHelp and examples: pivm NOUN --help\n";
  }

  String overview() {
    return OVERVIEW;
  }

  /** Returns the help on something that isn't a command; null if there is no such topic. */
  @Nullable String topic(String word) {
    return switch (word) {
      case "all", "--all", "commands" -> all();
      case "datacenter" -> datacenter();
      case "options" -> options();
      case "exit-codes" ->
          Stream.of(ExitCode.values())
              .map(exit -> String.format("  %2d  %s\n", exit.code(), exit.words()))
              .collect(Collectors.joining("", "Exit codes\n", ""));
      default -> null;
    };
  }

  private String all() {
    var text = new StringBuilder("Usage: pivm COMMAND [OPTIONS]\n");
    for (CommandCatalogue.Section section : catalogue.sections()) {
      text.append('\n').append(section.title()).append('\n').append(rows(summaries(section)));
    }
    return text + "\nExit codes: pivm help exit-codes\nHelp and examples: pivm COMMAND --help\n";
  }

  /** A noun's usual commands share one row, unless the section has others for it too. */
  private static Map<String, String> summaries(CommandCatalogue.Section section) {
    Map<String, List<String>> verbs = new HashMap<>();
    for (CommandEntry entry : section.entries()) {
      String[] words = entry.name().split(" ", 2);
      verbs.computeIfAbsent(words[0], _ -> new ArrayList<>()).add(words[words.length - 1]);
    }
    Map<String, String> summaries = new LinkedHashMap<>();
    for (CommandEntry entry : section.entries()) {
      String noun = entry.name().split(" ", 2)[0];
      List<String> own = verbs.getOrDefault(noun, List.of());
      if (own.size() > 1 && USUAL_VERBS.containsAll(own)) {
        summaries.put(noun, String.join(", ", own));
      } else {
        summaries.put(entry.name(), entry.summary());
      }
    }
    return summaries;
  }

  private String options() {
    return options("Options of most commands", CommandOptions.common())
        + options("\nOptions of commands that change the cluster", CommandOptions.ofRuns());
  }

  private String options(String title, CommandSpec spec) {
    spec.usageMessage().width(Math.clamp(terminal.width(), 60, 100));
    return title + "\n" + new CommandLine(spec).setColorScheme(colours()).getHelp().optionList();
  }

  /** Lists the commands of a noun. */
  String group(String noun) {
    String related =
        catalogue.entries().stream()
            .map(entry -> entry.name().split(" ", 2)[0])
            .filter(other -> other.startsWith(noun + "-"))
            .distinct()
            .collect(Collectors.joining(", "));
    return "Usage: pivm "
        + noun
        + " COMMAND [OPTIONS]\n\n"
        + rows(verbs(noun))
        + (related.isEmpty()
            ? ""
            : "\n" + WrappedText.fit("Related nouns: " + related, terminal.width()))
        + "\nHelp and examples: pivm "
        + noun
        + " COMMAND --help\n";
  }

  /** Returns a noun's commands, and the synonyms that lead from it to other commands. */
  private Map<String, String> verbs(String noun) {
    Map<String, String> summaries = new LinkedHashMap<>();
    catalogue.entries().stream()
        .filter(entry -> entry.name().startsWith(noun + " "))
        .forEach(entry -> summaries.put(entry.name(), entry.summary()));
    for (Synonyms.Rule rule : new Synonyms().rules()) {
      List<String> name = rule.name();
      String verb = name.getLast().replaceFirst("\\|.*", "");
      if (rule.runs()
          && name.size() == 2
          && name.getFirst().equals(noun)
          && verb.matches("list|show|add|set|remove|restore|snapshot|rollback|update")) {
        summaries.putIfAbsent(noun + " " + verb, "the same as pivm " + rule.target());
      }
    }
    return summaries;
  }

  private String rows(Map<String, String> summaries) {
    int indent = summaries.keySet().stream().mapToInt(String::length).max().orElse(0) + 4;
    int room = terminal.out() ? Math.max(20, terminal.width() - indent) : Integer.MAX_VALUE;
    var text = new StringBuilder();
    summaries.forEach((name, summary) ->
        text.append("  ")
            .append(name)
            .append(" ".repeat(indent - 2 - name.length()))
            .append(String.join("\n" + " ".repeat(indent), LineWrapper.fold(summary, room)))
            .append('\n'));
    return text.toString();
  }
}
