package pivm.engine.procedures.volume;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.VolumeUses;
import pivm.engine.model.inventory.VolumeUses.Use;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.procedures.volume.VolumeSurvey.Found;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.Upid;

/**
 * Decides whether anything may still use a volume. Proxmox itself only protects protected backups
 * and the bases of linked clones (pve-storage, src/PVE/Storage.pm {@code vdisk_free}).
 */
record VolumeCheck(VolumeSurvey survey, Found found) {
  /** These tasks may read any backup, disk or image, and don't say which. */
  private static final Set<String> READERS =
      Set.of("qmrestore", "vzrestore", "qmcreate", "vzcreate", "imgcopy");

  /** These storages can't be reached from two nodes, whatever their definition says. */
  private static final Set<String> LOCAL = Set.of("zfspool", "lvmthin");

  private static final Set<String> IMAGES = Set.of("iso", "vztmpl", "import");

  private Inventory seen() {
    return survey.inventory();
  }

  private int owner() {
    return found.name().owner();
  }

  boolean isDisk() {
    return Set.of("images", "rootdir").contains(found.volume().content());
  }

  boolean isImage() {
    return IMAGES.contains(found.volume().content());
  }

  /**
   * Returns why the volume must stay; null if nothing uses it but its unused key and {@link
   * #ownSnapshots}.
   */
  @Nullable String problem() {
    if (found.name().isBackup()) {
      return found.volume().unfinished() ? "it is still being written" : busy();
    }
    if (!isImage() && FileRole.ownName(found.name().id()) == null && (!isDisk() || owner() == 0)) {
      return "PIVM can't tell what uses such a volume";
    }
    List<String> unread = uses().unreadBut("");
    if (!unread.isEmpty()) {
      return "PIVM can't tell whether it is used by " + SpelledNumbers.list(unread);
    }
    String used = used();
    String kept = used == null && isDisk() ? keptDisk() : used;
    kept = kept == null ? survey.backupNeeding(found.name()) : kept;
    return kept != null ? kept : busy();
  }

  private VolumeUses uses() {
    return Objects.requireNonNull(seen().uses());
  }

  /** Returns the references to the volume, except those that mean another node's own volume. */
  private List<Use> references() {
    boolean local = !found.storage().shared() && LOCAL.contains(found.storage().type());
    return uses().uses().stream()
        .filter(use ->
            Aliases.mayBeSame(use, found, survey)
                && (!local || use.node().equals(found.node()) || isStranded(use)))
        .toList();
  }

  /**
   * True if a guest's node lacks the volume. HA recovers a guest without its local disks
   * (pve-ha-manager, src/PVE/HA/Env/PVE2.pm {@code steal_service}).
   */
  private boolean isStranded(Use use) {
    return use.volume().equals(found.volume().id())
        && !found.storage().shared()
        && survey.listed(found.storage().id(), use.node(), use.volume(), false) == null;
  }

  private boolean isOwn(Use use) {
    return use.vmid() == owner()
        && use.volume().equals(found.volume().id())
        && (found.storage().shared() || use.node().equals(found.node()));
  }

  /** Returns the key under which its guest lists it as unused; null if there is none. */
  @Nullable Use unusedKey() {
    return !isDisk()
        ? null
        : references().stream()
            .filter(use -> isOwn(use) && use.section().isEmpty() && GuestDisk.isUnused(use.key()))
            .findFirst()
            .orElse(null);
  }

  /** Returns the snapshots that hold an unused disk of their own guest, and have to go first. */
  List<String> ownSnapshots() {
    return unusedKey() == null
        ? List.of()
        : references().stream()
            .filter(use -> isOwn(use) && !use.section().isEmpty())
            .map(Use::section)
            .distinct()
            .toList();
  }

  private @Nullable String used() {
    Use key = unusedKey();
    List<String> own = ownSnapshots();
    List<Use> others =
        references().stream()
            .filter(use -> !use.equals(key) && !(isOwn(use) && own.contains(use.section())))
            .toList();
    if (others.isEmpty()) {
      return null;
    }
    Use first = others.getFirst();
    if (isStranded(first)) {
      return "it is "
          + first.place()
          + ", whose node "
          + first.node()
          + " has no copy of it, or can't list it";
    }
    boolean certain =
        first.volume().equals(found.volume().id())
            && (found.storage().shared() || first.node().equals(found.node()));
    return certain
        ? "it is "
            + first.place()
            + (first.section().isEmpty() ? "; detach it first" : "; delete that snapshot first")
        : "it may be the same data as "
            + first.volume()
            + " on "
            + first.node()
            + ", which is "
            + first.place();
  }

  private @Nullable String keptDisk() {
    String file = found.name().file();
    boolean base =
        uses().uses().stream().anyMatch(use -> use.volume().matches(".*[:/]\\Q" + file + "\\E/.*"))
            || survey.all(_ -> true).stream()
                .anyMatch(one -> one.volume().id().matches(".*[:/]\\Q" + file + "\\E/.*"));
    if (base) {
      return "it is the base of a linked clone";
    }
    ObservedGuest guest = seen().guest(owner());
    if (guest == null && found.name().isOfAnotherTool()) {
      return "another tool, such as Kubernetes, made it and may still need it; delete it there, or run this on %s: pvesm free %s"
          .formatted(found.node(), found.volume().id());
    }
    if (guest == null) {
      return found.storage().shared() && !survey.wasDestroyedHere(owner(), found.volume().created())
          ? "this cluster has no record of a guest "
              + owner()
              + " that could have left it, so the disk may belong to another cluster that uses "
              + found.storage().id()
              + "; if you know that it doesn't, run this on a node: pvesm free "
              + found.volume().id()
          : null;
    }
    if (guest.lock() != null) {
      return guest.subject() + " is locked (" + guest.lock() + ")";
    }
    if (found.storage().shared() || guest.node().equals(found.node())) {
      return null;
    }
    if (!seen().cluster().replication().isKnown()) {
      return "it may be a replica of "
          + guest.subject()
          + ", and the replication jobs can't be read";
    }
    return seen().cluster().replicationTo(owner(), found.node()) != null
        ? "it is a replica of " + guest.subject() + ", and belongs to its replication job"
        : null;
  }

  private @Nullable String busy() {
    return survey.busy(this::mayUse);
  }

  private boolean mayUse(Upid task) {
    String type = task.type();
    if (READERS.contains(type)) {
      return true;
    }
    if (isImage()) {
      return type.equals("download") || type.equals("ociregistrypull");
    }
    return (isDisk() || type.equals("vzdump")) && worksOn(task, owner());
  }

  /**
   * A backup job's task has no VMID, and a disk's reassignment has two. Consoles are tasks too, but
   * they don't touch volumes.
   */
  static boolean worksOn(Upid task, int vmid) {
    return (task.type().equals("vzdump") && task.id().isEmpty())
        || (task.id().matches("(.*>)?" + vmid + "(-[a-z].*)?")
            && !task.type().matches(".*(proxy|shell)"));
  }
}
