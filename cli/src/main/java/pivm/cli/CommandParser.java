package pivm.cli;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandEntry;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.ParsedArguments;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.manifest.schema.NearestName;

/** Parses the arguments of one command, and explains what is wrong with them. */
final class CommandParser {
  private final CommandEntry entry;
  private final Command command;
  private final CommandOptions options;
  private final CommandLine line;

  CommandParser(CommandEntry entry) {
    this.entry = entry;
    command = entry.command().get();
    CommandSpec spec =
        CommandSpec.create().interpolateVariables(false).name("pivm " + entry.name());
    options = CommandOptions.of(command, spec);
    line = new CommandLine(spec);
  }

  Command command() {
    return command;
  }

  CommandOptions options() {
    return options;
  }

  CommandLine line() {
    return line;
  }

  /**
   * @throws PivmException if the arguments are wrong
   */
  ParsedArguments parse(List<String> args) {
    for (String word : args) {
      // Java puts this character in place of bytes that it can't decode.
      if (word.indexOf('\ufffd') >= 0) {
        throw usage(
            "an argument isn't valid text; set your terminal and an installed locale to UTF-8",
            null);
      }
    }
    List<String> own = options.takesCommand() ? own(args) : args;
    ParsedArguments parsed;
    try {
      parsed =
          new ParsedArguments(
              entry.name(),
              line.parseArgs(
                  withFields(ProxmoxArguments.translate(entry.name(), own)).toArray(String[]::new)),
              args.subList(Math.min(own.size() + 1, args.size()), args.size()));
    } catch (ParameterException wrong) {
      throw usage(sentence(wrong), wrong);
    }
    String fault = options.fault(parsed.parameters());
    if (fault != null) {
      throw usage(fault, null);
    }
    return parsed;
  }

  /** Returns the words before {@code --}. The others may be a guest's command and its options. */
  static List<String> own(List<String> words) {
    return words.contains("--") ? words.subList(0, words.indexOf("--")) : words;
  }

  /** Parses those arguments of another command that this one has too. */
  ParsedArguments parseKnown(List<String> args) {
    line.setUnmatchedArgumentsAllowed(true);
    return parse(args);
  }

  /** Turns {@code --memory 2048}, as qm and pvesm take fields, into {@code memory=2048}. */
  private List<String> withFields(List<String> args) {
    List<String> words = new ArrayList<>();
    List<String> fields = new ArrayList<>();
    for (var rest = new ArrayDeque<>(args); !rest.isEmpty(); ) {
      String word = rest.removeFirst();
      String name = word.contains("=") ? word.substring(0, word.indexOf('=')) : word;
      int dashes = word.startsWith("--") ? 2 : word.startsWith("-") ? 1 : 0;
      if (dashes == 0
          || line.getCommandSpec().optionsMap().containsKey(name)
          || !options.isField(name.substring(dashes))) {
        words.add(word);
      } else if (word.contains("=")) {
        fields.add(word.substring(dashes));
      } else if (rest.isEmpty() || rest.getFirst().startsWith("-")) {
        throw usage(word + " needs a value: " + word.substring(dashes) + "=VALUE", null);
      } else {
        fields.add(word.substring(dashes) + "=" + rest.removeFirst());
      }
    }
    words.addAll(fields);
    return words;
  }

  private PivmException usage(String sentence, @Nullable Throwable cause) {
    var lines = new ArrayList<>(ParsedArguments.usage(entry.name(), sentence, cause).lines());
    lines.add(1, "Example: " + entry.examples().getFirst().line());
    String known =
        line.getCommandSpec().options().stream()
            .filter(one -> !one.hidden())
            .map(OptionSpec::longestName)
            .collect(Collectors.joining(", "));
    if (cause != null && !known.isEmpty()) {
      lines.add(2, "Options: " + known);
    }
    return new PivmException(ExitCode.WRONG_USAGE, lines, cause);
  }

  private String sentence(ParameterException wrong) {
    if (!(wrong instanceof UnmatchedArgumentException unmatched)
        || unmatched.getUnmatched().isEmpty()) {
      return String.valueOf(wrong.getMessage());
    }
    String word = unmatched.getUnmatched().getFirst();
    if (!word.startsWith("-")) {
      return "too many arguments: " + word;
    }
    String name = word.replaceFirst("=.*", "");
    if (options.takesCommand() && !name.startsWith("--")) {
      return "there is no option " + name + "; put -- before the command";
    }
    String instead = new Synonyms().option(name, entry.name());
    return "there is no option "
        + name
        + (instead != null
            ? "; " + instead
            : NearestName.hint(name, line.getCommandSpec().optionsMap().keySet()));
  }
}
