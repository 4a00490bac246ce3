package pivm.cli;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandEntry;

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

  /** A group of related commands, which is only built when it is needed. */
  public record Section(String title, Supplier<List<CommandEntry>> source) {
    public List<CommandEntry> entries() {
      return source.get();
    }
  }

  private final List<Section> sections = Commands.sections();
  private final Deque<Section> unloaded = new ArrayDeque<>(sections);
  private final Map<String, CommandEntry> loaded = new HashMap<>();

  public List<Section> sections() {
    return sections;
  }

  public List<CommandEntry> entries() {
    return sections.stream().flatMap(section -> section.entries().stream()).toList();
  }

  /** Returns the command named by the first one or two words; null if there is none. */
  public synchronized @Nullable CommandEntry find(List<String> words) {
    String first = words.getFirst();
    String both = words.size() < 2 ? first : first + " " + words.get(1);
    while (!unloaded.isEmpty() && !loaded.containsKey(both) && !loaded.containsKey(first)) {
      // The commands that have to start fastest are at both ends: version, plan, mcp, status.
      Section next =
          (sections.size() - unloaded.size()) % 2 == 0
              ? unloaded.removeLast()
              : unloaded.removeFirst();
      for (CommandEntry entry : next.entries()) {
        loaded.put(entry.name(), entry);
      }
    }
    return loaded.getOrDefault(both, loaded.get(first));
  }

  public CommandEntry entry(String name) {
    CommandEntry entry = find(List.of(name.split(" ")));
    if (entry == null || !entry.name().equals(name)) {
      throw new IllegalArgumentException("there is no command " + name);
    }
    return entry;
  }

  public boolean isGroup(String name) {
    return entries().stream().anyMatch(known -> known.name().startsWith(name + " "));
  }

  /** Returns true if the common option takes a value. */
  public static boolean takesValue(String option) {
    return VALUE_OPTIONS.contains(option);
  }
}
