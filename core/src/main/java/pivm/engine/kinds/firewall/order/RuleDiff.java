package pivm.engine.kinds.firewall.order;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.FirewallEdit;
import pivm.engine.model.firewall.FirewallEdit.Action;
import pivm.engine.model.firewall.FirewallRule;

/** The shortest edit between two lists of rules. Its changes can be made in any order. */
final class RuleDiff {
  private static final int NONE = -1;

  /** With more changes than this, evaluating each of them would take too long. */
  private static final int MOST_SINGLE = 64;

  private final String group;
  private final List<FirewallRule> from;
  private final List<FirewallRule> to;

  /** The places of both lists, merged; set for those that have a rule now. */
  private final BitSet taken = new BitSet();

  private final List<Change> changes = new ArrayList<>();
  private final List<FirewallRule> changing = new ArrayList<>();
  private int places;

  /**
   * A rule that leaves a place, arrives at one, or both. In the same place, it replaces another.
   */
  private record Change(int leaves, int arrives, FirewallRule rule) {}

  /** The end of a common subsequence. */
  private record Kept(int from, int to, @Nullable Kept earlier) {}

  /**
   * @param group empty for the owner's own rules
   */
  RuleDiff(String group, List<FirewallRule> from, List<FirewallRule> to) {
    this.group = group;
    this.from = from;
    this.to = to;
    List<Kept> kept = kept();
    boolean few = from.size() + to.size() - 2 * kept.size() <= 2 * MOST_SINGLE;
    Set<FirewallRule> common = new HashSet<>(from.subList(finished(), from.size()));
    common.retainAll(new HashSet<>(to.subList(finished(), to.size())));
    kept.add(new Kept(from.size(), to.size(), null));
    int old = 0;
    int next = 0;
    for (Kept one : kept) {
      gap(
          from.subList(old, one.from),
          to.subList(next, one.to),
          rule -> few && !common.contains(rule));
      taken.set(places++);
      old = one.from + 1;
      next = one.to + 1;
    }
    pairMoves();
  }

  /** Returns the number of rules at the top that are in place. */
  private int finished() {
    int same = 0;
    while (same < Math.min(from.size(), to.size()) && from.get(same).equals(to.get(same))) {
      same++;
    }
    return same;
  }

  /** Finds a longest common subsequence by the method of Hunt and Szymanski. */
  private List<Kept> kept() {
    int top = finished();
    var positions = new HashMap<FirewallRule, List<Integer>>();
    for (int i = to.size() - 1; i >= top; i--) {
      positions.computeIfAbsent(to.get(i), _ -> new ArrayList<>()).add(i);
    }
    var ends = new TreeMap<Integer, Kept>();
    for (int i = 0; i < from.size(); i++) {
      for (int position : i < top ? List.of(i) : positions.getOrDefault(from.get(i), List.of())) {
        Map.Entry<Integer, Kept> shorter = ends.lowerEntry(position);
        ends.tailMap(position, true).pollFirstEntry();
        ends.put(position, new Kept(i, position, shorter == null ? null : shorter.getValue()));
      }
    }
    List<Kept> kept = new ArrayList<>();
    for (Kept one = ends.isEmpty() ? null : ends.lastEntry().getValue();
        one != null;
        one = one.earlier) {
      kept.add(one);
    }
    Collections.reverse(kept);
    return kept;
  }

  private void gap(
      List<FirewallRule> leaving,
      List<FirewallRule> arriving,
      Predicate<FirewallRule> replaceable) {
    int old = 0;
    changing.addAll(leaving);
    changing.addAll(arriving);
    for (FirewallRule rule : arriving) {
      boolean replaces =
          old < leaving.size() && replaceable.test(rule) && replaceable.test(leaving.get(old));
      changes.add(new Change(replaces ? places : NONE, places, rule));
      taken.set(places++, replaces);
      old += replaces ? 1 : 0;
    }
    for (FirewallRule rule : leaving.subList(old, leaving.size())) {
      changes.add(new Change(places, NONE, rule));
      taken.set(places++);
    }
  }

  /** Also sorts the changes from the bottom, because a rule for the top takes a single call. */
  private void pairMoves() {
    var leaving = new HashMap<FirewallRule, Deque<Change>>();
    changes.stream()
        .filter(one -> one.arrives == NONE)
        .forEach(one -> leaving.computeIfAbsent(one.rule, _ -> new ArrayDeque<>()).add(one));
    changes.removeIf(one -> one.arrives == NONE);
    changes.replaceAll(one -> {
      Deque<Change> same = leaving.get(one.rule);
      return same == null || same.isEmpty()
          ? one
          : new Change(same.remove().leaves, one.arrives, one.rule);
    });
    leaving.values().forEach(changes::addAll);
    changes.sort(
        Comparator.comparingInt(Change::arrives).thenComparingInt(Change::leaves).reversed());
  }

