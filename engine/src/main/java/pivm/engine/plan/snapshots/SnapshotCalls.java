package pivm.engine.plan.snapshots;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import pivm.engine.model.inventory.GuestAgent;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.OperationCalls;
import pivm.engine.observe.SnapshotList;
import pivm.engine.rails.ScheduledSnapshot;
import pivm.engine.run.follow.RunWaits;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.follow.TaskFollower;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TaskQuery;
import pivm.proxmox.Upid;
import pivm.proxmox.command.NodeShell;

/** The calls by which a round changes one guest. */
record SnapshotCalls(Proxmox proxmox, NodeShell shell, RunWaits waits, ObservedGuest guest) {
  /** What the storages say about a snapshot that they no longer have. */
  private static final Pattern GONE =
      Pattern.compile(
          "(?i)could not find any snapshots|failed to find logical volume|snapshot not found"
              + "|can't find the snapshot|no such file or directory|does not exist");

  /**
   * Precedes a VMID. No call thaws a container, and lxc-unfreeze misses the cgroup that Proxmox
   * freezes. This also thaws its file systems on Ceph (pve-container, src/PVE/LXC/Config.pm).
   */
  static final String THAW_CONTAINER =
      "perl -MPVE::LXC -e 'PVE::Cluster::cfs_update(); PVE::LXC::Config->__snapshot_freeze(shift, 1)' ";

  /** Replication also freezes a VM, for a moment and without a lock. */
  private static final Duration OTHERS_FREEZE = Duration.ofSeconds(5);

  /** A task has failed. */
  static final class Failed extends RuntimeException {
    Failed(String message) {
      super(message, null, false, false);
    }

    /** A replication holds this lock, and is no task (pve-guest-common, src/PVE/Replication.pm). */
    boolean isByReplication() {
      return String.valueOf(getMessage()).contains("Failed to obtain guest migration lock");
    }
  }

  List<Snapshot> list() {
    return SnapshotList.read(proxmox, guest.path());
  }

  void take(ScheduledSnapshot snapshot) {
    send(
        new Operation.TakeSnapshot(
            guest.type(), guest.vmid(), snapshot.name(), snapshot.description()),
        "taking a snapshot");
  }

  /**
   * @param force true to drop it from the configuration even if a storage keeps its data
   */
  void delete(String name, boolean force) {
    send(
        new Operation.DeleteSnapshot(guest.type(), guest.vmid(), name, force),
        "deleting an old snapshot");
  }

  /**
   * True if the guest's last deletion has only failed because the storage had nothing to delete.
   */
  boolean foundNothingToDelete() {
    return TaskQuery.ended(guest.node())
        .guest(guest.vmid())
        .type(guest.type() == GuestType.QEMU ? "qmdelsnapshot" : "vzdelsnapshot")
        .limit(1)
        .read(proxmox)
        .stream()
        .anyMatch(task -> GONE.matcher(String.valueOf(task.status())).find());
  }

  private void send(Operation.Call operation, String what) {
    var call = new OperationCalls(_ -> "").of(operation, guest.node(), null);
    Upid task = Upid.parse(proxmox.call(call).asText());
    if (task == null) {
      // A command on a node only returns once it has succeeded.
      return;
    }
    TaskEnd end = new TaskFollower(proxmox, waits).follow(task, _ -> {});
    if (!end.ok()) {
      throw new Failed(what + " has failed: " + end.exitStatus());
    }
  }

  /**
   * Resumes a running guest after a task was killed while it took a snapshot.
   *
   * @return false if it may still be paused or frozen
   */
  boolean revive() {
    try {
      return guest.type() == GuestType.QEMU ? resumeVm() : thawContainer();
    } catch (ProxmoxException | IOException refused) {
      return false;
    } catch (InterruptedException interrupted) {
      throw waits.interrupted();
    }
  }

  /**
   * QEMU stands still during a snapshot, until the task lets it go on (qemu-server,
   * src/PVE/QemuConfig.pm {@code __snapshot_create_vol_snapshots_hook}). A VM that a person has
   * paused has another state.
   */
  private boolean resumeVm() {
    var status = proxmox.call(ApiCall.get(guest.path() + "/status/current"));
    if ("save-vm".equals(status.asObject().text("qmpstatus"))) {
      proxmox.call(ApiCall.post(guest.path() + "/status/resume"));
    }
    return true;
  }

  private boolean thawContainer() throws IOException, InterruptedException {
    var thaw = NodeShell.Task.script(THAW_CONTAINER + guest.vmid());
    return shell.reaches(guest.node())
        && shell.run(guest.node(), thaw.within(Duration.ofMinutes(1))).ok();
  }

  /**
   * Thaws a VM's file systems if they are frozen. Proxmox only warns if its own thaw fails, as
   * after a freeze that took too long (qemu-server, src/PVE/QemuConfig.pm {@code
   * __snapshot_freeze}).
   *
   * @return false if they are still frozen
   */
  boolean thaw() {
    if (!isRunningVm() || guest.config() == null || !GuestAgent.on(guest.config()) || !isFrozen()) {
      return true;
    }
    waits.whileRunning(OTHERS_FREEZE);
    try {
      if (isFrozen()) {
        proxmox.call(ApiCall.post(guest.path() + "/agent/fsfreeze-thaw"));
      }
      return !isFrozen();
    } catch (ProxmoxException refused) {
      return false;
    }
  }

  private boolean isRunningVm() {
    return guest.type() == GuestType.QEMU && guest.running();
  }

  private boolean isFrozen() {
    try {
      var status = proxmox.call(ApiCall.post(guest.path() + "/agent/fsfreeze-status"));
      return "frozen".equals(status.asObject().text("result"));
    } catch (ProxmoxException silent) {
      // Proxmox doesn't freeze a VM whose agent doesn't answer.
      return false;
    }
  }
}
