package pivm.engine.model.inventory;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What one reading has found on a node. Each line of its output is {@code line PATH:TEXT}, or
 * {@code TOPIC NAME VALUE}.
 *
 * @param texts the lines of configuration files and of the kernel's files, by path
 * @param facts the values by topic and name
 * @param asked the wanted fields by kind and key. The node's list of a kind has these objects, and
 *     doesn't have to have all others
 */
public record NodeSystem(
    String node,
    SortedMap<String, List<String>> texts,
    Map<String, SortedMap<String, String>> facts,
    Map<String, Map<String, Map<String, String>>> asked) {
  /**
   * Has a line {@code NAME VALUE} for each thing that the system itself doesn't tell, such as the
   * scripts that ran.
   */
  public static final String RECORD = "/var/lib/pivm/system/record";

  /** Stands for the fields of an object that must not exist. */
  public static final Map<String, String> ABSENT = Map.of("state", "absent");

  /** Is among the fields of an object that an undo is going to remove, if it can. */
  public static final String UNDONE = "undone";

  public static boolean isRemoved(Map<String, String> wanted) {
    return wanted.equals(ABSENT) || wanted.containsKey(UNDONE);
  }

  public static NodeSystem parse(
      String node, String output, Map<String, Map<String, Map<String, String>>> asked) {
    var system = new NodeSystem(node, new TreeMap<>(), new HashMap<>(), asked);
    for (String line : output.split("\n", -1)) {
      int colon = line.indexOf(':');
      if (line.startsWith("line " + RECORD + ":")) {
        system.add("record " + line.substring(colon + 1));
      } else if (line.startsWith("line ") && colon > 0) {
        system
            .texts
            .computeIfAbsent(line.substring("line ".length(), colon), _ -> new ArrayList<>())
            .add(line.substring(colon + 1));
      } else {
        system.add(line);
      }
    }
    return system;
  }

  private void add(String line) {
    String[] words = line.split(" ", 3);
    if (words.length > 1) {
      facts
          .computeIfAbsent(words[0], _ -> new TreeMap<>())
          .put(words[1], words.length > 2 ? words[2].strip() : "");
    }
  }

  /** Returns a copy whose texts and record can be edited. */
  public NodeSystem copy() {
    var own = new HashMap<>(facts);
    own.put("record", new TreeMap<>(all("record")));
    return new NodeSystem(node, new TreeMap<>(texts), own, asked);
  }

  public SortedMap<String, String> all(String topic) {
    return facts.getOrDefault(topic, Collections.emptySortedMap());
  }

  /** Returns the values of the {@link #RECORD} whose names have a prefix, without it. */
  public SortedMap<String, String> recorded(String prefix) {
    var found = new TreeMap<String, String>();
    all("record")
        .forEach((name, value) -> {
          if (name.startsWith(prefix)) {
            found.put(name.substring(prefix.length()), value);
          }
        });
    return found;
  }

  public boolean has(String topic, String name) {
    return all(topic).containsKey(name);
  }

  /** Returns an empty text if there is no such fact. */
  public String fact(String topic, String name) {
    return all(topic).getOrDefault(name, "");
  }

  /** Returns a size that the node tells of itself, in KiB; 0 if it doesn't. */
  public long kibibytes(String name) {
    String text = fact("node", name);
    return text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
  }

  public List<String> lines(String path) {
    return texts.getOrDefault(path, List.of());
  }

  /** Returns a file's words with one space between them. */
  public String value(String path) {
    return String.join(" ", words(String.join(" ", lines(path))));
  }

  /**
   * Returns the files whose paths begin with a text, in the order in which the system reads them.
   */
  public SortedMap<String, List<String>> below(String start) {
    return texts.subMap(start, start + Character.MAX_VALUE);
  }

  public String boot() {
    return value("/proc/sys/kernel/random/boot_id");
  }

  /** Returns a file's exact content; null if it wasn't read, or isn't text. */
  public @Nullable String content(String path) {
    String text =
        new String(Base64.getDecoder().decode(fact("text", path)), StandardCharsets.UTF_8);
    return TextDigest.of(text, 32).equals(fact("sum", path)) && text.indexOf(0) < 0 ? text : null;
  }

  public static List<String> words(String text) {
    return Collections.list(new java.util.StringTokenizer(text)).stream()
        .map(String::valueOf)
        .toList();
  }
}