  /** Returns the rules that are added, moved, replaced or deleted. */
  List<FirewallRule> changing() {
    return changing;
  }

  /** Returns the edits for a list that no packet passes. */
  List<FirewallEdit> all() {
    return edits(changes);
  }

  /**
   * Returns moves. Adding or deleting rules with the same action changes verdicts in one direction
   * only.
   */
  Stream<List<FirewallEdit>> moves() {
    List<List<Change>> sets = new ArrayList<>();
    if (finished() == to.size()) {
      sets.add(changes);
    }
    for (boolean adding : List.of(true, false)) {
      for (boolean accepting : List.of(true, false)) {
        sets.add(
            changes.stream()
                .filter(one ->
                    (adding ? one.leaves : one.arrives) == NONE
                        && one.rule.type() != FirewallRule.Type.GROUP
                        && one.rule.action().equals(FirewallRule.ACCEPT) == accepting)
                .toList());
      }
    }
    if (changes.size() <= MOST_SINGLE) {
      changes.forEach(one -> sets.add(List.of(one)));
    }
    return sets.stream().filter(one -> !one.isEmpty()).distinct().map(this::edits);
  }

  /**
   * Returns moves that build the new list, or its next rule, above the old one. A packet either
   * matches the finished part, or sees the old rules in their old order.
   */
  Stream<List<FirewallEdit>> detours() {
    return finished() == to.size()
        ? Stream.of()
        : Stream.of(to.size(), finished() + 1).distinct().map(this::fromTheTop);
  }

  private List<FirewallEdit> fromTheTop(int end) {
    List<FirewallEdit> edits = new ArrayList<>();
    var positions = new HashMap<FirewallRule, Deque<Integer>>();
    var old = new BitSet();
    for (int i = finished(); i < from.size(); i++) {
      positions.computeIfAbsent(from.get(i), _ -> new ArrayDeque<>()).add(i);
      old.set(i);
    }
    for (int i = finished(); i < end; i++) {
      Integer found = positions.getOrDefault(to.get(i), new ArrayDeque<>()).poll();
      if (found == null) {
        edits.addAll(insertion(to.get(i), i));
      } else {
        edits.addAll(move(i + position(old, found), i));
        old.clear(found);
      }
    }
    return edits;
  }

  private List<FirewallEdit> edits(List<Change> some) {
    var now = (BitSet) taken.clone();
    List<FirewallEdit> edits = new ArrayList<>();
    for (Change one : some) {
      if (one.leaves == NONE) {
        edits.addAll(insertion(one.rule, position(now, one.arrives)));
      } else {
        int position = position(now, one.leaves);
        now.clear(one.leaves);
        if (one.arrives == NONE) {
          edits.add(new FirewallEdit(Action.DELETE_RULE, group, "", position, 0, false));
          continue;
        }
        edits.addAll(
            one.arrives == one.leaves
                ? List.of(replacement(one.rule, position))
                : move(position, position(now, one.arrives)));
      }
      now.set(one.arrives);
    }
    return edits;
  }

  private static int position(BitSet taken, int place) {
    return taken.get(0, place).cardinality();
  }

  private FirewallEdit replacement(FirewallRule rule, int position) {
    return new FirewallEdit(Action.SET_RULE, group, rule.toString(), position, 0, false);
  }

  private List<FirewallEdit> move(int position, int target) {
    return position == target
        ? List.of()
        : List.of(new FirewallEdit(Action.MOVE_RULE, group, "", position, target, false));
  }

  /** A new rule lands at the top, so it stays disabled until it is in its place. */
  private List<FirewallEdit> insertion(FirewallRule rule, int position) {
    if (position == 0) {
      return List.of(FirewallEdit.of(Action.ADD_RULE, group, rule.toString()));
    }
    FirewallEdit add =
        FirewallEdit.of(Action.ADD_RULE, group, rule.withEnabled(false).toString()).asPreparation();
    FirewallEdit move = move(0, position).getFirst();
    return rule.enabled()
        ? List.of(add, move.asPreparation(), replacement(rule, position))
        : List.of(add, move);
  }
}
