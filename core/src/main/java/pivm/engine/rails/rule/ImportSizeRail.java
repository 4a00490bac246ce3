package pivm.engine.rails.rule;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import pivm.engine.model.inventory.ExclusiveDisks;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.Size;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.DiskReach;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.Verdict;
import pivm.proxmox.GuestType;

/** Blocks a disk that is declared smaller than its image or volume: Proxmox can't shrink it. */
public final class ImportSizeRail implements RailRule {
  /** Returns the images that a step imports, by the keys of their disks. */
  public static Map<String, String> images(Step step) {
    Map<String, Setting> settings =
        switch (step.operation()) {
          case Operation.Create create -> create.parameters();
          case Operation.Configure configure -> configure.set();
          default -> Map.of();
        };
    var images = new TreeMap<String, String>();
    settings.forEach((key, setting) -> {
      if (setting instanceof Setting.Value(String text)
          && text.contains("import-from=")
          && GuestDisk.isDisk(GuestType.QEMU, key)
          && GuestDisk.read(GuestType.QEMU, key, text).setting()
              instanceof DiskSetting.Import disk) {
        images.put(key, disk.source());
      }
    });
    return images;
  }

  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    List<Verdict> verdicts = new ArrayList<>();
    images(step)
        .forEach((key, image) -> {
          long size = size(image, step.node(), before);
          if (before
              .plan()
              .hasStep(one ->
                  one.operation() instanceof Operation.Resize resize
                      && resize.vmid() == step.vmid()
                      && resize.disk().equals(key)
                      && resize.bytes() < size)) {
            verdicts.add(tooSmall(step, key, "its image " + image, size, before));
          }
        });
    for (GuestDisk disk : attached(step, before)) {
      Storage.Volume volume = DiskReach.listed(disk.volume(), step.node(), before.inventory());
      Long declared = disk.size();
      if (volume != null && declared != null && declared + Size.MIB <= volume.size()) {
        verdicts.add(
            tooSmall(step, disk.key(), "its volume " + disk.volume(), volume.size(), before));
      }
    }
    return verdicts;
  }

  /**
   * Returns the existing volumes that a step puts into a VM's slots, as its entry declares them.
   */
  private static List<GuestDisk> attached(Step step, ProjectedCluster before) {
    DesiredGuest entry = before.request().entry(step.vmid());
    Map<String, String> volumes = AttachedVolumes.disks(step);
    if (entry == null || entry.type() != GuestType.QEMU || volumes.isEmpty()) {
      return List.of();
    }
    ObservedGuest guest = before.inventory().guest(step.vmid());
    Map<String, String> held = guest == null ? Map.of() : ExclusiveDisks.of(guest);
    return Setting.values(entry.compared().settings()).entrySet().stream()
        .filter(one -> volumes.containsKey(one.getKey()) && !DiskSetting.isFirmware(one.getKey()))
        .map(one -> GuestDisk.read(GuestType.QEMU, one.getKey(), one.getValue()))
        .filter(disk ->
            !disk.isPath()
                && disk.volume().equals(volumes.get(disk.key()))
                && !disk.volume().equals(held.get(disk.key())))
        .toList();
  }

  private static Verdict tooSmall(
      Step step, String key, String source, long size, ProjectedCluster before) {
    return before
        .blocked(
            Rail.EXISTENCE,
            step,
            "declares %s smaller than %s, and Proxmox can't shrink a disk".formatted(key, source))
        .advising("declare at least " + Math.ceilDiv(size, Size.GIB) + " GiB");
  }

  /** Returns 0 if the image isn't there yet. */
  private static long size(String image, String node, ProjectedCluster before) {
    Storage storage = before.inventory().storage(image.split(":", 2)[0]);
    Storage.Volume volume = storage == null ? null : storage.volume(image, node);
    return volume == null ? 0 : volume.size();
  }
}
