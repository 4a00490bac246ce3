package pivm.engine.rails.rule;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ExclusiveDisks;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodePath;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.inventory.VolumeUses;
import pivm.engine.model.inventory.VolumeUses.Use;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.DiskReach;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.text.SpelledNumbers;

/**
 * Checks a step that attaches an existing volume or a disk of the node. Proxmox lets two guests
 * write to one disk. That needs approval, and is refused if the other guest runs, unless its entry
 * declares the disk too, as for a cluster file system.
 */
public final class AttachedVolumes {
  private AttachedVolumes() {}

  /** True if the step gives a guest such a disk, so that its other users must be known. */
  public static boolean concern(Step step, Inventory inventory) {
    return disks(step).values().stream()
        .anyMatch(volume -> !has(inventory.guest(step.vmid()), volume));
  }

  /** Returns null if the step may run, perhaps after an approval. */
  static @Nullable Verdict obstacle(Step step, ProjectedCluster before) {
    if (before.inventory().uses() == null) {
      return null;
    }
    List<Step> own = before.plan().stepsOf(step.vmid()).toList();
    if (own.stream().noneMatch(one -> one.operation().destroysGuest())) {
      var wanted = new TreeMap<>(disks(step));
      if (step.operation() instanceof Operation.Clone) {
        // Otherwise, the clone would be left with its source's settings.
        own.forEach(one -> wanted.putAll(disks(one)));
      }
      return obstacle(step, wanted, Rail.DECISION, before);
    }
    // A guest must not be shut down and destroyed for a successor that can't have its disks.
    List<Step> rest = own.stream().dropWhile(one -> !one.id().equals(step.id())).toList();
    var later = new TreeMap<String, String>();
    rest.forEach(one -> later.putAll(disks(one)));
    return rest.stream().anyMatch(one -> one.operation().destroysGuest())
        ? obstacle(step, later, Rail.DESTRUCTIVE, before)
        : null;
  }

  private static @Nullable Verdict obstacle(
      Step step, Map<String, String> disks, Rail rail, ProjectedCluster before) {
    for (var disk : disks.entrySet()) {
      String volume = disk.getValue();
      if (has(before.inventory().guest(step.vmid()), volume)) {
        continue;
      }
      if (isMissing(volume, step, before)) {
        return before
            .blocked(
                rail,
                step,
                "can't get %s as %s: %s has no such volume"
                    .formatted(volume, disk.getKey(), before.node(step)))
            .advising(
                "correct %s in this guest's entry; if the volume is on another node, move the guest there first"
                    .formatted(disk.getKey()));
      }
      String taken = new PassedDisk(volume, step, before).obstacle();
      if (taken != null) {
        return before
            .blocked(
                rail,
                step,
                "can't get %s as %s: %s, and two writers would corrupt it"
                    .formatted(volume, disk.getKey(), taken))
            .advising(
                "correct %s in this guest's entry; lsblk on %s shows the disks"
                    .formatted(disk.getKey(), before.node(step)));
      }
      for (Use use : users(volume, step, before)) {
        ObservedGuest other = before.inventory().guest(use.vmid());
        if (other != null
            && (other.running() || startsWith(other, volume, before))
            && !declares(before.request().entry(use.vmid()), volume)) {
          return before
              .blocked(
                  rail,
                  step,
                  "can't get %s as %s: that is %s, which is %s, and both would write to it"
                      .formatted(
                          volume,
                          disk.getKey(),
                          use.place(),
                          other.running() ? "running" : "about to start"))
              .advising(
                  "detach it there first, or take %s out of this guest's entry; to share the disk, declare it in both entries"
                      .formatted(disk.getKey()));
        }
      }
    }
    return null;
  }

  /** True if another guest's volume is known not to be on the step's node. */
  private static boolean isMissing(String volume, Step step, ProjectedCluster before) {
    int owner = new VolumeName(volume, "").diskOwner();
    return owner != step.vmid()
        && before.plan().stepsOf(owner).noneMatch(one -> mayProvide(one, volume, step, before))
        && DiskReach.isMissing(volume, before.node(step), before.inventory());
  }

