package pivm.cli;

import java.util.List;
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
import pivm.engine.report.ScreenStyle;
import pivm.engine.report.WrappedText;

/** Formats the help for a single command, and the overview of all commands. */
final class HelpText {
  private final Terminal terminal;

  HelpText(Terminal terminal) {
    this.terminal = terminal;
  }

  /** Returns the help for a command, with examples. */
  String of(CommandEntry entry, CommandLine line) {
    UsageMessageSpec message = line.getCommandSpec().usageMessage();
    message.width(Math.clamp(terminal.width(), 60, 100));
    String more = entry.description().isEmpty() ? "." : ". " + entry.description();
    String description = capital(entry.summary()) + more;
    message.header(CommandOptions.escape(WrappedText.fit(description, message.width()) + "\n"));
    message.abbreviateSynopsis(true);
    message.parameterListHeading("%n");
    message.optionListHeading("%n");
    String text = line.getUsageMessage(colours());
    var examples = new StringBuilder(text);
    examples.append(System.lineSeparator()).append("Examples:").append(System.lineSeparator());
    for (CommandEntry.Example example : entry.examples()) {
      examples.append("  ").append(example.line()).append(System.lineSeparator());
      examples.append("      ").append(example.purpose()).append(System.lineSeparator());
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
        Stream.of("--json", "--manifest", "--endpoint", "--token")
            .filter(spec.optionsMap()::containsKey)
            .collect(Collectors.joining(", "));
    return "Common options (" + some + " ...): pivm --help\n";
  }

  private static String capital(String sentence) {
    return Character.toUpperCase(sentence.charAt(0)) + sentence.substring(1);
  }

  /**
   * Returns the list of commands.
   *
   * @param group the group whose commands are listed; null for all
   */
  String overview(CommandCatalogue catalogue, @Nullable String group) {
    var text = new StringBuilder();
    if (group == null) {
      text.append(
          "PIVM manages Proxmox VE from JSON manifests: plan, apply and verify changes, within"
              + " safety rails.\n\n");
    }
    text.append("Usage: pivm ").append(group == null ? "COMMAND" : group + " COMMAND");
    text.append(" [OPTIONS]\n");
    int width = catalogue.longestName() + 4;
    for (CommandCatalogue.Section section : catalogue.sections()) {
      List<CommandEntry> entries =
          section.entries().stream()
              .filter(entry -> group == null || entry.name().startsWith(group + " "))
              .toList();
      if (!entries.isEmpty()) {
        text.append('\n').append(section.title()).append('\n');
        entries.forEach(entry -> {
          text.append("  ").append(entry.name());
          text.append(" ".repeat(width - entry.name().length()));
          text.append(entry.summary()).append('\n');
        });
      }
    }
    if (group == null) {
      CommandSpec common = CommandOptions.common();
      common.usageMessage().width(Math.clamp(terminal.width(), 60, 100));
      text.append("\nOptions of most commands\n");
      text.append(new CommandLine(common).setColorScheme(colours()).getHelp().optionList());
      text.append("\nExit codes\n");
      for (ExitCode exit : ExitCode.values()) {
        text.append(String.format("  %2d  %s%n", exit.code(), exit.words()));
      }
    }
    text.append("\nHelp and examples: pivm COMMAND --help\n");
    return text.toString();
  }
}
