package pivm.engine.plan.snapshots;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import pivm.simulator.SimulatedCluster;

/**
 * Judges {@code hourly=24,daily=7} and {@code daily=7,weekly=4} in UTC, with none of the product's
 * code. It remembers every snapshot that a round has ever taken, with the true time.
 */
final class SnapshotJudge {
  private static final long HOUR = 3600;
  private static final long DAY = 24 * HOUR;

  /**
   * @param time the true time, in seconds
   * @param shown what the clocks showed
   */
  private record Taken(String name, long time, long shown) {}

  private record Rule(long seconds, int count) {
    /** The epoch is a Thursday. */
    long period(long time) {
      return (time + 3 * DAY) / seconds;
    }
  }

  private final SimulatedCluster cluster;
  private final Set<Integer> hourly;
  private final Map<Integer, List<Taken>> taken = new TreeMap<>();
  private final Map<Integer, Set<String>> users = new HashMap<>();
  private final Map<Integer, Set<String>> before = new HashMap<>();
  private final Set<Integer> full = new HashSet<>();
  private int pruned;

  SnapshotJudge(SimulatedCluster cluster, List<Integer> all, Set<Integer> hourly) {
    this.cluster = cluster;
    this.hourly = hourly;
    for (int vmid : all) {
      taken.put(vmid, new ArrayList<>());
      users.put(vmid, new HashSet<>());
      before.put(vmid, Set.of());
    }
  }

  private List<Rule> rules(int vmid) {
    return hourly.contains(vmid)
        ? List.of(new Rule(HOUR, 24), new Rule(DAY, 7))
        : List.of(new Rule(DAY, 7), new Rule(7 * DAY, 4));
  }

  private Set<String> present(int vmid) {
    return cluster.with(
        all -> new HashSet<>(requireNonNull(all.findGuest(vmid)).config().snapshotNames()));
  }

  private static <T> T of(Map<Integer, T> byGuest, int vmid) {
    return requireNonNull(byGuest.get(vmid));
  }

  int pruned() {
    return pruned;
  }

  /** Notes that a person has just made or edited snapshots. */
  void noteUsers() {
    taken.forEach((vmid, all) -> {
      Set<String> now = present(vmid);
      of(users, vmid).retainAll(now);
      now.stream().filter(name -> !of(before, vmid).contains(name)).forEach(of(users, vmid)::add);
      assertThat(now)
          .containsAll(of(before, vmid).stream().filter(name -> !name.startsWith("pre_")).toList());
      before.put(vmid, now);
    });
  }

  /** Returns a scheduled snapshot, which is the user's from now on. */
  String anyButLatest(int vmid, Random random) {
    List<Taken> all = of(taken, vmid);
    List<Taken> left = all.stream().filter(one -> of(before, vmid).contains(one.name)).toList();
    Taken chosen = left.get(random.nextInt(left.size() - 1));
    all.retainAll(left);
    all.remove(chosen);
    of(users, vmid).add(chosen.name);
    return chosen.name;
  }

  void storageIsFull(Set<Integer> guests, boolean isFull) {
    for (int vmid : guests) {
      if (isFull) {
        full.add(vmid);
      } else {
        full.remove(vmid);
        assertThat(of(taken, vmid).stream().filter(one -> of(before, vmid).contains(one.name)))
            .as("three days on a full storage let all hours and some days expire")
            .hasSizeBetween(1, 8);
        of(taken, vmid).removeIf(one -> !of(before, vmid).contains(one.name));
      }
    }
  }

  /**
   * @param barred the guests that may get no snapshot
   */
  void checkRound(Duration clockError, Set<Integer> barred, String when) {
    long time = cluster.now().getEpochSecond();
    long shown = time + clockError.toSeconds();
    taken.forEach((vmid, all) -> {
      String what = "guest " + vmid + ", " + when;
      Set<String> now = present(vmid);
      Set<String> earlier = of(before, vmid);
      before.put(vmid, now);
      Rule shortest = rules(vmid).getFirst();
      boolean due =
          !barred.contains(vmid)
              && (all.isEmpty() || shortest.period(all.getLast().shown) != shortest.period(shown));
      if (!due && now.equals(earlier)) {
        return;
      }
      List<String> added = now.stream().filter(name -> !earlier.contains(name)).toList();
      assertThat(added).as("taken of " + what).hasSize(due ? 1 : 0);
      assertThat(now).as("the user's of " + what).containsAll(of(users, vmid));
      assertThat(
              cluster.<String>with(
                  one -> requireNonNull(one.findGuest(vmid)).config().get("lock", "")))
          .isEmpty();
      for (Taken one : all) {
        if (earlier.contains(one.name) && !now.contains(one.name)) {
          pruned++;
          assertThat(due || full.contains(vmid)).as("a reason to prune " + what).isTrue();
          // A clock that jumps there and back may cost two periods.
          assertThat(time - one.time)
              .as("the true age of " + one.name + " of " + what)
              .isGreaterThan((shortest.count - 3) * shortest.seconds);
        }
      }
      added.forEach(name -> all.add(new Taken(name, time, shown)));
    });
  }

  /**
   * Each rule has the first snapshot of its last periods; any other must be within a rule's span,
   * truly or by the clocks.
   */
  void checkKept(Duration clockError, String when) {
    long time = cluster.now().getEpochSecond();
    long shown = time + clockError.toSeconds();
    taken.forEach((vmid, all) -> {
      Set<String> wanted = new HashSet<>(of(users, vmid));
      Set<String> allowed = new HashSet<>();
      for (Rule rule : rules(vmid)) {
        long span = rule.count * rule.seconds;
        List<Taken> firsts = new ArrayList<>();
        for (Taken one : all) {
          if (firsts.isEmpty() || rule.period(firsts.getLast().shown) != rule.period(one.shown)) {
            firsts.add(one);
          }
        }
        firsts.reversed().stream().limit(rule.count).forEach(one -> wanted.add(one.name));
        firsts.stream()
            .filter(
                one -> time - one.time < span || (one.shown <= shown && shown - one.shown < span))
            .forEach(one -> allowed.add(one.name));
      }
      allowed.addAll(wanted);
      assertThat(present(vmid))
          .as("guest " + vmid + ", " + when)
          .containsAll(full.contains(vmid) ? of(users, vmid) : wanted)
          .isSubsetOf(allowed);
    });
  }
}
