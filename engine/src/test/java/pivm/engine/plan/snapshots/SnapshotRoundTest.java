package pivm.engine.plan.snapshots;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.plan.pipeline.Manager;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.proxmox.GuestType;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.Kind;
import pivm.simulator.fault.Fault;
import pivm.simulator.fault.Faults;
import pivm.simulator.state.Guest;

class SnapshotRoundTest {
  private static final Duration HOUR = Duration.ofHours(1);

  @TempDir Path folder;

  private final SimulatedCluster cluster =
      Manager.cluster()
          .guest(
              Kind.LXC,
              101,
              "pve-01",
              "hostname: db\nrootfs: local-lvm:vm-101-disk-0,size=4G\n",
              true)
          .guest(
              Kind.QEMU,
              102,
              "pve-01",
              "name: app\nagent: 1\nscsi0: local-lvm:vm-102-disk-0,size=4G\n",
              true)
          .build();
  private final DesiredState declared = schedule("hourly=2");
  private boolean root = true;
  private RoundMaker timer;

  @BeforeEach
  void start() {
    timer = machine("timer");
    cluster.advance(Duration.ofMinutes(1));
  }

  private RoundMaker machine(String name) {
    return new RoundMaker(
        cluster,
        folder.resolve(name),
        new GuestUnlocker() {
          @Override
          public boolean unlock(String node, GuestType type, int vmid) {
            if (root) {
              change(vmid, guest -> guest.config().remove("lock"));
            }
            return root;
          }

          @Override
          public boolean destroyLocked(String node, int vmid) {
            throw new AssertionError("a round destroys nothing");
          }
        });
  }

  private static DesiredState schedule(String value) {
    return RoundMaker.declare(
        "[{'type': 'lxc', 'vmid': 101, 'template': 'EXISTING', 'keep_snapshots': '%s'}, {'type': 'vm', 'vmid': 102, 'template': 'EXISTING', 'keep_snapshots': '%<s'}]"
            .formatted(value));
  }

  private void change(int vmid, Consumer<Guest> change) {
    cluster.change(all -> change.accept(requireNonNull(all.findGuest(vmid))));
  }

  private List<String> snapshots(int vmid) {
    return cluster.with(all ->
        requireNonNull(all.findGuest(vmid)).config().snapshotNames().stream().sorted().toList());
  }

  private String lock(int vmid) {
    return cluster.with(all -> requireNonNull(all.findGuest(vmid)).config().get("lock", ""));
  }

  private void hours(int count, DesiredState with) throws InterruptedException {
    for (int hour = 0; hour < count; hour++) {
      timer.round(with);
      cluster.advance(HOUR);
    }
  }

  /** Leaves what Proxmox leaves if its task is killed. */
  private void interrupt(int vmid, String name, String lock, String state) {
    change(
        vmid,
        guest -> {
          guest.config().putInSnapshot(name, "snapstate", state);
          guest.config().put("lock", lock);
        });
  }

  @Test
  void aRoundWithNothingDueMakesNoCall() throws InterruptedException {
    timer.round(declared);
    cluster.advance(Duration.ofMinutes(15));
    RoundMaker other = machine("other");
    Inventory seen = other.context.observer().observe(List.of(101, 102));
    timer.calls.set(0);
    other.calls.set(0);

    timer.round(declared);
    var round = new SnapshotRound(other.context, declared, RoundMaker.LIMITS, new StopSignal());

    assertThat(round.findDue(seen)).isFalse();
    assertThat(timer.calls.get() + other.calls.get()).isZero();
  }

  @Test
  void aSecondMachineAddsNone() throws InterruptedException {
    timer.round(declared);
    cluster.advance(Duration.ofMinutes(15));
    machine("other").round(declared);

    assertThat(snapshots(101)).hasSize(1);
  }

  @Test
  void noneIsTakenDuringAnotherMachinesRun() throws InterruptedException {
    try (var _ = machine("laptop").context.clusterLock().take(Duration.ZERO, _ -> false)) {
      timer.round(declared);
      assertThat(snapshots(101)).isEmpty();
    }
    timer.round(declared);
    assertThat(snapshots(101)).hasSize(1);
  }

  @Test
  void aRunThatWaitsOnThisMachineGoesFirst() throws InterruptedException {
    try (var place = timer.context.store().enqueue(false)) {
      assertThat(place.ahead()).isZero();
      timer.round(declared);
    }
    assertThat(snapshots(101)).isEmpty();
  }

  @Test
  void theEmergencyStopEndsTakingAndPruning() throws InterruptedException {
    hours(2, declared);
    List<String> before = snapshots(101);
    timer.context.books().stopAssistants(true);

    hours(2, schedule("hourly=1"));

    assertThat(snapshots(101)).isEqualTo(before);
  }

  @Test
  void aLowerNumberPrunesAndOffLeavesAll() throws InterruptedException {
    hours(4, schedule("hourly=4"));
    hours(2, schedule("off"));
    assertThat(snapshots(101)).hasSize(4);

    hours(1, schedule("hourly=1"));
    assertThat(snapshots(101)).singleElement().asString().startsWith("scheduled_20261124T18");
  }

