package pivm.engine.model.firewall;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;

/** Finds the lines of a hand-written file that are lost when Proxmox rewrites it. */
public final class DroppedLines {
  private DroppedLines() {}

  /**
   * Returns their numbers, from 1.
   *
   * @param config what Proxmox has read from the file
   */
  public static List<Integer> of(List<String> lines, FirewallConfig config) {
    List<Integer> dropped = new ArrayList<>();
    Set<String> parts = FirewallParts.of(config);
    Predicate<String> kept = _ -> false;
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).strip();
      Matcher header = FirewallFile.SECTION.matcher(line);
      if (header.matches()) {
        String kind = header.group(1).toLowerCase(Locale.ROOT);
        kept =
            header.group(2) == null
                    || parts.contains(FirewallParts.path(kind + "s", header.group(2)))
                ? keptIn(kind, config)
                : _ -> false;
      } else if (!line.isEmpty() && (line.startsWith("#") || !kept.test(line))) {
        dropped.add(i + 1);
      }
    }
    return dropped;
  }

  private static Predicate<String> keptIn(String section, FirewallConfig config) {
    var seen = new HashSet<String>();
    return line ->
        switch (section) {
          case "options" -> {
            String[] words = line.toLowerCase(Locale.ROOT).split(":\\s*", 2);
            yield words.length == 2 && words[1].equalsIgnoreCase(config.options().get(words[0]));
          }
          case "aliases" ->
              config.aliases().containsKey(line.toLowerCase(Locale.ROOT).split("\\s", 2)[0]);
          case "ipset" -> seen.add(FirewallConfig.Entry.parse(line).cidr());
          default -> FirewallRule.stored(line) != null;
        };
  }
}
