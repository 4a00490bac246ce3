package pivm.engine.run.settle;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ConfigFingerprint;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.rails.rule.LockRail;
import pivm.engine.run.follow.CurrentGuestReader;
import pivm.engine.run.follow.RunWaits;
import pivm.engine.run.follow.SentCall;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.follow.TaskFollower;
import pivm.engine.run.follow.WaitLimits;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.Upid;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.json.Json;

/**
 * Removes what a failed task of this run left behind. Proxmox does this itself unless the task was
 * interrupted. This class only touches objects that this run provably created: the task is known
 * and has ended, no other task is working on the guest, and the lock is of the type that this task
 * sets. An incomplete guest is only removed if it still has the lock that was set when it was
 * created; its VMID was unused before then.
 */
public final class TaskLeftovers {

  private static final Set<String> CREATION_LOCKS = new TreeSet<>(List.of("create", "clone"));

  /** Volume times have a resolution of one second and use the node's clock. */
  private static final Duration CLOCKS = Duration.ofSeconds(5);

  private final Proxmox proxmox;
  private final CurrentGuestReader guests;
  private final TaskFollower tasks;
  private final RunWaits waits;
  private final WaitLimits limits;
  private final GuestUnlocker unlocker;

  public TaskLeftovers(
      Proxmox proxmox,
      CurrentGuestReader guests,
      TaskFollower tasks,
      RunWaits waits,
      WaitLimits limits,
      GuestUnlocker unlocker) {
    this.proxmox = proxmox;
    this.guests = guests;
    this.tasks = tasks;
    this.waits = waits;
    this.limits = limits;
    this.unlocker = unlocker;
  }

  /**
   * The result of the cleanup.
   *
   * @param remarks about objects that were removed, or that an administrator has to remove
   * @param finished false if it must be repeated later
   */
  public record CleanupResult(List<String> remarks, boolean finished) {
    static final CleanupResult NOTHING = new CleanupResult(List.of(), true);
  }

  /** Thrown if an object still exists, but another attempt might be able to remove it. */
  private static final class StillExists extends RuntimeException {
    StillExists(String message) {
      super(message, null, false, false);
    }
  }

  /**
   * Removes leftovers. If the cluster doesn't respond, retries until a time limit is reached.
   *
   * @param flight the call of a known, failed task
   * @param removing the fingerprint of an incomplete guest whose removal had started; null for none
   * @param removal receives the fingerprint of an incomplete guest just before its lock is removed
   */
  public CleanupResult clear(SentCall flight, @Nullable String removing, Consumer<String> removal) {
    Upid upid = flight.upid();
    if (upid == null) {
      return CleanupResult.NOTHING;
    }
    var cleanup = new Cleanup(flight, upid, removing, removal);
    Instant until = waits.now().plus(limits.settleWait());
    for (int tries = 1; ; tries++) {
      try {
        return new CleanupResult(cleanup.cleanUp(), true);
      } catch (ProxmoxException | StillExists failed) {
        if (waits.now().isAfter(until)) {
          return new CleanupResult(
              List.of("the failed task's leftovers could not be removed: " + failed.getMessage()),
              false);
        }
      }
      waits.whileRunning(limits.pauseAfter(tries));
    }
  }

  /** The cleanup after one task. */
  private final class Cleanup {
    private final SentCall flight;
    private final Upid upid;
    private final Consumer<String> removal;
    private @Nullable String removing;

    Cleanup(SentCall flight, Upid upid, @Nullable String removing, Consumer<String> removal) {
      this.flight = flight;
      this.upid = upid;
      this.removing = removing;
      this.removal = removal;
    }

    List<String> cleanUp() {
      return switch (flight.operation()) {
        case Operation.Create create when create.overwrites() ->
            halfOverwritten(create.vmid(), flight.digest());
        case Operation.Create create -> removeIncomplete(create.vmid());
        case Operation.Clone clone -> {
          List<String> remarks = new ArrayList<>(removeIncomplete(clone.vmid()));
          remarks.addAll(staleLock(clone.source(), clone, upid));
          yield remarks;
        }
        default -> staleLock(flight.operation().vmid(), flight.operation(), upid);
      };
    }

    /** Says what is left of the guest. It stays locked if its disks may be half restored. */
    private List<String> halfOverwritten(int vmid, @Nullable String digestBefore) {
      ObservedGuest guest = guests.find(vmid);
      if (guest == null) {
        return List.of("Proxmox has removed guest " + vmid);
      }
      GuestConfig config = guest.config();
      if (guest.isBeingCreated()) {
        return List.of(
            guest.subject()
                + " may be incomplete, so it stays locked; unlock it (pivm guest unlock "
                + vmid
                + "), then restore it again");
      }
      if (config == null) {
        return List.of();
      }
      return List.of(
          Objects.equals(config.digest(), digestBefore)
              ? guest.subject() + " is as it was before"
              : "Proxmox has deleted the disks of guest " + vmid);
    }

