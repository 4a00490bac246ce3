package pivm.engine.rails.consequence;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.ReplicationJob;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.outage.StartNeeds;
import pivm.proxmox.config.GuestConfig;

/** Compares the nodes that a guest is replicated to. */
final class ReplicaChanges {
  private ReplicaChanges() {}

  /** Jobs are matched by id, because a migration changes their targets. */
  static void compare(GuestComparison guest) {
    if (Objects.equals(
        guest.before().inventory().cluster().replication(),
        guest.after().inventory().cluster().replication())) {
      return;
    }
    List<String> failing = oldReplicas(guest);
    if (guest.was() == null) {
      return;
    }
    Map<String, String> before = targets(guest.before(), guest.will().vmid());
    Map<String, String> after = targets(guest.after(), guest.will().vmid());
    before.forEach((id, target) -> {
      if (!after.containsKey(id)) {
        guest.worse(
            Consequence.Topic.REPLICATION,
            "no longer replicated to " + target,
            Consequence.Approval.of("stop replicating {} to " + target).about("stopped", target));
      }
    });
    after.forEach((id, target) -> {
      if (!before.containsKey(id) && !failing.contains(target)) {
        guest.note(
            Consequence.Topic.REPLICATION,
            Consequence.Direction.BETTER,
            "replicated to " + target + " once the job has run");
      }
    });
    turned(guest);
  }

  /** Returns the nodes that get a job of a guest, and have neither the guest nor such a job yet. */
  static List<String> newTargets(int vmid, Inventory before, Inventory after) {
    ObservedGuest was = before.guest(vmid);
    return after.cluster().replicationOf(vmid).stream()
        .map(ReplicationJob::target)
        .filter(target ->
            before.cluster().replicationOf(vmid).stream()
                .noneMatch(job -> job.target().equals(target)))
        .filter(target -> was == null || !was.node().equals(target))
        .toList();
  }

  /**
   * A job never overwrites a volume with which it has no snapshot in common (pve-guest-common,
   * src/PVE/Replication.pm). It deletes the replicas of volumes that the guest doesn't have.
   *
   * @return the targets of the new jobs that may fail for this reason
   */
  private static List<String> oldReplicas(GuestComparison guest) {
    Inventory before = guest.before().inventory();
    List<String> failing = new ArrayList<>();
    for (String target : newTargets(guest.will().vmid(), before, guest.after().inventory())) {
      List<String> old =
          before.storages().values().stream()
              .filter(storage -> !storage.shared())
              .flatMap(storage -> Stream.ofNullable(storage.volumes().get(target)))
              .flatMap(listed -> listed.values().stream())
              .filter(
                  volume -> volume.isDiskOf(guest.will().vmid()) && isOnItsStorage(volume, guest))
              .map(Storage.Volume::id)
              .toList();
      if (!old.stream().allMatch(id -> hasVolume(guest, id))) {
        failing.add(target);
        guest.worse(
            Consequence.Topic.REPLICATION,
            oldReplica(target, "which the job may delete, or which may make it fail", old),
            Consequence.Approval.of("let the replication of {} delete an old replica on " + target)
                .about("old-replica", target, old));
      } else if (!old.isEmpty()) {
        failing.add(target);
        guest.note(
            Consequence.Topic.REPLICATION,
            Consequence.Direction.WORSE,
            oldReplica(target, "so its replication fails unless they still share a snapshot", old));
      }
    }
    return failing;
  }

  private static String oldReplica(String target, String effect, List<String> volumes) {
    return "%s has an old replica, %s; if it does fail and you don't need the replica, run there: %s"
        .formatted(
            target,
            effect,
            volumes.stream().map(id -> "pvesm free " + id).collect(Collectors.joining("; ")));
  }

  private static boolean isOnItsStorage(Storage.Volume volume, GuestComparison guest) {
    GuestConfig config = guest.will().config();
    return config != null
        && StartNeeds.of(config).items().stream()
            .anyMatch(item ->
                item.sort() == StartNeeds.Kind.DISK
                    && volume.id().startsWith(item.storage() + ":"));
  }

  /** The names of a new guest's volumes aren't known yet. */
  private static boolean hasVolume(GuestComparison guest, String volume) {
    GuestConfig config = guest.will().config();
    return guest.was() != null
        && config != null
        && GuestDisk.withUnused(config).stream().anyMatch(disk -> volume.equals(disk.volume()));
  }

  /** Proxmox turns a job around when its guest moves to the job's target. */
  private static void turned(GuestComparison guest) {
    int vmid = guest.will().vmid();
    for (ReplicationJob was : guest.before().inventory().cluster().replicationOf(vmid)) {
      for (ReplicationJob will : guest.after().inventory().cluster().replicationOf(vmid)) {
        if (will.id().equals(was.id())
            && was.target().equals(guest.will().node())
            && !will.target().equals(was.target())) {
          guest.note(
              Consequence.Topic.REPLICATION,
              Consequence.Direction.CHANGED,
              "its replication job "
                  + will.id()
                  + " turns around, and now copies to "
                  + will.target());
        }
      }
    }
  }

  /** A job fails as a whole if its target lacks the storage of one disk. */
  static void storages(GuestComparison guest) {
    ObservedGuest was = guest.was();
    if (was == null || (guest.sameHosting() && !HostingChanges.needsDiffer(was, guest.will()))) {
      return;
    }
    for (String target : targets(guest.after(), was.vmid()).values()) {
      String missing = missingOn(target, guest.after(), guest.will());
      if (missing != null && missingOn(target, guest.before(), was) == null) {
        guest.worse(
            Consequence.Topic.REPLICATION,
            "its replication fails: " + target + " has no storage " + missing,
            Consequence.Approval.of("break the replication of {} to " + target)
                .about("no-storage", target));
      }
    }
  }

  private static @Nullable String missingOn(
      String target, ClusterState state, ObservedGuest guest) {
    GuestConfig config = guest.config();
    return config == null
        ? null
        : StartNeeds.of(config).items().stream()
            .filter(item -> item.sort() == StartNeeds.Kind.DISK)
            .flatMap(item -> Stream.ofNullable(state.inventory().storage(item.storage())))
            .filter(storage -> !storage.shared() && !storage.onNode(target))
            .map(Storage::id)
            .findFirst()
            .orElse(null);
  }

  private static Map<String, String> targets(ClusterState state, int vmid) {
    var targets = new TreeMap<String, String>();
    state.inventory().cluster().replicationOf(vmid).stream()
        .filter(ReplicationJob::enabled)
        .forEach(job -> targets.put(job.id(), job.target()));
    return targets;
  }
}
