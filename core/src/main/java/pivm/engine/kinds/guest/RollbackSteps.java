package pivm.engine.kinds.guest;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.StepChain;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.ReplicationJob;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.ReplicationRun;
import pivm.engine.model.outage.StartCheck;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.ScheduledSteps;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.ScheduledSnapshot;
import pivm.engine.rails.SnapshotTree;
import pivm.engine.rails.backup.SnapshotAbility;
import pivm.engine.rails.backup.WayBack;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.command.NodeCommand;

/**
 * Plans a rollback to a snapshot.
 *
 * <p>ZFS and volume chains only roll back to their latest snapshot, so the later ones are deleted.
 * ZFS may also hold snapshots that Proxmox doesn't list. So the guest is rolled back to each later
 * snapshot before that is deleted: if ZFS refuses, the snapshot is still there.
 */
final class RollbackSteps {

  /** The guest's data is about to be discarded, so a long wait for its shutdown gains nothing. */
  private static final int SHUTDOWN_SECONDS = 60;

  private final ObservedGuest guest;
  private final Inventory inventory;
  private final String name;

  /** Null if the guest's snapshots weren't read, or don't include this one. */
  private final @Nullable WayBack way;

  RollbackSteps(ObservedGuest guest, String name, Inventory inventory) {
    this.guest = guest;
    this.inventory = inventory;
    this.name = name;
    Snapshot target =
        SnapshotTree.named(name, Objects.requireNonNullElse(guest.snapshots(), List.of()));
    this.way = target == null ? null : WayBack.to(target, guest, inventory);
  }

  /** Returns why the rollback would be refused; null if no reason is known. */
  @Nullable Obstacle obstacle() {
    if (way == null || way.works()) {
      return null;
    }
    String others = RollbackNotes.otherWays(guest, name, inventory);
    return refusal(
        String.join("; ", way.obstacles()) + (others == null ? "" : "; " + others), Advice.NONE);
  }

  /** The refusal because of what only ZFS knows. */
  Obstacle refusal(ZfsObstacles zfs) {
    Obstacle listed = obstacle();
    if (listed != null) {
      return listed;
    }
    if (!zfs.lacking().isEmpty()) {
      return refusal(
          "ZFS no longer has that snapshot of " + SpelledNumbers.list(zfs.lacking()), Advice.NONE);
    }
    List<String> unlisted = zfs.later();
    int more = unlisted.size() - 1;
    var byDataset = new TreeMap<String, String>();
    for (String one : unlisted) {
      String[] parts = one.split("@", 2);
      byDataset.merge(parts[0], parts[1], (first, next) -> first + "," + next);
    }
    return refusal(
        "ZFS can only roll back to the latest snapshot, and another tool took "
            + unlisted.getLast()
            + (more == 0 ? "" : " and " + more + " more")
            + " later, which Proxmox doesn't list",
        Advice.command(
            "if you no longer need " + (more == 0 ? "it" : "them") + ", run on " + guest.node(),
            byDataset.entrySet().stream()
                .map(
                    one -> "zfs destroy " + NodeCommand.quoted(one.getKey() + "@" + one.getValue()))
                .collect(Collectors.joining(" && "))));
  }

  private Obstacle refusal(String reason, Advice advice) {
    return new Obstacle(
        guest.asSubject(), "it can't be rolled back to " + name + ": " + reason, advice);
  }

  /**
   * True if a rollback to this later snapshot only discards data that is to be discarded anyway,
   * and doesn't start the guest.
   */
  private boolean passesThrough(Snapshot later) {
    return way != null
        && way.onZfs()
        && later.complete()
        && !later.withMemory()
        && !WayBack.isOfBackup(later, guest)
        && WayBack.volumes(way.snapshot(), guest).containsAll(WayBack.volumes(later, guest));
  }

