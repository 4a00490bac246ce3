package pivm.cli.terminal;

import java.util.List;
import java.util.function.Supplier;

/**
 * The entry of a command in the catalogue. The command itself is only created when it is called, so
 * that PIVM starts fast.
 *
 * @param name the command's name as typed, with the group's name if there is one: {@code guest add}
 * @param summary one line, in lower case
 * @param description the description in the help text; may be empty
 * @param examples command lines with their purpose
 */
public record CommandEntry(
    String name,
    String summary,
    String description,
    List<Example> examples,
    Supplier<Command> command) {

  /** An example command line and an explanation of what it does. */
  public record Example(String line, String purpose) {}

  public CommandEntry {
    examples = List.copyOf(examples);
  }

  /** Returns the words of a command line that follow this command's name. */
  public List<String> arguments(List<String> line) {
    return line.subList(name.contains(" ") ? 2 : 1, line.size());
  }

  public static CommandEntry of(
      String name, String summary, String description, Supplier<Command> command, String... pairs) {
    var examples = new java.util.ArrayList<Example>();
    for (int i = 0; i + 1 < pairs.length; i += 2) {
      examples.add(new Example(pairs[i], pairs[i + 1]));
    }
    return new CommandEntry(name, summary, description, examples, command);
  }
}
