package pivm.engine.rails.rule;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.backup.WayBack;
import pivm.proxmox.config.GuestConfig;

/**
 * An entry names a disk by its storage and size. So if it drops the disk and declares it again, as
 * with {@code git revert}, it asks for a new volume, while the data is on an unused one. The
 * history or a snapshot shows which volume the disk had.
 */
public final class FormerVolumes {
  /** Stands for a volume that a restore may have left unused; its journal doesn't name it. */
  public static final String LEFT_BY_RESTORE = "";

  private FormerVolumes() {}

  /** Returns the free keys at which a step adds an empty disk, if the guest has unused volumes. */
  public static List<String> newDisks(Step step, ObservedGuest guest) {
    if (!(step.operation() instanceof Operation.Configure change) || unused(guest).isEmpty()) {
      return List.of();
    }
    List<String> keys = new ArrayList<>();
    Setting.values(change.set())
        .forEach((key, value) -> {
          if (GuestDisk.isDisk(guest.type(), key)
              && guest.value(key) == null
              && GuestDisk.read(guest.type(), key, value).setting()
                  instanceof DiskSetting.Allocate) {
            keys.add(key);
          }
        });
    return List.copyOf(keys);
  }

  static List<DestructiveAction> actions(Step step, ProjectedCluster before) {
    ObservedGuest guest = before.inventory().guest(step.vmid());
    List<DestructiveAction> actions = new ArrayList<>();
    if (guest == null || !(step.operation() instanceof Operation.Configure change)) {
      return actions;
    }
    Map<String, String> detached =
        before.request().background().detached().getOrDefault(guest.vmid(), Map.of());
    for (String key : newDisks(step, guest)) {
      Stream.concat(Stream.ofNullable(detached.get(key)), inSnapshots(guest, key))
          .filter(unused(guest)::contains)
          .filter(volume ->
              GuestDisk.of(GuestConfig.of(guest.type(), Setting.values(change.set()))).stream()
                  .noneMatch(disk -> disk.volume().equals(volume)))
          .findFirst()
          .map(volume -> emptying(key, volume, "is"))
          .or(() ->
              LEFT_BY_RESTORE.equals(detached.get(key))
                  ? unused(guest).stream()
                      .sorted()
                      .reduce((one, other) -> one + " or " + other)
                      .map(volumes -> emptying(key, volumes, "may be"))
                  : Optional.empty())
          .ifPresent(actions::add);
    }
    return actions;
  }

  /** Includes those that become unused when PIVM replaces its snapshot. */
  private static Set<String> unused(ObservedGuest guest) {
    GuestConfig config = guest.config();
    return config == null
        ? Set.of()
        : Stream.concat(
                GuestDisk.withUnused(config).stream()
                    .filter(disk -> GuestDisk.isUnused(disk.key())),
                Objects.requireNonNullElse(guest.snapshots(), List.<Snapshot>of()).stream()
                    .filter(OwnSnapshot::is)
                    .flatMap(one -> WayBack.onlyIn(one, config).stream()))
            .map(GuestDisk::volume)
            .collect(Collectors.toSet());
  }

  private static Stream<String> inSnapshots(ObservedGuest guest, String key) {
    List<Snapshot> snapshots = guest.snapshots();
    return (snapshots == null ? Stream.<Snapshot>empty() : snapshots.stream())
        .flatMap(snapshot -> WayBack.disks(snapshot, guest).stream())
        .filter(disk -> disk.key().equals(key))
        .map(GuestDisk::volume)
        .sorted();
  }

  private static DestructiveAction emptying(String key, String volume, String verb) {
    return new DestructiveAction(
            DestructiveAction.Kind.WORSEN,
            "add an empty %s (its earlier data %s on the unused %s)".formatted(key, verb, volume))
        .about(volume);
  }
}