  /**
   * Adds the steps, and the fields and notes that describe them.
   *
   * @param runs true if the guest is to run afterwards
   */
  void add(boolean runs, StepChain chain, List<FieldChange> fields, List<String> notes) {
    List<Snapshot> inTheWay = way == null ? List.of() : way.inTheWay();
    boolean inStages = inTheWay.stream().anyMatch(this::passesThrough);
    boolean running = guest.running();
    // Proxmox stops and locks the guest without telling HA, which would try to start it until it
    // gives up (pve-ha-manager, src/PVE/HA/LRM.pm).
    boolean byHa = running && inventory.cluster().isRunByHa(guest);
    boolean stopsFirst =
        byHa
            || (running
                && inTheWay.stream()
                    .anyMatch(one -> SnapshotAbility.holdsChainedTpm(one, guest, inventory)));
    if (stopsFirst) {
      var shutdown =
          new Operation.Shutdown(
              guest.type(),
              guest.vmid(),
              byHa ? SHUTDOWN_SECONDS : GuestActionPlanner.SHUTDOWN_SECONDS);
      chain.add("shutdown", shutdown, ChangeEffect.RESTART, -guest.maxMemory(), Set.of());
      running = false;
    }
    List<ReplicationJob> jobs = inventory.cluster().replicationOf(guest.vmid());
    for (Snapshot later : inTheWay) {
      boolean scheduled = ScheduledSnapshot.is(guest.vmid(), later);
      if (passesThrough(later)) {
        rollBack(scheduled ? ScheduledSteps.STEP_BACK : "step-back", later.name(), running, chain);
        running = false;
      }
      chain.add(
          scheduled ? ScheduledSteps.REMOVE : "snapshot-remove",
          WayBack.deletion(later, guest, inventory),
          ChangeEffect.NONE);
      if (!scheduled) {
        String whose = OwnSnapshot.is(later) ? ", which PIVM took," : "";
        fields.add(
            new FieldChange(
                "snapshot",
                later.name(),
                null,
                ChangeEffect.NONE,
                "this newer snapshot" + whose + " would prevent the rollback"));
      }
    }
    String rollback = rollBack("rollback", name, running, chain);
    ChangeEffect effect = guest.running() ? ChangeEffect.RESTART : ChangeEffect.NONE;
    fields.add(
        new FieldChange(
            "state", "now", "snapshot " + name, effect, "all changes since then are lost"));
    if (way != null) {
      notes.addAll(RollbackNotes.of(way, guest, inventory));
    }
    if (inStages) {
      notes.add(
          "the rollback goes one snapshot at a time, and deletes each only after ZFS has rolled back to it;"
              + " if a snapshot that only ZFS knows is in the way, the guest stays at the last state reached");
    }
    if (way != null && way.onZfs() && !inTheWay.stream().allMatch(this::passesThrough)) {
      notes.add(
          "a later snapshot with memory, other disks or an interrupted task is deleted without a test of whether ZFS has more in the way; zfs list -t snapshot shows that");
    }
    // A guest that was stopped along the way is also started if the rollback is then refused.
    int stage = stopsFirst || inStages ? 1 : 0;
    StartCheck startable =
        way == null
            ? null
            : StartCheck.staying(inventory, guest, WayBack.needs(way.snapshot(), guest));
    if (runs && startable != null && startable.answer() == StartCheck.Answer.NO) {
      startable
          .with(StartCheck.Answer.NO)
          .forEach(one ->
              notes.add(
                  "it stays stopped, because " + one.reason() + "; to start it, " + one.remedy()));
    } else if (runs) {
      var start = new Operation.Start(guest.type(), guest.vmid());
      chain.add("start", start, ChangeEffect.NONE, guest.maxMemory(), Set.of());
      notes.add(
          guest.running()
              ? "it is stopped for the rollback, and started again"
              : "it is started, because it ran before the change");
      if (stage > 0 && guest.running()) {
        chain.changeLast(step -> step.withAfter(new TreeSet<>()).inStage(stage));
      }
    }
    replicate(jobs, rollback, stage, chain, notes);
  }

  private String rollBack(String step, String snapshot, boolean running, StepChain chain) {
    chain.add(
        step,
        new Operation.Rollback(guest.type(), guest.vmid(), snapshot),
        running ? ChangeEffect.RESTART : ChangeEffect.NONE,
        running ? -guest.maxMemory() : 0,
        Set.of());
    return chain.steps().getLast().id();
  }

  private void replicate(
      List<ReplicationJob> jobs, String rollback, int stage, StepChain chain, List<String> notes) {
    List<String> ids = new ArrayList<>();
    for (ReplicationJob job : jobs) {
      if (job.enabled() && job.lacksBase()) {
        notes.add(
            ("its replica on %s stays as it is, because the replication job %s already fails: the two"
                    + " sides have no snapshot in common; to repair that, delete the replica's volumes there")
                .formatted(job.target(), job.id()));
      } else if (job.enabled()) {
        ids.add(job.id());
      }
    }
    if (ids.isEmpty()) {
      return;
    }
    var run = new ReplicationRun(guest.type(), guest.vmid(), ids);
    if (!inventory.rights().has("/vms/" + guest.vmid(), ReplicationRun.PRIVILEGE)) {
      notes.add(
          "its replica keeps the discarded data until the next replication, which PIVM can't start without "
              + ReplicationRun.PRIVILEGE
              + "; to start it, run on "
              + guest.node()
              + ": "
              + String.join("; ", run.commands(guest.node())));
      return;
    }
    chain.add("replicate", run, ChangeEffect.NONE);
    chain.changeLast(step -> step.withAfter(new TreeSet<>(Set.of(rollback))).inStage(stage));
  }
}
