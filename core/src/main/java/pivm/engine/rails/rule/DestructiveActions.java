package pivm.engine.rails.rule;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.SecretVariables;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.DestructiveAction.Kind;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.PendingChange;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.ProjectedGuest;
import pivm.engine.rails.Question;
import pivm.engine.rails.SnapshotTree;
import pivm.engine.rails.backup.WayBack;
import pivm.engine.rails.backup.WithoutBackup;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** Finds the destructive actions in a step. */
public final class DestructiveActions {

  /** The time that HA gives a VM to shut down when its service is stopped. */
  private static final int HA_SECONDS = 60;

  /** Returns the most serious loss, which determines how strictly the answer is checked. */
  public static Question.Loss loss(List<DestructiveAction> actions) {
    return actions.stream().anyMatch(one -> one.kind().losesData())
        ? Question.Loss.DATA
        : onlyRestart(actions) ? Question.Loss.RESTART : Question.Loss.SERVICE;
  }

  /** The pause for the safety snapshot is part of a change that restarts the VM anyway. */
  private static boolean onlyRestart(List<DestructiveAction> actions) {
    boolean restarts = actions.stream().anyMatch(one -> one.kind() == Kind.RESTART);
    return actions.stream()
        .map(DestructiveAction::kind)
        .allMatch(kind ->
            kind == Kind.RESTART
                || kind == Kind.RESTART_PARTNER
                || (restarts && kind == Kind.PAUSE));
  }

  /** Returns the destructive actions of a step; empty if there are none. */
  public static List<DestructiveAction> of(Step step, ProjectedCluster before) {
    List<DestructiveAction> own =
        Stream.of(
                ofItself(step, before),
                WithoutBackup.actions(step, before.request()),
                MovedPartners.actions(step, before),
                AttachedVolumes.actions(step, before),
                FormerVolumes.actions(step, before),
                RiskyReverts.actions(step, before),
                RepeatedFirstBoot.actions(step, before),
                SharedVolumes.actions(step, before))
            .flatMap(List::stream)
            .toList();
    List<DestructiveAction> pending =
        PendingRemovals.of(step, before).stream().map(DestructiveActions::pending).toList();
    return pending.isEmpty() ? own : Stream.concat(own.stream(), pending.stream()).toList();
  }

  /** A permission in a manifest never covers pending changes that someone made manually. */
  static DestructiveAction pending(PendingChange change) {
    boolean deletes = change.losing() == PendingChange.Removal.DESTROYS;
    return new DestructiveAction(deletes ? Kind.DELETE_VOLUME : Kind.DETACH, change.loss())
        .about(change.lost(), String.valueOf(change.losing()));
  }

  private static List<DestructiveAction> ofItself(Step step, ProjectedCluster before) {
    ProjectedGuest guest = before.guest(step.vmid());
    boolean running = guest == null || guest.running();
    return switch (step.operation()) {
      case Operation.Destroy _ ->
          List.of(
              new DestructiveAction(
                      Kind.DESTROY,
                      before.isRestored(step)
                          ? "replace its disks with a backup"
                          : "destroy with its disks",
                      true)
                  .about(before.isRestored(step)));
      case Operation.Create create when create.overwrites() ->
          List.of(new DestructiveAction(Kind.DESTROY, "restore from a backup", true));
      case Operation.Call call when call.stopsGuest() && !running -> List.of();
      case Operation.Shutdown _ ->
          before.startsAgain(step)
              ? obvious(
                  Kind.RESTART,
                  before.isRestored(step)
                          || before.later(step).anyMatch(one -> one.operation().destroysGuest())
                      ? "shut down"
                      : "restart",
                  forced(step.operation(), before))
              : obvious(Kind.SHUTDOWN, "shut down", forced(step.operation(), before));
      case Operation.Reboot _ ->
          running ? obvious(Kind.RESTART, "restart", forced(step.operation(), before)) : List.of();
      case Operation.Rollback rollback -> List.of(rollingBack(rollback, before));
      case Operation.DeleteSnapshot delete -> SnapshotActions.deleting(step, delete, before);
      case Operation.RemoveBackup remove -> SnapshotActions.deleting(remove, before);
      case Operation.TakeSnapshot take -> SnapshotActions.taking(take, before);
      case Operation.SetHa ha when running && ha.stops() ->
          one(Kind.SHUTDOWN, "shut down, by HA" + forced(ha, before));

      case Operation.Configure configure -> configure(configure, before);
      case Work work -> work.description().destroys();
      case Operation.Call call -> call.facts().destroys();
    };
  }

  /**
   * Describes what happens to a guest that doesn't shut down in time; empty if it keeps running. HA
   * powers a VM off (pve-ha-manager, src/PVE/HA/Resources/PVEVM.pm {@code shutdown}), and a
   * container's reboot kills it (pve-container, src/PVE/LXC.pm {@code vm_reboot}).
   */
  static String forced(Operation operation, ProjectedCluster before) {
    var guest = before.inventory().guest(operation.vmid());
    boolean byHa =
        guest != null
            && guest.type() == GuestType.QEMU
            && before.inventory().cluster().isRunByHa(guest);
    return switch (operation) {
      case Operation.Shutdown shutdown when byHa ->
          " (HA powers it off after " + shutdown.timeoutSeconds() + " s)";
      case Operation.SetHa ha when ha.type() == GuestType.QEMU ->
          " (which powers it off after " + HA_SECONDS + " s)";
      case Operation.Reboot reboot when reboot.type() == GuestType.LXC ->
          " (killed if it has not ended after " + reboot.timeoutSeconds() + " s)";
      default -> "";
    };
  }

