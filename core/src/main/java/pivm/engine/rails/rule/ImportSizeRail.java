package pivm.engine.rails.rule;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.Size;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.Verdict;
import pivm.proxmox.GuestType;

/** Blocks a disk that is declared smaller than its image, because Proxmox can't shrink it. */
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
          if (before.plan().steps().stream()
              .anyMatch(one ->
                  one.operation() instanceof Operation.Resize resize
                      && resize.vmid() == step.vmid()
                      && resize.disk().equals(key)
                      && resize.bytes() < size)) {
            verdicts.add(
                Verdict.blocked(
                        Rail.EXISTENCE,
                        step.id(),
                        before.subject(step),
                        "declares %s smaller than its image %s, and Proxmox can't shrink a disk"
                            .formatted(key, image))
                    .advising("declare at least " + Math.ceilDiv(size, Size.GIB) + " GiB"));
          }
        });
    return verdicts;
  }

  /** Returns 0 if the image isn't there yet. */
  private static long size(String image, String node, ProjectedCluster before) {
    Storage storage = before.inventory().storage(image.split(":", 2)[0]);
    Storage.Volume volume = storage == null ? null : storage.volume(image, node);
    return volume == null ? 0 : volume.size();
  }
}
