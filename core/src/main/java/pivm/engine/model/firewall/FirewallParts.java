package pivm.engine.model.firewall;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * The parts of a configuration that are declared and compared one by one. Each has a path: {@code
 * rules}, {@code options.enable}, {@code aliases.office}, {@code ipsets.management}, {@code
 * groups.admin}.
 */
public final class FirewallParts {
  public static final String RULES = "rules";
  public static final String OPTIONS = "options";
  public static final String ALIASES = "aliases";
  public static final String IPSETS = "ipsets";
  public static final String GROUPS = "groups";
  public static final String ENABLE = "options.enable";

  private FirewallParts() {}

  public static String path(String section, String name) {
    return section + "." + name.toLowerCase(Locale.ROOT);
  }

  public static String section(String part) {
    return part.split("\\.", 2)[0];
  }

  public static String name(String part) {
    return part.substring(part.indexOf('.') + 1);
  }

  /** True for an alias, an IP set or a group. */
  public static boolean isNamed(String part) {
    return !part.equals(RULES) && !part.startsWith(OPTIONS);
  }

  /** {@code IP set management}. */
  public static String words(String part) {
    return switch (section(part)) {
          case ALIASES -> "alias ";
          case IPSETS -> "IP set ";
          case GROUPS -> "group ";
          case OPTIONS -> "option ";
          default -> "";
        }
        + name(part);
  }

  /** Returns the parts that a configuration has, in the order of a manifest. */
  public static SequencedSet<String> of(FirewallConfig config) {
    var parts = new LinkedHashSet<String>();
    config.options().keySet().forEach(name -> parts.add(path(OPTIONS, name)));
    config.aliases().keySet().forEach(name -> parts.add(path(ALIASES, name)));
    config.ipsets().keySet().forEach(name -> parts.add(path(IPSETS, name)));
    parts.addAll(lists(config).keySet());
    return parts;
  }

  /** Returns the groups' rules and the owner's own, by part. */
  public static Map<String, List<FirewallRule>> lists(FirewallConfig config) {
    var lists = new LinkedHashMap<String, List<FirewallRule>>();
    config.groups().forEach((name, group) -> lists.put(path(GROUPS, name), group.rules()));
    lists.put(RULES, config.rules());
    return lists;
  }

  /** Replaces each list of rules, given its part. */
  public static FirewallConfig withLists(
      FirewallConfig config, BiFunction<String, List<FirewallRule>, List<FirewallRule>> change) {
    var groups = new HashMap<>(config.groups());
    groups.replaceAll((name, group) ->
        new FirewallConfig.Group(group.comment(), change.apply(path(GROUPS, name), group.rules())));
    return config.withGroups(groups).withRules(change.apply(RULES, config.rules()));
  }

  /**
   * Returns a part as text; empty if it doesn't exist. An IP set or group starts with its comment.
   */
  public static List<String> lines(FirewallConfig config, String part) {
    String name = name(part);
    Stream<?> lines =
        switch (section(part)) {
          case OPTIONS -> Stream.ofNullable(config.options().get(name));
          case ALIASES ->
              Stream.ofNullable(config.aliases().get(name))
                  .map(alias -> new FirewallConfig.Entry(alias.cidr(), false, alias.comment()));
          case IPSETS ->
              Stream.ofNullable(config.ipsets().get(name))
                  .flatMap(set ->
                      Stream.concat(
                          Stream.of(set.comment()),
                          set.entries().stream().map(Object::toString).sorted()));
          case GROUPS ->
              Stream.ofNullable(config.groups().get(name))
                  .flatMap(
                      group -> Stream.concat(Stream.of(group.comment()), group.rules().stream()));
          default -> config.rules().stream();
        };
    return lines.map(Object::toString).toList();
  }

  public static SequencedSet<String> differing(FirewallConfig one, FirewallConfig other) {
    if (one.equals(other)) {
      return new LinkedHashSet<>();
    }
    SequencedSet<String> parts = of(other);
    parts.addAll(of(one));
    parts.removeIf(part -> lines(one, part).equals(lines(other, part)));
    return parts;
  }

  /**
   * Returns a configuration in which some parts are those of another, or gone if that lacks them.
   */
  public static FirewallConfig taking(
      FirewallConfig base, FirewallConfig other, Set<String> parts) {
    return new FirewallConfig(
        taking(OPTIONS, base.options(), other.options(), parts),
        taking(ALIASES, base.aliases(), other.aliases(), parts),
        taking(IPSETS, base.ipsets(), other.ipsets(), parts),
        taking(GROUPS, base.groups(), other.groups(), parts),
        parts.contains(RULES) ? other.rules() : base.rules());
  }

  private static <T> Map<String, T> taking(
      String section, Map<String, T> base, Map<String, T> other, Set<String> parts) {
    var all = new HashMap<>(base);
    parts.stream()
        .filter(part -> part.startsWith(section))
        .forEach(part -> all.compute(name(part), (name, _) -> other.get(name)));
    return all;
  }

  /** Names a line, given its position from 0: {@code group admin, rule 2}. */
  public static String place(String list, int index) {
    return list.startsWith(IPSETS)
        ? words(list)
        : (list.equals(RULES) ? "" : words(list) + ", ") + "rule " + (index + 1);
  }
}
