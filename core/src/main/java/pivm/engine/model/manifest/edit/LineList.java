package pivm.engine.model.manifest.edit;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.RuleSpelling;
import pivm.engine.text.JsonTree;
import pivm.engine.text.JsonTreeReader;
import pivm.engine.text.TextEdit;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * The JSON text of a list of rules or addresses. Positions count from 1, without comments and
 * headers.
 */
public final class LineList {
  private final String text;
  private final JsonTree.Arr list;
  private final List<JsonTree> lines;

  LineList(String text) {
    this.text = text;
    list = (JsonTree.Arr) JsonTreeReader.parse(text);
    if (list.elements().stream().anyMatch(one -> line(one).lines().count() > 1)) {
      throw new IllegalArgumentException(
          "a string in the list has several lines; give each its own string first");
    }
    lines = list.elements().stream().filter(one -> line(one).matches("[^#\\[].*")).toList();
  }

  private static String line(JsonTree element) {
    return Objects.toString(element.scalar(), "").strip();
  }

  /** Returns a value that is equal for lines that only differ in spelling or comment. */
  public static List<?> identity(String line) {
    return rule(line)
        .<List<?>>map(rule -> RuleSpelling.meaning(rule.withComment("")))
        .orElseGet(() ->
            List.of(
                line.startsWith("!"),
                RuleSpelling.address(FirewallConfig.Entry.parse(line).cidr())));
  }

  private static Optional<FirewallRule> rule(String line) {
    try {
      return Optional.of(FirewallRule.parse(line));
    } catch (IllegalArgumentException noRule) {
      return Optional.empty();
    }
  }

  private List<JsonTree> like(String line) {
    List<?> wanted = identity(line);
    return lines.stream().filter(one -> identity(line(one)).equals(wanted)).toList();
  }

  /**
   * @param position 0 to remove the line wherever it is
   */
  String removing(String line, int position) {
    JsonTree found =
        like(line).stream()
            .filter(one -> position == 0 || lines.indexOf(one) == position - 1)
            .findFirst()
            .orElse(null);
    if (found == null) {
      return text;
    }
    String rest = new TextEdit(text).remove(list, list.elements().indexOf(found));
    return position == 0 ? new LineList(rest).removing(line, 0) : rest;
  }

  /** Moves the line if it is there already, and a position is given. */
  String adding(String line, int position) {
    if (!like(line).isEmpty()) {
      return position == 0 ? text : new LineList(removing(line, 0)).adding(line, position);
    }
    int index =
        Math.min(
            lines.size(),
            position == 0
                ? usualIndex(lines.stream().map(LineList::line).toList(), line, Map.of())
                : position - 1);
    String shown = JsonText.write(Json.of(line));
    if (index > 0 || (lines.isEmpty() && !list.elements().isEmpty())) {
      return new TextEdit(text)
          .insertAfter(
              list,
              index == 0
                  ? list.elements().size() - 1
                  : list.elements().indexOf(lines.get(index - 1)),
              Json.of(line));
    }
    int at = lines.isEmpty() ? list.start() + 1 : lines.getFirst().start();
    return text.substring(0, at) + shown + ",\n" + text.substring(at);
  }

  /** Returns the positions that new rules get, given the groups that the list includes. */
  public static SortedMap<Integer, String> positions(
      List<String> lines, List<String> added, Map<String, FirewallConfig.Group> groups) {
    List<String> all = new ArrayList<>(lines);
    Set<List<?>> known = new HashSet<>(lines.stream().map(LineList::identity).toList());
    List<String> fresh = added.stream().filter(line -> known.add(identity(line))).toList();
    fresh.forEach(line -> all.add(usualIndex(all, line, groups), line));
    var positions = new TreeMap<Integer, String>();
    fresh.forEach(line -> positions.put(all.indexOf(line) + 1, line));
    return positions;
  }

  /**
   * A rule that blocks certain traffic goes first, and any other before the rule or group that
   * blocks all.
   */
  private static int usualIndex(
      List<String> lines, String line, Map<String, FirewallConfig.Group> groups) {
    FirewallRule added = rule(line).orElse(null);
    if (added == null) {
      return lines.size();
    }
    // A final DROP must not hide what a group accepts.
    Map<String, FirewallConfig.Group> passed = blocks(added) ? Map.of() : groups;
    return blocks(added) && !isForAll(added)
        ? 0
        : (int)
            lines.stream()
                .takeWhile(one ->
                    rule(one).stream()
                        .flatMap(rule -> expanded(rule, passed))
                        .noneMatch(rule ->
                            blocks(rule)
                                && isForAll(rule)
                                && (rule.type() == added.type()
                                    || added.type() == FirewallRule.Type.GROUP)))
                .count();
  }

  /** A group on one interface leaves the others to later rules. */
  private static Stream<FirewallRule> expanded(
      FirewallRule rule, Map<String, FirewallConfig.Group> groups) {
    return rule.type() == FirewallRule.Type.GROUP
            && rule.enabled()
            && !rule.has(FirewallRule.Field.INTERFACE)
        ? Optional.ofNullable(groups.get(rule.action())).stream()
            .flatMap(group -> group.rules().stream())
            .filter(FirewallRule::enabled)
        : Stream.of(rule);
  }

  private static boolean blocks(FirewallRule rule) {
    return rule.type() != FirewallRule.Type.GROUP && !rule.action().equals(FirewallRule.ACCEPT);
  }

  private static boolean isForAll(FirewallRule rule) {
    return rule.macro().isEmpty()
        && Set.of(FirewallRule.Field.LOG, FirewallRule.Field.INTERFACE)
            .containsAll(rule.fields().keySet());
  }
}
