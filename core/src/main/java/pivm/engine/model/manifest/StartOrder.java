package pivm.engine.model.manifest;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The order in which guests start, derived from the {@code needs} field of their entries. Guests
 * shut down in the opposite order. A guest without an entry has no dependencies.
 */
public final class StartOrder {
  private static final Pattern VMIDS = Pattern.compile("(\\d{1,9})(?:\\s*-\\s*(\\d{1,9}))?");

  private final Map<String, SortedSet<Integer>> byName = new HashMap<>();
  private final NavigableSet<Integer> declared = new TreeSet<>();
  private final SortedMap<Integer, SortedSet<Integer>> needs = new TreeMap<>();
  private final SortedMap<Integer, SortedSet<Integer>> neededBy = new TreeMap<>();

  private StartOrder(DesiredState desired) {
    for (DesiredGuest guest : desired.guests()) {
      declared.add(guest.vmid());
      if (guest.hostname() != null) {
        byName.computeIfAbsent(fold(guest.hostname()), _ -> new TreeSet<>()).add(guest.vmid());
      }
    }
    desired.guests().forEach(this::add);
  }

  /**
   * Returns the order of the declared guests.
   *
   * @param desired all entries: a guest may depend on another guest indirectly
   */
  public static StartOrder of(DesiredState desired) {
    boolean any = desired.guests().stream().anyMatch(guest -> !guest.needs().names().isEmpty());
    return new StartOrder(any ? desired : new DesiredState(List.of()));
  }

  private void add(DesiredGuest guest) {
    for (String name : guest.needs().names()) {
      SortedSet<Integer> named = named(name);
      // If the defaults or a profile say that every guest needs the name servers, the name servers
      // themselves are exempt, so that they don't depend on each other.
      if (guest.needs().shared() && named.contains(guest.vmid())) {
        continue;
      }
      named.forEach(needed -> link(guest.vmid(), needed));
    }
  }

  private static String fold(String name) {
    return name.strip().toLowerCase(Locale.ROOT);
  }

  /** Returns the declared guests that a value in {@code needs} refers to. */
  public SortedSet<Integer> named(String name) {
    Matcher vmids = VMIDS.matcher(name.strip());
    if (vmids.matches()) {
      int first = Integer.parseInt(vmids.group(1));
      int last = vmids.group(2) == null ? first : Integer.parseInt(vmids.group(2));
      if (first <= last && !declared.subSet(first, true, last, true).isEmpty()) {
        return new TreeSet<>(declared.subSet(first, true, last, true));
      }
    }
    return new TreeSet<>(byName.getOrDefault(fold(name), new TreeSet<>()));
  }

  /** True if no guest depends on any other guest. */
  public boolean isEmpty() {
    return needs.isEmpty();
  }

  /** Returns the guests that the given guest depends on, directly or indirectly. */
  public SortedSet<Integer> needs(int vmid) {
    return reached(List.of(vmid), needs, _ -> true);
  }

  /** Returns the guests that depend on the given guest, directly or indirectly. */
  public SortedSet<Integer> neededBy(int vmid) {
    return reached(List.of(vmid), neededBy, _ -> true);
  }

  /** Like {@link #needs}, but doesn't look beyond the guests that match. */
  public SortedSet<Integer> needsUpTo(int vmid, IntPredicate last) {
    return reached(List.of(vmid), needs, last.negate());
  }

  /** Like {@link #neededBy}, but doesn't look beyond the guests that match. */
  public SortedSet<Integer> neededByUpTo(int vmid, IntPredicate last) {
    return reached(List.of(vmid), neededBy, last.negate());
  }

  /** Returns the given guests together with all the guests that they depend on. */
  public SortedSet<Integer> closure(Collection<Integer> vmids) {
    var all = new TreeSet<>(vmids);
    all.addAll(reached(vmids, needs, _ -> true));
    return all;
  }

  private static SortedSet<Integer> reached(
      Collection<Integer> from, Map<Integer, SortedSet<Integer>> edges, IntPredicate passable) {
    var reached = new TreeSet<Integer>();
    var open = new ArrayDeque<>(from);
    while (!open.isEmpty()) {
      for (int next : edges.getOrDefault(open.pop(), Collections.emptySortedSet())) {
        if (reached.add(next) && passable.test(next)) {
          open.push(next);
        }
      }
    }
    return reached;
  }

  /**
   * Sorts guests into groups that start one after the other. Guests in the same group don't depend
   * on each other. Guests that form a cycle come last, although a valid manifest has no cycles.
   */
  public List<SortedSet<Integer>> waves(Collection<Integer> vmids) {
    return waves(neededFirst(vmids), new HashSet<>(vmids), new HashMap<>());
  }