    private List<String> removeIncomplete(int vmid) {
      ObservedGuest guest = guests.find(vmid);
      if (guest != null) {
        return isOurs(guest) ? removeGuest(guest) : notOurs(guest);
      }
      List<String> remarks = new ArrayList<>();
      if (removing != null) {
        remarks.add("removed the incomplete guest " + vmid);
      }
      remarks.addAll(removeVolumes(flight, upid));
      return remarks;
    }

    private List<String> notOurs(ObservedGuest guest) {
      return removing == null
          ? List.of()
          : List.of(
              "the incomplete "
                  + guest.subject()
                  + " was changed by someone else before it could be removed, so it was kept");
    }

    /** While a guest is being created, it is on the node that received the call. */
    private boolean isOurs(ObservedGuest guest) {
      GuestConfig config = guest.config();
      if (removing != null && config != null && removing.equals(ConfigFingerprint.of(config))) {
        return true;
      }
      String lock = guest.lock();
      // After a failed restore, Proxmox leaves an unlocked VM without disks.
      boolean empty =
          flight.operation() instanceof Operation.Create create
              && create.restores()
              && config != null
              && Set.of("memory").containsAll(config.values().keySet());
      return (lock == null ? empty : CREATION_LOCKS.contains(lock))
          && guest.type() == flight.operation().type()
          && guest.node().equals(flight.node())
          && tasks.creationTasks(guest.node(), guest.vmid(), upid.startTime()).stream()
              .allMatch(task -> task.text().equals(upid.text()));
    }

    private List<String> removeGuest(ObservedGuest guest) {
      if (tasks.working(guest.node(), guest.vmid())) {
        throw new StillExists("a task is still working on " + guest.subject());
      }
      GuestConfig config = guest.config();
      if (removing == null && config != null) {
        removing = ConfigFingerprint.of(config);
        removal.accept(removing);
      }
      if (guest.lock() != null && guest.type() == GuestType.QEMU) {
        if (!unlocker.destroyLocked(guest.node(), guest.vmid())) {
          return List.of(manualRemovalHint(guest));
        }
        return removeIncomplete(guest.vmid());
      }
      if (guest.lock() != null && !unlocker.unlock(guest.node(), guest.type(), guest.vmid())) {
        return List.of(manualRemovalHint(guest));
      }
      // Don't purge: if a restore was interrupted, backup jobs should still list the guest.
      ApiCall destroy =
          ApiCall.delete(CurrentGuestReader.path(guest.type(), guest.node(), guest.vmid()))
              .with("destroy-unreferenced-disks", false);
      Upid task = Upid.parse(proxmox.call(destroy).asText());
      TaskEnd end = task == null ? null : tasks.follow(task, _ -> {});
      if (end != null && !end.ok()) {
        throw new StillExists(guest.subject() + ": " + end.exitStatus());
      }
      return removeIncomplete(guest.vmid());
    }
  }

  /**
   * Returns the lock that a guest (for a clone, the source guest) has while the task works on it.
   * The values come from pve-guest-common {@code src/PVE/AbstractConfig.pm} and {@code
   * AbstractMigrate.pm}, qemu-server and pve-container. Returns null for none.
   */
  private static @Nullable String lockOf(Operation.Call operation) {
    return switch (operation) {
      case Operation.TakeSnapshot _ -> "snapshot";
      case Operation.DeleteSnapshot _ -> "snapshot-delete";
      case Operation.Rollback _ -> "rollback";
      case Operation.Migrate _ -> "migrate";
      case Operation.Backup _ -> "backup";
      case Operation.MoveDisk _, Operation.Resize _, Operation.Clone _ -> "disk";
      default -> null;
    };
  }

  /**
   * Removes a lock that the interrupted task left. If another task that sets this lock is running,
   * the lock belongs to that task. If such a task ran at the same time as ours, the owner is
   * unclear, and an administrator has to decide.
   */
  private List<String> staleLock(int vmid, Operation.Call operation, Upid own) {
    String lock = lockOf(operation);
    ObservedGuest guest = lock == null ? null : guests.find(vmid);
    if (lock == null || guest == null || !lock.equals(guest.lock())) {
      return List.of();
    }
    Set<String> atWork = tasks.typesAtWork(guest.node(), vmid);
    if (!Collections.disjoint(atWork, operation.facts().tasks())) {
      return List.of();
    }
    if (!atWork.isEmpty()) {
      throw new StillExists("a task is still working on " + guest.subject());
    }
    if (!tasks.isOnlyTask(own, vmid, takers(lock, guest.type()))) {
      return List.of(
          guest.subject()
              + " has the lock \""
              + lock
              + "\", possibly from another task; once no task is working on the guest, clear"
              + " it: "
              + LockRail.unlock(guest));
    }
    String description = "the lock \"" + lock + "\" that the task left on " + guest.subject();
    return List.of(
        unlocker.unlock(guest.node(), guest.type(), vmid)
            ? "removed " + description
            : description
                + " can only be removed by root on "
                + guest.node()
                + ": `"
                + guest.type().command()
                + " unlock "
                + vmid
                + "`");
  }

