package pivm.engine.plan.snapshots;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.plan.books.ClusterBooks;
import pivm.engine.plan.pipeline.Manager;
import pivm.engine.rails.Hold;
import pivm.engine.rails.ScheduledSnapshot;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.engine.testing.Longest;
import pivm.engine.testing.Seeds;
import pivm.proxmox.ApiCall;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.Kind;
import pivm.simulator.state.SimulatedTime;

/**
 * Two machines keep the snapshots of 50 guests for ninety days, through all that disturbs a
 * schedule. The {@link SnapshotJudge} only sees the simulator's state, and what was done to it.
 */
@Longest
class NinetyDaysTest {
  private static final Instant START = Instant.parse("2027-01-04T00:02:00Z");
  private static final List<Integer> ALL = IntStream.range(100, 150).boxed().toList();
  private static final Set<Integer> HOURLY = Set.of(100, 101, 102);
  private static final Set<Integer> ON_SMALL = Set.of(102, 103);

  /** The days with a round in each hour. On the others, most are missed, which saves time. */
  private static final Set<Integer> ALL_HOURS =
      Set.of(0, 1, 10, 20, 29, 30, 31, 32, 33, 50, 53, 70, 72, 73, 89);

  private static final int[] FEW_HOURS = {0, 1, 2, 12};
  private static final long GIB = 1L << 30;

  /** Quick tasks save most of the calls that wait for them. */
  private static final int FASTER = 100;

  @TempDir Path folder;

  private final Random random = new Random(Seeds.or(1));
  private final SimulatedCluster cluster = cluster();
  private final SnapshotJudge judge = new SnapshotJudge(cluster, ALL, HOURLY);
  private final DesiredState declared = RoundMaker.declare(manifest(ALL, ""));
  private List<RoundMaker> machines;
  private Manager person;
  private Duration clockError = Duration.ZERO;

  private static String node(int vmid) {
    return vmid % 5 == 0 ? "pve-02" : "pve-01";
  }

  private static Kind kind(int vmid) {
    return vmid % 4 == 1 ? Kind.QEMU : Kind.LXC;
  }

  private static SimulatedCluster cluster() {
    var builder =
        Manager.cluster()
            .time(SimulatedTime.manual(START.minusSeconds(600)))
            .nodes("pve-01", "pve-02", "pve-03")
            .storage(
                "small",
                "lvmthin",
                SimulatedCluster.options("vgname", "v", "thinpool", "t", "content", "rootdir"),
                20 * GIB);
    for (int vmid : ALL) {
      String disk = (ON_SMALL.contains(vmid) ? "small" : "local-lvm") + ":vm-" + vmid + "-disk-0";
      builder.guest(
          kind(vmid),
          vmid,
          node(vmid),
          (kind(vmid) == Kind.QEMU ? "name: g%d\nagent: 1\nscsi0: %s" : "hostname: g%d\nrootfs: %s")
                  .formatted(vmid, disk)
              + ",size=1G"
              + "\nmemory: 256\n",
          vmid % 7 != 0);
    }
    return builder.with(all -> all.tasks().pace(1.0 / FASTER)).build();
  }

  private static String manifest(List<Integer> vmids, String more) {
    return vmids.stream()
        .map(vmid ->
            "{'type': '%s', 'vmid': %d, 'template': 'EXISTING', 'keep_snapshots': '%s'%s}"
                .formatted(
                    kind(vmid) == Kind.QEMU ? "vm" : "lxc",
                    vmid,
                    HOURLY.contains(vmid) ? "hourly=24,daily=7" : "daily=7,weekly=4",
                    more))
        .collect(Collectors.joining(",", "[", "]"))
        .replace('\'', '"');
  }

  @BeforeEach
  void start() {
    machines =
        Stream.of("one", "two")
            .map(name -> new RoundMaker(cluster, folder.resolve(name), GuestUnlocker.none()))
            .toList();
    person = new Manager(cluster, folder.resolve("laptop"));
  }

  @Test
  void theRightSnapshotsAreKeptAndNothingOfTheUsersIsGone() throws InterruptedException {
    for (int day = 0; day < 90; day++) {
      for (int hour : ALL_HOURS.contains(day) ? IntStream.range(0, 24).toArray() : FEW_HOURS) {
        Instant time = START.plus(Duration.ofDays(day).plusHours(hour));
        assertThat(cluster.now()).isBeforeOrEqualTo(time);
        cluster.change(all -> {
          all.time().skipTo(time);
          all.tasks().keepFinished(20);
        });
        hour(day, hour);
      }
      judge.checkKept(clockError, "day " + day);
    }
    assertThat(judge.pruned()).isGreaterThan(4_500);
  }

