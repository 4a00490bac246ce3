package pivm.engine.model.plan;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.manifest.DeclaredFirewall;

/**
 * The differences between two firewall configurations, as one field for each line: {@code
 * firewall.rules[3]}, {@code firewall.ipsets.office[10.0.0.5]}. A removed rule has its old
 * position, any other its new one.
 */
public final class FirewallDiff {
  private static final int MOST_ENTRIES = 20;
  private static final Pattern LINE = Pattern.compile("[-+~] (rule|option|alias|IP set|group) ");
  private static final String MOVED = "at position ";
  private static final String NO_COMMENT = "present";

  private final List<FieldChange> fields = new ArrayList<>();
  private final ChangeEffect effect;

  private FirewallDiff(ChangeEffect effect) {
    this.effect = effect;
  }

  public static List<FieldChange> between(
      FirewallConfig before, FirewallConfig after, ChangeEffect effect) {
    var diff = new FirewallDiff(effect);
    for (String part : FirewallParts.differing(before, after)) {
      diff.part(part, FirewallParts.lines(before, part), FirewallParts.lines(after, part));
    }
    return diff.fields;
  }

  private void part(String part, List<String> before, List<String> after) {
    if (part.equals(FirewallParts.RULES)) {
      rules(part, before, after);
      return;
    }
    add(part, head(before), head(after));
    List<String> old = before.stream().skip(1).toList();
    List<String> now = after.stream().skip(1).toList();
    if (part.startsWith(FirewallParts.GROUPS)) {
      rules(part, old, now);
    } else {
      lines(part, byAddress(old), byAddress(now));
    }
  }

  private static @Nullable String head(List<String> lines) {
    return lines.isEmpty() ? null : lines.getFirst().isEmpty() ? NO_COMMENT : lines.getFirst();
  }

  private static Map<String, String> byAddress(List<String> entries) {
    return entries.stream()
        .collect(
            Collectors.toMap(
                line -> FirewallConfig.Entry.parse(line).cidr(),
                line -> line,
                (first, _) -> first));
  }

  private <K extends Comparable<K>> void lines(
      String part, Map<K, String> before, Map<K, String> after) {
    Stream.concat(before.keySet().stream(), after.keySet().stream())
        .distinct()
        .sorted()
        .forEach(key -> add(part + "[" + key + "]", before.get(key), after.get(key)));
  }

  private void rules(String part, List<String> before, List<String> after) {
    var unused = new HashMap<String, Deque<Integer>>();
    for (int i = 0; i < before.size(); i++) {
      unused.computeIfAbsent(before.get(i), _ -> new ArrayDeque<>()).add(i + 1);
    }
    var added = new HashMap<Integer, String>();
    var kept = new LinkedHashMap<Integer, Integer>();
    for (int i = 0; i < after.size(); i++) {
      Integer old = unused.getOrDefault(after.get(i), new ArrayDeque<>(0)).poll();
      if (old == null) {
        added.put(i + 1, after.get(i));
      } else {
        kept.put(old, i + 1);
      }
    }
    var removed = new HashMap<Integer, String>();
    unused.forEach((line, positions) -> positions.forEach(position -> removed.put(position, line)));
    lines(part, removed, added);
    kept.keySet().removeAll(longestRise(kept.keySet()));
    kept.forEach(
        (old, now) -> add(part + "[" + old + ">" + now + "]", MOVED + old, after.get(now - 1)));
  }

  /** Returns the most positions that are still in their old order. */
  private static Set<Integer> longestRise(Collection<Integer> positions) {
    var ends = new TreeSet<>(List.of(0));
    var previous = new HashMap<Integer, Integer>();
    for (int position : positions) {
      previous.put(position, ends.headSet(position).last());
      ends.tailSet(position, false).pollFirst();
      ends.add(position);
    }
    return Stream.iterate(ends.last(), one -> one > 0, one -> previous.getOrDefault(one, 0))
        .collect(Collectors.toSet());
  }

  private void add(String part, @Nullable String from, @Nullable String to) {
    if (!Objects.equals(from, to)) {
      fields.add(new FieldChange(DeclaredFirewall.path(part), from, to, effect, ""));
    }
  }

  /** Returns the same path for all rules of a list. */
  public static String withoutPosition(String path) {
    return path.startsWith(DeclaredFirewall.FIELD + ".")
        ? path.replaceFirst("\\[\\d+]$", "[]")
        : path;
  }

  /** True if {@link #text} shows the field. */
  public static boolean has(FieldChange field) {
    return field.effect() != ChangeEffect.REPORTED
        && field.path().startsWith(DeclaredFirewall.FIELD + ".");
  }

  /** Returns the lines that show a change's firewall fields: {@code + rule 2: IN SSH(ACCEPT)}. */
  public static List<String> text(List<FieldChange> fields) {
    return fields.stream().filter(FirewallDiff::has).flatMap(FirewallDiff::text).toList();
  }

  /** True for a line of {@link #text}. */
  public static boolean isLine(String text) {
    return LINE.matcher(text).lookingAt();
  }

  /** Keeps the first lines that each IP set gains or loses, and counts the rest. */
  public static List<String> withFewEntries(List<String> lines) {
    var counts = new LinkedHashMap<String, Integer>();
    List<String> few = new ArrayList<>();
    for (String line : lines) {
      if (!line.startsWith(" IP set ", 1)
          || counts.merge(line.split(":", 2)[0], 1, Integer::sum) <= MOST_ENTRIES) {
        few.add(line);
      }
    }
    counts.values().removeIf(count -> count <= MOST_ENTRIES);
    counts.forEach(
        (set, count) -> few.add(set + ": " + (count - MOST_ENTRIES) + " more (--json lists all)"));
    return few;
  }

  /** Shows a field on one line, and without comments, which anybody may have written. */
  public static String brief(FieldChange field) {
    String comment =
        field.path().matches("firewall\\.(ipsets|groups)[^\\[]*")
            ? "(?s):.*"
            : field.path().contains("[") ? "(?s) #.*" : "(?s) #.*(?= → [\\da-fA-F.:/]+( #|$))| #.*";
    return text(field).map(line -> line.replaceAll(comment, "")).collect(Collectors.joining(", "));
  }

  private static Stream<String> text(FieldChange field) {
    String[] path = FirewallParts.name(field.path()).split("[\\[>\\]]");
    boolean rule = path.length > 1 && !path[0].startsWith(FirewallParts.IPSETS);
    String name =
        rule
            ? FirewallParts.place(path[0], Integer.parseInt(path[path.length - 1]) - 1)
            : FirewallParts.words(path[0]);
    if (rule && path.length == 3) {
      return Stream.of("~ " + name + ", moved from " + path[1] + ": " + field.to());
    }
    if (path.length == 1 && field.from() != null && field.to() != null) {
      return Stream.of("~ " + name + ": " + field.from() + " → " + field.to());
    }
    return Stream.concat(signed("- " + name, field.from()), signed("+ " + name, field.to()));
  }

  private static Stream<String> signed(String start, @Nullable String value) {
    return Stream.ofNullable(value).map(one -> NO_COMMENT.equals(one) ? start : start + ": " + one);
  }
}
