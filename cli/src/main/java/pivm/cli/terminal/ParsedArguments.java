package pivm.cli.terminal;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ParseResult;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.settings.SettingType;
import pivm.engine.report.DateText;
import pivm.engine.report.PrintableText;
import pivm.proxmox.command.NodeCommand;

/** The arguments after the command's name. */
public final class ParsedArguments {
  private static final Set<String> OMITTED_OPTIONS =
      Set.of("--yes", "--confirm", "--token", "--json", "--output", "--quiet");

  private static final List<String> PLACES =
      List.of(
          "--variables",
          Workspace.CLUSTER,
          "--endpoint",
          "--token",
          "--fingerprint",
          "--pmxcfs",
          "--via",
          "--manifest",
          "--updates",
          "--parallel");

  private final String command;
  private final ParseResult result;

  private final List<String> guestCommand;

  public ParsedArguments(String command, ParseResult result) {
    this(command, result, List.of());
  }

  public ParsedArguments(String command, ParseResult result, List<String> guestCommand) {
    this.guestCommand = List.copyOf(guestCommand);
    this.command = command;
    this.result = result;
  }

  /** The command's name. */
  public String command() {
    return command;
  }

  /**
   * Returns a command line that repeats the request, without the options that answer prompts,
   * contain secrets or select an output format.
   */
  public String line() {
    var line = new StringBuilder("pivm " + command);
    parameters().forEach(word -> line.append(' ').append(NodeCommand.quoted(word)));
    for (var option : result.matchedOptions()) {
      String name = option.longestName();
      if (OMITTED_OPTIONS.contains(name)) {
        continue;
      }
      if (option.arity().max() == 0) {
        line.append(' ').append(name);
      } else {
        option
            .originalStringValues()
            .forEach(value ->
                line.append(' ').append(name).append('=').append(NodeCommand.quoted(value)));
      }
    }
    if (!guestCommand.isEmpty()) {
      line.append(" --");
      guestCommand.forEach(word -> line.append(' ').append(NodeCommand.quoted(word)));
    }
    return line.toString();
  }

  /** Returns the words after {@code --}; see {@link CommandOptions#guestCommand}. */
  public List<String> guestCommand() {
    return guestCommand;
  }

  /** True if the command has an option, whether or not it was given. */
  public boolean accepts(String option) {
    return result.commandSpec().findOption(option) != null;
  }

  public boolean has(String option) {
    return result.hasMatchedOption(option);
  }

  /** Returns the value of an option; null if it was not given. */
  public @Nullable String text(String option) {
    return result.matchedOptionValue(option, (String) null);
  }

  /** Like {@link #text}, but also returns null if the command doesn't have the option. */
  @Nullable
  public String given(String option) {
    return has(option) ? text(option) : null;
  }

  /** Returns the options that tell PIVM where to find its files and the cluster. */
  public Map<String, String> places() {
    var places = new HashMap<String, String>();
    for (String option : PLACES) {
      String value = given(option);
      if (value != null) {
        places.put(option, value);
      }
    }
    return places;
  }

  /** Returns another command for the same objects, manifests and cluster. */
  public String lineOf(String other) {
    return lineOf(other, parameters());
  }

  /** Variant with other words in place of the objects. */
  public String lineOf(String other, List<String> words) {
    var line = new StringBuilder("pivm " + other);
    words.forEach(word -> line.append(' ').append(NodeCommand.quoted(word)));
    for (String option : PLACES) {
      String value = given(option);
      // A token is only repeated if it is a reference.
      if (value != null && (!option.equals("--token") || value.matches("(env|file|systemd):.*"))) {
        line.append(' ').append(option).append(' ').append(NodeCommand.quoted(value));
      }
    }
    return line.toString();
  }

  public String text(String option, String otherwise) {
    String given = text(option);
    return given == null ? otherwise : given;
  }

  /**
   * Returns the option's value as a whole number.
   *
   * @throws PivmException if it is not a number, or out of range
   */
  public int number(String option, int otherwise, int least, int most) {
    String given = text(option);
    return given == null ? otherwise : number(option, given, least, most);
  }

  /**
   * Returns the option's value as a duration; null if it was not given.
   *
   * @throws PivmException if it is invalid
   */
  public @Nullable Duration time(String option) {
    String given = given(option);
    String fault = given == null ? null : new SettingType.Duration().fault(given);
    if (fault != null) {
      throw usage(option + " is " + given + "; " + fault);
    }
    return given == null ? null : SettingType.Duration.read(given);
  }

  /**
   * Returns a time in the past. The option's value is either a duration before now, or a date,
   * which stands for the start of that day.
   *
   * @throws PivmException if the value is neither
   */
  public Instant moment(String option, String otherwise, DateText dates) {
    String given = text(option, otherwise);
    if (new SettingType.Duration().fault(given) == null) {
      return dates.now().minus(SettingType.Duration.read(given));
    }
    try {
      return LocalDate.parse(given).atStartOfDay(dates.zone()).toInstant();
    } catch (DateTimeParseException none) {
      throw usage(
          option + " is " + given + "; it must be a time such as 24h or a day such as 2026-12-17");
    }
  }

  public List<String> texts(String option) {
    return result.matchedOptionValue(option, List.of());
  }

  /**
   * Returns the ids given with {@code --confirm}; empty if the command doesn't have this option.
   */
  public List<String> confirmations() {
    return has("--confirm") ? texts("--confirm") : List.of();
  }

  public List<String> parameters() {
    return result.matchedPositionalValue(0, List.of());
  }

  /**
   * Returns a parameter as a VMID.
   *
   * @throws PivmException if it is invalid
   */
  public int vmid(int index) {
    return number("VMID", parameters().get(index), 100, 999_999_999);
  }

  private int number(String name, String text, int least, int most) {
    try {
      int number = Integer.parseInt(text);
      if (number >= least && number <= most) {
        return number;
      }
    } catch (NumberFormatException notANumber) {
      // reported below, together with the range
    }
    throw usage(name + " is " + text + "; it must be a whole number from " + least + " to " + most);
  }

  /** Creates the exception for an invalid command line. */
  public PivmException usage(String sentence) {
    return usage(command, sentence, null);
  }

  public static PivmException usage(String command, String sentence, @Nullable Throwable cause) {
    return new PivmException(
        ExitCode.WRONG_USAGE,
        cause,
        "pivm " + command + ": " + PrintableText.ended(sentence),
        "Usage: pivm " + command + " --help");
  }
}
