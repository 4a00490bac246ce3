package pivm.cli;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandEntry;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.manifest.schema.NearestName;

/** The registry of all commands. */
public final class CommandCatalogue {
  private static final Set<String> VALUE_OPTIONS =
      Set.of(
          "--output",
          "--variables",
          "--cluster",
          "--cluster-timeout",
          "--endpoint",
          "--token",
          "--fingerprint",
          "--pmxcfs",
          "--via",
          "--manifest");

  /** A group of related commands. */
  public record Section(String title, List<CommandEntry> entries) {}

  private final List<Section> sections = Commands.sections();
  private final SequencedMap<String, CommandEntry> byName;

  public CommandCatalogue() {
    var entries = new LinkedHashMap<String, CommandEntry>();
    for (Section section : sections) {
      for (CommandEntry entry : section.entries()) {
        entries.put(entry.name(), entry);
      }
    }
    byName = Collections.unmodifiableSequencedMap(entries);
  }

  public List<Section> sections() {
    return sections;
  }

  /** Returns the command named by the first one or two words; null if there is none. */
  @Nullable
  public CommandEntry find(List<String> words) {
    CommandEntry entry =
        words.size() < 2 ? null : byName.get(words.getFirst() + " " + words.get(1));
    return entry != null ? entry : byName.get(words.getFirst());
  }

  public CommandEntry entry(String name) {
    CommandEntry entry = byName.get(name);
    if (entry == null) {
      throw new IllegalArgumentException("there is no command " + name);
    }
    return entry;
  }

  public boolean isGroup(String name) {
    return byName.keySet().stream().anyMatch(known -> known.startsWith(name + " "));
  }

  public int longestName() {
    return byName.keySet().stream().mapToInt(String::length).max().orElse(0);
  }

  /**
   * Returns the error for an unknown command.
   *
   * @param words all arguments; a command's name has one or two words, and the rest are its
   *     arguments
   */
  public PivmException unknown(List<String> words) {
    String first = words.getFirst();
    boolean two = words.size() > 1 && !words.get(1).startsWith("-");
    String both = two ? first + " " + words.get(1) : first;
    List<String> suggestions = suggestCommands(first, both);
    return new PivmException(
        ExitCode.WRONG_USAGE,
        List.of(
            "There is no command "
                + (isGroup(first) ? both : first)
                + (suggestions.isEmpty()
                    ? "."
                    : "; did you mean " + String.join(" or ", suggestions) + "?"),
            "All commands: pivm --help"),
        null);
  }

  /**
   * Returns commands with a similar name, or commands whose second word matches, such as "guest
   * list" for "list".
   */
  private List<String> suggestCommands(String first, String both) {
    for (String typed : List.of(both, first)) {
      String near = NearestName.find(typed, byName.keySet());
      if (near != null) {
        return List.of(near);
      }
    }
    return byName.keySet().stream().filter(name -> name.endsWith(" " + first)).limit(3).toList();
  }

  /** Returns true if the common option takes a value. */
  public static boolean takesValue(String option) {
    return VALUE_OPTIONS.contains(option);
  }
}
