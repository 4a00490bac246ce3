package pivm.engine.rails.rule;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import pivm.engine.kinds.guest.compare.CloudInitDrive;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.Verdict;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * Blocks a new cloud-init drive whose name is taken. The drive of a VM always has the same name,
 * and a rollback leaves the old one behind if the snapshot has none.
 */
public final class CloudInitDriveRail implements RailRule {
  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    List<String> storages = storages(step, before);
    ObservedGuest guest = storages.isEmpty() ? null : before.inventory().guest(step.vmid());
    String name = "vm-" + step.vmid() + "-cloudinit";
    if (guest == null || guest.config() == null) {
      return List.of();
    }
    String node = before.node(step);
    List<String> held = held(guest, before.wasDestroyed(step.vmid()));
    return storages.stream()
        .flatMap(id -> Stream.ofNullable(before.inventory().storage(id)))
        .flatMap(storage ->
            Stream.ofNullable(storage.listedOn(node)).map(where -> storage.volumes().get(where)))
        .flatMap(listed -> listed.keySet().stream())
        .filter(volume -> volume.contains(name) && !held.contains(volume))
        .limit(1)
        .map(left ->
            Verdict.blocked(
                    Rail.PLAN,
                    step.id(),
                    before.subject(step),
                    "can't get a cloud-init drive while its former one, " + left + ", is left over")
                .advising(Advice.command("delete that", "pivm volume delete " + left + "@" + node)))
        .toList();
  }

  /** Returns the storages on which a step makes a cloud-init drive. */
  private static List<String> storages(Step step, ProjectedCluster before) {
    return switch (step.operation()) {
      case Operation.Configure change -> newDrives(change.set());
      case Operation.Create create -> newDrives(create.parameters());
      case Operation.Clone clone when clone.type() == GuestType.QEMU ->
          Stream.ofNullable(before.inventory().guest(clone.source()))
              .flatMap(source -> Stream.ofNullable(source.config()))
              .flatMap(config -> drives(config.values()))
              .map(drive ->
                  Objects.requireNonNullElse(clone.storage(), new VolumeName(drive, "").storage()))
              .toList();
      default -> List.of();
    };
  }

  private static List<String> newDrives(Map<String, Setting> settings) {
    return Setting.values(settings).values().stream()
        .filter(value -> value.matches("[\\w.-]+:cloudinit(,.*)?"))
        .map(value -> new VolumeName(value, "").storage())
        .toList();
  }

  /** Returns the drives that the guest has, or that are destroyed with it. */
  private static List<String> held(ObservedGuest guest, boolean destroyed) {
    GuestConfig config = Objects.requireNonNull(guest.config());
    List<Snapshot> snapshots = destroyed ? guest.snapshots() : null;
    Stream<Map<String, String>> sections = Stream.of(config.values(), config.nextValues());
    return Stream.concat(
            sections, snapshots == null ? Stream.empty() : snapshots.stream().map(Snapshot::config))
        .flatMap(CloudInitDriveRail::drives)
        .toList();
  }

  private static Stream<String> drives(Map<String, String> values) {
    return CloudInitDrive.keys(values).stream()
        .map(key -> GuestDisk.read(GuestType.QEMU, key, values.getOrDefault(key, "")).volume());
  }
}