  private void hour(int day, int hour) throws InterruptedException {
    Set<Integer> barred = new HashSet<>();
    if (hour == 12) {
      atNoon(day);
    }
    int noons = hour >= 12 ? day : day - 1;
    if (noons >= 10 && noons < 13) {
      barred.addAll(List.of(100, 110));
    }
    if (noons >= 20 && noons < 23) {
      ALL.stream().filter(vmid -> node(vmid).equals("pve-02")).forEach(barred::add);
    }
    if (noons >= 30 && noons < 33) {
      barred.addAll(ON_SMALL);
    }
    if (day % 7 == 6 && hour == 1) {
      update(day);
      return;
    }
    if (day % 9 == 4 && hour == 0) {
      // A node's backup job, at the very time of the daily snapshots.
      ALL.stream().filter(vmid -> node(vmid).equals("pve-01")).forEach(barred::add);
      cluster.change(all ->
          all.tasks()
              .start(
                  "pve-01",
                  "vzdump",
                  "",
                  "root@pam",
                  task -> task.after(Duration.ofMinutes(55L * FASTER), _ -> {})));
    }
    RoundMaker first = machines.get(random.nextInt(2));
    if (random.nextInt(hour == 0 ? 3 : 20) == 0) {
      first.killedRound(declared, 1 + random.nextInt(hour == 0 ? 80 : 12));
      cluster.advance(Duration.ofMinutes(5));
    }
    for (RoundMaker machine :
        random.nextInt(8) == 0 ? machines : List.of(machines.get(random.nextInt(2)))) {
      machine.round(declared);
    }
    judge.checkRound(clockError, barred, "day " + day + ", hour " + hour);
  }

  /** A person's run takes safety snapshots, and another holds the cluster while a timer fires. */
  private void update(int day) throws InterruptedException {
    var run = person.apply(manifest(List.of(102, 104, 106), ", 'memory': " + (256 + day)));
    assertThat(run.steps()).allMatch(step -> step.done());
    judge.noteUsers();
    try (var _ = machines.get(0).context.clusterLock().take(Duration.ZERO, _ -> false)) {
      machines.get(1).round(declared);
    }
    judge.checkRound(clockError, Set.copyOf(ALL), "the update of day " + day);
  }

  private void atNoon(int day) {
    List<ClusterBooks> books = machines.stream().map(one -> one.context.books()).toList();
    switch (day) {
      case 10 -> {
        for (int vmid : List.of(100, 110)) {
          var hold = new Hold(vmid, cluster.now(), Hold.Cause.HELD, "", Hold.ANY_ENTRY);
          books.forEach(one -> one.hold(hold));
        }
      }
      case 13 -> books.forEach(one -> List.of(100, 110).forEach(one::release));
      case 20, 23 -> cluster.change(all -> all.node("pve-02").online(day == 23));
      case 30, 33 -> {
        judge.storageIsFull(ON_SMALL, day == 30);
        cluster.change(all -> {
          var small = requireNonNull(all.storages().find("small"));
          small.space("pve-01").occupy((day == 30 ? 17 : -17) * GIB);
          all.statistics().update();
        });
      }
      // The nodes' clocks correct that of a machine.
      case 40, 42 -> machines.get(0).ahead = Duration.ofDays(day == 40 ? 365 : 0);
      case 50 -> setClocks(Duration.ofDays(400));
      case 53, 73 -> setClocks(Duration.ZERO);
      case 70 -> setClocks(Duration.ofDays(-3).minusHours(5));
      default -> {}
    }
    if (day % 6 == 2 && (day < 20 || day > 33)) {
      addUsers(ALL.get(random.nextInt(8)), day);
    }
  }

  private void setClocks(Duration error) {
    clockError = error;
    for (RoundMaker machine : machines) {
      machine.ahead = error;
      machine.nodesAhead = error;
    }
  }

  /** Adds snapshots that look like scheduled ones, and makes a scheduled one the user's. */
  private void addUsers(int vmid, int day) {
    String path = "/nodes/" + node(vmid) + "/" + kind(vmid).word() + "/" + vmid + "/snapshot";
    var foreign = new ScheduledSnapshot(999, START.minus(Duration.ofDays(day)), 1);
    Map.of(foreign.name(), foreign.description(), "autohourly2701" + day, "cv4pve-autosnap")
        .forEach((name, text) ->
            cluster.await(
                requireNonNull(
                    person
                        .proxmox
                        .call(ApiCall.post(path).with("snapname", name).with("description", text))
                        .asText())));
    String edited = judge.anyButLatest(vmid, random);
    person.proxmox.call(ApiCall.put(path + "/" + edited + "/config").with("description", "good"));
    judge.noteUsers();
  }
}
