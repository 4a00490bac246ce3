package pivm.cli;

import static pivm.cli.ReferenceMarkdown.code;
import static pivm.cli.ReferenceMarkdown.table;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import pivm.cli.terminal.CommandEntry;
import pivm.cli.terminal.CommandOptions;

/** Writes the reference of all commands from their help texts. What they share appears once. */
final class CommandsPage {
  private static final List<String> VERBS = List.of("list", "show", "add", "set", "remove");

  /** The kind whose help texts stand for those of all kinds. */
  private static final String SAMPLE = "pool";

  private final CommandCatalogue catalogue = new CommandCatalogue();
  private final List<List<String>> runOptions =
      arguments(catalogue.entry("guest recreate")).stream()
          .filter(row -> row.getFirst().startsWith("`-"))
          .toList();

  String text() {
    var text =
        new StringBuilder("## Options of most commands\n\n")
            .append(table(arguments(CommandOptions.common()).stream(), "option", "meaning"))
            .append("\n## Options of runs\n\n")
            .append(table(runOptions.stream(), "option", "meaning"));
    catalogue.sections().forEach(section -> text.append(section(section)));
    text.append("\n## Verbs that the kinds share\n\n")
        .append("`KIND` is one of the [datacenter's kinds](#datacenter), or `network`.\n");
    for (String verb : VERBS) {
      CommandEntry sample = sample(verb);
      String description =
          HelpText.description(sample)
              .replace("a " + SAMPLE, "an object")
              .replace(SAMPLE + "s", "objects of this kind");
      text.append(
          command("KIND " + verb, description, argumentsOfAnyKind(sample), sample.examples()));
    }
    return text.toString();
  }

  private String section(CommandCatalogue.Section section) {
    Map<String, List<CommandEntry>> kinds = new LinkedHashMap<>();
    var others = new StringBuilder();
    for (CommandEntry entry : section.entries()) {
      if (isSharedVerb(entry)) {
        kinds.computeIfAbsent(kind(entry), _ -> new ArrayList<>()).add(entry);
      } else {
        others.append(
            command(entry.name(), HelpText.description(entry), arguments(entry), entry.examples()));
      }
    }
    String shared =
        kinds.isEmpty()
            ? ""
            : "\nThese verbs [work alike for every kind](#verbs-that-the-kinds-share):\n\n"
                + table(kinds.values().stream().map(CommandsPage::row), "kind", "verbs", "example");
    return "\n## " + section.title() + "\n" + shared + others;
  }

  /** A command whose description or arguments differ from the sample's keeps its own section. */
  private boolean isSharedVerb(CommandEntry entry) {
    // Removing an image only deletes its entry, whereas other objects are marked for removal.
    if (!VERBS.contains(verb(entry)) || kind(entry).equals("images")) {
      return false;
    }
    CommandEntry sample = sample(verb(entry));
    return entry.description().equals(sample.description())
        && argumentsOfAnyKind(entry).equals(argumentsOfAnyKind(sample));
  }

  private static List<String> row(List<CommandEntry> verbs) {
    CommandEntry edit =
        verbs.stream()
            .filter(one -> List.of("add", "set").contains(verb(one)))
            .findFirst()
            .orElseThrow();
    return List.of(
        code(kind(edit)),
        verbs.stream().map(CommandsPage::verb).collect(Collectors.joining(", ")),
        code(edit.examples().getFirst().line()));
  }

  private String command(
      String name,
      String description,
      List<List<String>> arguments,
      List<CommandEntry.Example> examples) {
    boolean runs = names(arguments).containsAll(names(runOptions));
    // An option of runs that has another meaning here stays in the command's own table.
    List<List<String>> own =
        arguments.stream().filter(row -> !runs || !runOptions.contains(row)).toList();
    return "\n### pivm "
        + name
        + "\n\n"
        + description
        + (runs ? " Takes the [options of runs](#options-of-runs)." : "")
        + "\n\n"
        + (own.isEmpty() ? "" : table(own.stream(), "argument", "meaning") + "\n")
        + examples.stream()
            .map(one -> one.line() + "    # " + one.purpose() + "\n")
            .collect(Collectors.joining("", "```\n", "```\n"));
  }

  private CommandEntry sample(String verb) {
    return catalogue.entry(SAMPLE + " " + verb);
  }

  private static String kind(CommandEntry entry) {
    return entry.name().replaceFirst(" .*", "");
  }

  private static String verb(CommandEntry entry) {
    return entry.name().replaceFirst(".* ", "");
  }

  private static List<String> names(List<List<String>> arguments) {
    return arguments.stream().map(List::getFirst).toList();
  }

  private static List<List<String>> argumentsOfAnyKind(CommandEntry entry) {
    return arguments(entry).stream()
        .map(row ->
            List.of(
                row.getFirst(), row.getLast().replace("pivm " + kind(entry) + " ", "pivm KIND ")))
        .toList();
  }

  private static List<List<String>> arguments(CommandEntry entry) {
    return arguments(new CommandParser(entry).line().getCommandSpec());
  }

  private static List<List<String>> arguments(CommandSpec spec) {
    return spec.args().stream()
        .filter(one -> !one.hidden())
        .map(one ->
            List.of(
                code(
                    one instanceof OptionSpec option
                        ? String.join(", ", option.names())
                            + (option.arity().max() > 0 ? " " + option.paramLabel() : "")
                        : one.paramLabel()),
                String.join(" ", one.description())))
        .toList();
  }
}