  @Test
  void aKilledTasksLockAndHalfSnapshotGoAndItsVmIsThawed() throws InterruptedException {
    hours(2, declared);
    String half = snapshots(102).getLast();
    interrupt(102, half, "snapshot", "prepare");
    change(102, guest -> guest.frozen(true));

    timer.round(declared);

    assertThat(lock(102)).isEmpty();
    assertThat(snapshots(102)).hasSize(2).doesNotContain(half);
    assertThat(cluster.<Boolean>with(all -> requireNonNull(all.findGuest(102)).isFrozen()))
        .isFalse();
  }

  @Test
  void aKilledTasksGuestDoesNotWaitForTheNodesBackupJob() throws InterruptedException {
    hours(1, declared);
    for (int vmid : List.of(101, 102)) {
      interrupt(vmid, snapshots(vmid).getLast(), "snapshot", "prepare");
    }
    change(102, guest -> guest.frozen(true));
    cluster.change(all ->
        all.tasks()
            .start(
                "pve-01",
                "vzdump",
                "",
                "root@pam",
                task -> task.after(Duration.ofDays(1), _ -> {})));

    timer.round(declared);

    assertThat(List.of(lock(101), lock(102))).containsOnly("");
    assertThat(cluster.<Boolean>with(all -> requireNonNull(all.findGuest(102)).isFrozen()))
        .isFalse();
    assertThat(snapshots(102)).as("none is taken during the job").hasSize(1);
  }

  @Test
  void aTokenThatCantUnlockStillThaws() throws InterruptedException {
    root = false;
    hours(1, declared);
    interrupt(102, snapshots(102).getLast(), "snapshot", "prepare");
    change(102, guest -> guest.frozen(true));

    timer.round(declared);

    assertThat(lock(102)).isEqualTo("snapshot");
    assertThat(cluster.<Boolean>with(all -> requireNonNull(all.findGuest(102)).isFrozen()))
        .isFalse();
  }

  @Test
  void aContainerThatCantBeThawedIsNotedUntilItsNextSnapshot() throws InterruptedException {
    root = false;
    hours(1, declared);
    interrupt(101, snapshots(101).getLast(), "snapshot", "prepare");

    timer.round(declared);
    assertThat(new RoundNotes(timer.context.store()).of(101).why())
        .contains("pct unlock 101; perl");

    change(101, guest -> guest.config().remove("lock"));
    timer.round(declared);
    assertThat(new RoundNotes(timer.context.store()).of(101).why()).isEmpty();
  }

  @Test
  void aRunningContainerWithFuseGetsNone() throws InterruptedException {
    change(101, guest -> guest.config().put("features", "nesting=1,fuse=1"));

    timer.round(declared);

    assertThat(snapshots(101)).isEmpty();
    assertThat(snapshots(102)).hasSize(1);
  }

  @Test
  void aRunningReplicationOnlyDelaysOneUntilTheNextRound() throws InterruptedException {
    hours(2, declared);
    List<String> before = snapshots(101);
    Faults.in(cluster)
        .once(
            request -> request.path().contains("/101/snapshot/"),
            new Fault.FailTask("Failed to obtain guest migration lock - replication running?"));

    timer.round(declared);
    assertThat(snapshots(101)).isEqualTo(before);
    cluster.advance(Duration.ofMinutes(5));
    timer.round(declared);

    assertThat(snapshots(101)).hasSize(2).doesNotContain(before.getFirst());
  }

  @Test
  void theLockOfAUsersSnapshotStays() throws InterruptedException {
    hours(1, declared);
    change(101, guest -> guest.config().putSnapshot("mine", Map.of("snaptime", "1")));
    interrupt(101, "mine", "snapshot", "prepare");

    timer.round(declared);

    assertThat(lock(101)).isEqualTo("snapshot");
    assertThat(snapshots(101)).hasSize(2).contains("mine");
  }

  @ParameterizedTest
  @CsvSource({"zfs error: could not find any snapshots to destroy, true", "dataset is busy, false"})
  void aDeletionIsOnlyForcedIfItsDataIsGone(String failure, boolean forced)
      throws InterruptedException {
    hours(2, declared);
    String oldest = snapshots(101).getFirst();
    Faults.in(cluster)
        .once(
            request -> request.path().endsWith("/101/snapshot/" + oldest),
            new Fault.FailTask(failure));
    hours(1, declared);
    interrupt(101, oldest, "snapshot-delete", "delete");
    RoundMaker other = machine("other");

    other.round(declared);

    assertThat(snapshots(101)).hasSize(2).doesNotContain(oldest);
    assertThat(other.forced).hasValue(forced ? 1 : 0);
  }

  @Test
  void noneIsTakenWhileAnOldOneCantBePruned() throws InterruptedException {
    hours(2, declared);
    List<String> before = snapshots(101);
    Faults.in(cluster)
        .once(
            request -> request.path().contains("/101/snapshot/"),
            new Fault.FailTask("dataset is busy"));

    timer.round(declared);
    cluster.advance(Duration.ofMinutes(15));
    timer.round(declared);
    assertThat(snapshots(101)).isEqualTo(before);
    assertThat(snapshots(102)).doesNotContain(before.getFirst());

    cluster.advance(HOUR);
    timer.round(declared);
    assertThat(snapshots(101)).hasSize(2).doesNotContain(before.getFirst());
  }
}