  /** True if a step of a volume's owner may create the volume where it is needed, or bring it. */
  private static boolean mayProvide(Step own, String volume, Step user, ProjectedCluster before) {
    String node = own.operation() instanceof Operation.Migrate move ? move.target() : own.node();
    return (node.equals(before.node(user))
            || ExclusiveDisks.isOnAllNodes(volume, before.inventory()))
        && switch (own.operation()) {
          case Operation.Migrate _, Operation.MoveDisk _ -> true;
          case Operation.Configure change ->
              change.set().keySet().stream().anyMatch(key -> GuestDisk.isDisk(change.type(), key));
          default -> own.operation().makesGuest();
        };
  }

  static List<DestructiveAction> actions(Step step, ProjectedCluster before) {
    List<DestructiveAction> actions = new ArrayList<>();
    VolumeUses uses = before.inventory().uses();
    if (uses == null) {
      return actions;
    }
    for (String volume : gained(step, before).values()) {
      List<String> places =
          users(volume, step, before).stream().map(Use::place).distinct().sorted().toList();
      if (!places.isEmpty()) {
        actions.add(attaching(volume, "is also " + SpelledNumbers.list(places)).about(places));
      } else if (new PassedDisk(volume, step, before).use() == NodePath.Use.VOLUMES) {
        actions.add(attaching(volume, "has volumes that are active on " + before.node(step)));
      } else if (!uses.unreadBut(before.subject(step)).isEmpty()
          && new VolumeName(volume, "").isForeignTo(step.vmid())) {
        actions.add(attaching(volume, "may be used by a guest that PIVM can't read"));
      }
    }
    return actions;
  }

  /** True if the plan starts a guest with a volume, perhaps before another guest gets that. */
  private static boolean startsWith(ObservedGuest guest, String volume, ProjectedCluster before) {
    return has(before.outcome().guest(guest.vmid()), volume)
        && before.plan().stepsOf(guest.vmid()).anyMatch(one -> one.starts(guest));
  }

  private static DestructiveAction attaching(String volume, String use) {
    return new DestructiveAction(
            DestructiveAction.Kind.WORSEN,
            "attach " + volume + " (it " + use + ", and two writers can corrupt it)")
        .about(volume);
  }

  private static Map<String, String> gained(Step step, ProjectedCluster before) {
    var disks = new TreeMap<>(disks(step));
    disks
        .values()
        .removeIf(volume ->
            has(before.inventory().guest(step.vmid()), volume) && !isReplaced(step, before));
    return disks;
  }

  private static boolean isReplaced(Step step, ProjectedCluster before) {
    return before.plan().destroysGuest(step.vmid());
  }

  /** Returns the other guests that have the volume now, or get it in this plan. */
  private static List<Use> users(String volume, Step step, ProjectedCluster before) {
    VolumeUses uses = before.inventory().uses();
    if (uses == null) {
      return List.of();
    }
    List<Use> users = new ArrayList<>(uses.byOthers(step.vmid(), Use::isAttached));
    for (Step other : before.plan().steps()) {
      if (other.vmid() != step.vmid()) {
        disks(other)
            .forEach((key, one) ->
                users.add(
                    new Use(other.vmid(), before.subject(other), other.node(), key, "", one)));
      }
    }
    users.removeIf(use -> !use.isSame(volume, before.node(step), before.inventory()));
    return List.copyOf(users);
  }

  /** Returns the existing disks that a step sends to Proxmox, by key. */
  static Map<String, String> disks(Step step) {
    return switch (step.operation()) {
      case Operation.Create create ->
          ExclusiveDisks.in(create.type(), Setting.values(create.parameters()));
      case Operation.Configure change ->
          ExclusiveDisks.in(change.type(), Setting.values(change.set()));
      default -> Map.of();
    };
  }

  private static boolean has(@Nullable ObservedGuest guest, String volume) {
    return guest != null && ExclusiveDisks.of(guest).containsValue(volume);
  }

  private static boolean declares(@Nullable DesiredGuest entry, String volume) {
    return entry != null
        && ExclusiveDisks.in(entry.type(), Setting.values(entry.compared().settings()))
            .containsValue(volume);
  }
}