  /**
   * Includes the snapshot's timestamp, so that a different snapshot with the same name needs a new
   * approval.
   */
  private static DestructiveAction rollingBack(
      Operation.Rollback rollback, ProjectedCluster before) {
    var guest = before.inventory().guest(rollback.vmid());
    Snapshot snapshot = SnapshotTree.of(guest, rollback.name());
    Instant taken = snapshot == null ? null : snapshot.taken();
    return new DestructiveAction(
            Kind.ROLLBACK,
            "roll back to the snapshot "
                + rollback.name()
                + (taken == null ? "" : " from " + WayBack.time(taken)),
            true)
        .about(String.valueOf(taken));
  }

  /**
   * Returns an action that is already apparent from the guest's line in a plan.
   *
   * @param condition an addition that the line doesn't show; may be empty
   */
  private static List<DestructiveAction> obvious(Kind kind, String words, String condition) {
    return List.of(
        new DestructiveAction(kind, words + condition, condition.isEmpty())
            .about(condition.isEmpty()));
  }

  private static List<DestructiveAction> one(Kind kind, String words) {
    return List.of(new DestructiveAction(kind, words));
  }

  private static List<DestructiveAction> configure(
      Operation.Configure configure, ProjectedCluster before) {
    GuestConfig config = config(configure.vmid(), before);
    List<DestructiveAction> actions = new ArrayList<>();
    SecretVariables.in(configure.set())
        .forEach((name, reference) -> {
          // An encrypted secret names its guest and variable.
          if (!reference.isEncrypted()) {
            actions.add(
                new DestructiveAction(
                        Kind.REVEAL_SECRET, "hand over the secret " + reference + " as " + name)
                    .about(name));
          }
        });
    for (String key : configure.delete()) {
      if (GuestDisk.isUnused(key)) {
        actions.add(
            new DestructiveAction(Kind.DELETE_VOLUME, "delete the volume " + key).about(key));
      } else if (holdsDisk(configure.type(), key, config)) {
        actions.add(new DestructiveAction(Kind.DETACH, "detach " + key).about(key));
      }
    }
    configure
        .set()
        .forEach((key, setting) -> {
          if (setting instanceof Setting.Value(String text)
              && holdsDisk(configure.type(), key, config)
              && otherVolume(config, key, text)) {
            boolean folder =
                config != null
                    && values(config, key)
                        .allMatch(one -> one.setting() instanceof DiskSetting.BindMount);
            String words = folder ? "replace the folder of " : "replace the volume of ";
            actions.add(new DestructiveAction(Kind.DETACH, words + key).about(key));
          }
        });
    return actions;
  }

  /**
   * Returns the configuration of an existing guest, or of one that the plan creates; null if
   * unknown.
   */
  private static @Nullable GuestConfig config(int vmid, ProjectedCluster before) {
    ObservedGuest guest = before.inventory().guest(vmid);
    if (guest != null) {
      return guest.config();
    }
    for (Step step : before.plan().steps()) {
      if (step.operation() instanceof Operation.Clone clone && clone.vmid() == vmid) {
        return config(clone.source(), before);
      }
      if (step.operation() instanceof Operation.Create create && create.vmid() == vmid) {
        return new GuestConfig(
            create.type(), Setting.values(create.parameters()), new TreeMap<>(), null);
      }
    }
    return null;
  }

  /**
   * True if the config key refers to a disk, or might refer to one because the config was not read.
   */
  private static boolean holdsDisk(GuestType type, String key, @Nullable GuestConfig config) {
    if (!GuestDisk.isDisk(type, key)) {
      return false;
    }
    return config == null
        || values(config, key).anyMatch(one -> !(one.setting() instanceof DiskSetting.CdRom));
  }

  private static boolean otherVolume(@Nullable GuestConfig config, String key, String text) {
    return config == null
        || values(config, key)
            .filter(one -> !(one.setting() instanceof DiskSetting.CdRom))
            .anyMatch(
                one -> !one.volume().equals(GuestDisk.read(config.type(), key, text).volume()));
  }

  /**
   * Returns both the current and the pending value, because the guest may be stopped before the
   * step runs, which applies the pending value.
   */
  private static Stream<GuestDisk> values(GuestConfig config, String key) {
    List<String> values = new ArrayList<>();
    String now = config.value(key);
    String next = config.next(key);
    if (now != null) {
      values.add(now);
    }
    if (next != null && !next.equals(now)) {
      values.add(next);
    }
    return values.stream().map(value -> GuestDisk.read(config.type(), key, value));
  }

  private DestructiveActions() {}
}
