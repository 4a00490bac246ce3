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
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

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
      for (int needed : named) {
        needs.computeIfAbsent(guest.vmid(), _ -> new TreeSet<>()).add(needed);
        neededBy.computeIfAbsent(needed, _ -> new TreeSet<>()).add(guest.vmid());
      }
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
    return reached(vmid, needs);
  }

  /** Returns the guests that depend on the given guest, directly or indirectly. */
  public SortedSet<Integer> neededBy(int vmid) {
    return reached(vmid, neededBy);
  }

  /** Returns the given guests together with all the guests that they depend on. */
  public SortedSet<Integer> closure(Collection<Integer> vmids) {
    var all = new TreeSet<>(vmids);
    vmids.forEach(vmid -> all.addAll(needs(vmid)));
    return all;
  }

  private static SortedSet<Integer> reached(int from, Map<Integer, SortedSet<Integer>> edges) {
    var reached = new TreeSet<Integer>();
    var open = new ArrayDeque<>(List.of(from));
    while (!open.isEmpty()) {
      for (int next : edges.getOrDefault(open.pop(), Collections.emptySortedSet())) {
        if (reached.add(next)) {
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
    var left = new TreeMap<Integer, SortedSet<Integer>>();
    vmids.forEach(vmid -> left.put(vmid, needs(vmid)));
    var waves = new ArrayList<SortedSet<Integer>>();
    while (!left.isEmpty()) {
      var wave = new TreeSet<Integer>();
      left.forEach((vmid, needed) -> {
        if (needed.stream().noneMatch(left::containsKey)) {
          wave.add(vmid);
        }
      });
      if (wave.isEmpty()) {
        wave.addAll(left.keySet());
      }
      wave.forEach(left::remove);
      waves.add(wave);
    }
    return waves;
  }

  /**
   * Returns a shortest cycle for each set of guests that need each other. In a cycle, each guest
   * needs the next, and the last needs the first.
   */
  public List<List<Integer>> cycles() {
    var cycles = new ArrayList<List<Integer>>();
    var reported = new HashSet<Integer>();
    for (int vmid : needs.keySet()) {
      if (neededBy.containsKey(vmid) && !reported.contains(vmid) && needs(vmid).contains(vmid)) {
        cycles.add(shortestCycle(vmid));
        SortedSet<Integer> members = needs(vmid);
        members.retainAll(neededBy(vmid));
        reported.addAll(members);
      }
    }
    return cycles;
  }

  private List<Integer> shortestCycle(int first) {
    var seen = new HashSet<Integer>();
    var paths = new ArrayDeque<>(List.of(List.of(first)));
    while (true) {
      List<Integer> path = paths.removeFirst();
      for (int next : needs.getOrDefault(path.getLast(), Collections.emptySortedSet())) {
        if (next == first) {
          return path;
        }
        if (seen.add(next)) {
          paths.addLast(Stream.concat(path.stream(), Stream.of(next)).toList());
        }
      }
    }
  }
}
