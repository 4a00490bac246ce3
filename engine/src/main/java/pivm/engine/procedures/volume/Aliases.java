package pivm.engine.procedures.volume;

import java.util.List;
import java.util.Objects;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.VolumeUses;
import pivm.engine.procedures.volume.VolumeSurvey.Found;

/** Tells whether a volume of the same name on another storage may be the same data. */
final class Aliases {
  private static final String FILES = "files";

  /** Only storages of one family can lead to the same volume. */
  static String family(Storage storage) {
    return switch (storage.type()) {
      case "dir", "nfs", "cifs", "cephfs", "btrfs", "glusterfs" -> FILES;
      case "lvm", "lvmthin" -> "lvm";
      default -> storage.type();
    };
  }

  /** False if a guest's volume is known to be different data. */
  static boolean mayBeSame(VolumeUses.Use use, Found found, VolumeSurvey survey) {
    if (!use.names(found.volume().id())) {
      return false;
    }
    Storage other = survey.inventory().storage(use.volume().replaceFirst(":.*", ""));
    Storage own = found.storage();
    if (other == null || other.id().equals(own.id())) {
      return true;
    }
    if (!family(other).equals(family(own))) {
      return false;
    }
    if (!family(own).equals(FILES)) {
      return List.of("pool", "vgname").stream().noneMatch(field -> differ(own, other, field));
    }
    // Links and mounts can give one file two paths, but not two times or sizes.
    List<Found> twins =
        survey.all(storage -> storage.id().equals(other.id())).stream()
            .filter(one ->
                one.volume().id().equals(use.volume())
                    && (other.shared() || one.node().equals(use.node())))
            .toList();
    return !differ(own, other, "path")
        || twins.isEmpty()
        || twins.stream().anyMatch(twin -> isAlike(twin.volume(), found.volume()));
  }

  /**
   * The time of a file that is in use changes between two listings, so only a clear gap proves a
   * difference.
   */
  private static boolean isAlike(Storage.Volume used, Storage.Volume other) {
    return used.size() == other.size()
        && (used.created() == 0
            || other.created() == 0
            || Math.abs(used.created() - other.created()) < 30);
  }

  private static boolean differ(Storage one, Storage other, String field) {
    String first = one.fields().get(field);
    String second = other.fields().get(field);
    return first != null && second != null && !Objects.equals(first, second);
  }

  private Aliases() {}
}