  /** Returns the types of the tasks that set this lock. */
  private static List<String> takers(String lock, GuestType type) {
    boolean vm = type == GuestType.QEMU;
    return switch (lock) {
      case "snapshot" -> List.of(vm ? "qmsnapshot" : "vzsnapshot");
      case "snapshot-delete" -> List.of(vm ? "qmdelsnapshot" : "vzdelsnapshot");
      case "rollback" -> List.of(vm ? "qmrollback" : "vzrollback");
      case "migrate" -> List.of(vm ? "qmigrate" : "vzmigrate");
      case "disk" ->
          vm ? List.of("qmmove", "resize", "qmclone") : List.of("move_volume", "resize", "vzclone");
      default -> List.of("vzdump");
    };
  }

  private static String manualRemovalHint(ObservedGuest guest) {
    return "the incomplete "
        + guest.subject()
        + " on "
        + guest.node()
        + " has the lock \""
        + guest.lock()
        + "\", which only root on the node can remove: `"
        + guest.removalCommand()
        + "`";
  }

  /**
   * Removes volumes whose VMID doesn't belong to any guest. Proxmox writes a new guest's config
   * before it creates the volumes. So if there is still no config after the volumes have been
   * listed, the volumes are orphaned.
   */
  private List<String> removeVolumes(SentCall flight, Upid upid) {
    int vmid = flight.operation().vmid();
    List<String> remarks = new ArrayList<>();
    for (String storage : storages(flight.operation())) {
      List<String> orphans =
          volumes(upid.node(), storage, vmid).stream()
              .filter(volume -> isCreatedSince(volume, upid.startTime()))
              .map(volume -> volume.text("volid", ""))
              .toList();
      if (!orphans.isEmpty() && noOtherTaskCreates(vmid, upid)) {
        orphans.forEach(volume -> remarks.add(removeVolume(upid.node(), storage, volume)));
      }
    }
    return remarks;
  }

  private boolean noOtherTaskCreates(int vmid, Upid own) {
    return guests.locate(vmid) == null
        && tasks.creationTasks(own.node(), vmid, own.startTime()).stream()
            .allMatch(task -> task.text().equals(own.text()));
  }

  private List<Json.Obj> volumes(String node, String storage, int vmid) {
    try {
      return proxmox
          .call(
              ApiCall.get("/nodes/" + node + "/storage/" + storage + "/content").with("vmid", vmid))
          .objects();
    } catch (ProxmoxException.Forbidden | ProxmoxException.NotFound | ProxmoxException.Refused no) {
      return List.of();
    }
  }

  private static boolean isCreatedSince(Json.Obj volume, Instant start) {
    Long created = volume.integer("ctime");
    boolean disk = Set.of("images", "rootdir").contains(volume.text("content", ""));
    return disk && created != null && !Instant.ofEpochSecond(created).plus(CLOCKS).isBefore(start);
  }

  private String removeVolume(String node, String storage, String volume) {
    Json answer =
        proxmox.call(
            ApiCall.delete("/nodes/" + node + "/storage/" + storage + "/content/" + volume));
    Upid task = Upid.parse(answer.asText());
    TaskEnd end = task == null ? null : tasks.follow(task, _ -> {});
    return end == null || end.ok()
        ? "removed the leftover volume " + volume
        : "the leftover volume " + volume + " could not be removed: " + end.exitStatus();
  }

  private static Set<String> storages(Operation.Call operation) {
    var storages = new TreeSet<String>();
    if (operation instanceof Operation.Clone clone) {
      addIfPresent(storages, clone.storage());
    } else if (operation instanceof Operation.Create create) {
      Setting.values(create.parameters())
          .forEach((key, text) -> addIfPresent(storages, storage(key, text)));
    }
    return storages;
  }

  private static void addIfPresent(Set<String> storages, @Nullable String storage) {
    if (storage != null) {
      storages.add(storage);
    }
  }

  private static @Nullable String storage(String key, String value) {
    if (key.equals("storage")) {
      return value;
    }
    boolean disk =
        key.equals("rootfs") || key.matches("(mp|scsi|virtio|sata|ide|efidisk|tpmstate)\\d+");
    int colon = value.indexOf(':');
    return disk && colon > 0 && value.substring(0, colon).matches("[A-Za-z][\\w.-]*")
        ? value.substring(0, colon)
        : null;
  }
}