  /**
   * Like {@link #waves(Collection)}, but guests of a lower rank start earlier, along with the
   * guests that they need.
   *
   * @param ranks the rank of each guest, by VMID
   */
  public List<SortedSet<Integer>> rankedWaves(Map<Integer, Integer> ranks) {
    var byRank = new TreeMap<Integer, List<Integer>>();
    ranks.forEach((vmid, rank) -> byRank.computeIfAbsent(rank, _ -> new ArrayList<>()).add(vmid));
    var done = new HashMap<Integer, Integer>();
    List<SortedSet<Integer>> waves = new ArrayList<>();
    for (List<Integer> same : byRank.values()) {
      UnaryOperator<List<Integer>> open =
          vmids -> vmids.stream().filter(vmid -> !done.containsKey(vmid)).toList();
      List<Integer> sorted =
          DependencyOrder.of(
              open.apply(same), vmid -> open.apply(List.copyOf(direct(vmid))), _ -> {});
      waves.addAll(waves(sorted, ranks.keySet(), done));
      sorted.forEach(vmid -> done.put(vmid, 0));
    }
    return waves;
  }

  /**
   * @param over for each guest, the number of waves that must be over once it has started
   */
  private List<SortedSet<Integer>> waves(
      List<Integer> neededFirst, Set<Integer> wanted, Map<Integer, Integer> over) {

    var waves = new TreeMap<Integer, SortedSet<Integer>>();
    for (int vmid : neededFirst) {
      int wave = 0;
      for (int needed : direct(vmid)) {
        wave = Math.max(wave, over.getOrDefault(needed, Integer.MAX_VALUE));
      }
      boolean own = wanted.contains(vmid);
      over.put(vmid, own && wave < Integer.MAX_VALUE ? wave + 1 : wave);
      if (own) {
        waves.computeIfAbsent(wave, _ -> new TreeSet<>()).add(vmid);
      }
    }
    return new ArrayList<>(waves.values());
  }

  private SortedSet<Integer> direct(int vmid) {
    return needs.getOrDefault(vmid, Collections.emptySortedSet());
  }

  private List<Integer> neededFirst(Collection<Integer> vmids) {
    return DependencyOrder.of(vmids, this::direct, _ -> {});
  }

  /**
   * Returns a shortest cycle for each set of guests that need each other. In a cycle, each guest
   * needs the next, and the last needs the first.
   */
  public List<List<Integer>> cycles() {
    var cycles = new ArrayList<List<Integer>>();
    var assigned = new HashSet<Integer>();
    // Kosaraju's algorithm: in this order, the unassigned guests that need a guest are those that
    // it needs too.
    for (int vmid : neededFirst(needs.keySet()).reversed()) {
      if (!assigned.contains(vmid)) {
        SortedSet<Integer> members = neededByUpTo(vmid, assigned::contains);
        members.removeIf(assigned::contains);
        assigned.addAll(members);
        assigned.add(vmid);
        if (!members.isEmpty()) {
          cycles.add(shortestCycle(members));
        }
      }
    }
    cycles.sort((one, other) -> one.getFirst().compareTo(other.getFirst()));
    return cycles;
  }

  private List<Integer> shortestCycle(SortedSet<Integer> members) {
    int first = members.first();
    var previous = new HashMap<Integer, Integer>();
    var open = new ArrayDeque<>(List.of(first));
    while (!previous.containsKey(first)) {
      int vmid = open.removeFirst();
      for (int next : direct(vmid)) {
        if (members.contains(next) && previous.putIfAbsent(next, vmid) == null) {
          open.addLast(next);
        }
      }
    }
    var cycle = new ArrayDeque<Integer>();
    int at = first;
    do {
      at = previous.getOrDefault(at, first);
      cycle.addFirst(at);
    } while (at != first);
    return List.copyOf(cycle);
  }

  /**
   * Returns an order with further dependencies. These are facts, so a declared need that
   * contradicts one is left out.
   *
   * @param users the guests that can't run without a guest, by that guest's VMID
   */
  public StartOrder with(Map<Integer, Set<Integer>> users) {
    var all = new StartOrder(new DesiredState(List.of()));
    all.byName.putAll(byName);
    all.declared.addAll(declared);
    needs.forEach((vmid, needed) -> needed.forEach(one -> all.link(vmid, one)));
    users.forEach((server, own) -> {
      for (int needed : List.copyOf(all.needs.getOrDefault(server, new TreeSet<>()))) {
        if (!Collections.disjoint(all.closure(List.of(needed)), own)) {
          all.needs.getOrDefault(server, new TreeSet<>()).remove(needed);
          all.neededBy.getOrDefault(needed, new TreeSet<>()).remove(server);
        }
      }
      own.forEach(user -> all.link(user, server));
    });
    return all;
  }

  private void link(int vmid, int needed) {
    needs.computeIfAbsent(vmid, _ -> new TreeSet<>()).add(needed);
    neededBy.computeIfAbsent(needed, _ -> new TreeSet<>()).add(vmid);
  }
}
