package pivm.engine.procedures.volume;

import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Leftover;
import pivm.engine.model.inventory.Leftover.Kind;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.inventory.VolumeUses;
import pivm.engine.observe.UnlistedSnapshots;
import pivm.engine.procedures.volume.VolumeSurvey.Found;
import pivm.engine.report.NameList;
import pivm.proxmox.command.NodeShell;

/**
 * Finds the disks and images that nothing uses. {@link VolumeCheck} decides that, as for {@code
 * volume delete}. But there a person has chosen the volume, so this has further doubts.
 */
final class LeftoverVolumes {
  private final VolumeSurvey survey;
  private final NodeShell shell;
  private final Inventory seen;
  private final VolumeUses uses;
  private final Predicate<VolumeName> declared;
  private final Instant before;
  private final List<Found> all;
  private final Map<String, List<Found>> byFile;

  /** Spares most volumes the comparison with every use. */
  private final Set<VolumeName> needed = new HashSet<>();

  LeftoverVolumes(
      VolumeSurvey survey, NodeShell shell, Predicate<VolumeName> declared, Instant before) {
    this.survey = survey;
    this.shell = shell;
    this.declared = declared;
    this.before = before;
    seen = survey.inventory();
    uses = Objects.requireNonNull(seen.uses());
    all = survey.all(_ -> true).stream().filter(one -> !one.name().isBackup()).toList();
    byFile = all.stream().collect(Collectors.groupingBy(one -> one.name().file()));
    // An unused disk that only snapshots hold is still worth a line.
    Set<String> unused =
        uses.uses().stream()
            .filter(use -> use.section().isEmpty() && GuestDisk.isUnused(use.key()))
            .map(VolumeUses.Use::volume)
            .collect(Collectors.toSet());
    for (VolumeUses.Use use : uses.uses()) {
      if (use.isAttached() || !unused.contains(use.volume())) {
        needed.add(new VolumeName(VolumeName.withoutBase(use.volume()), use.node()));
        needed.add(new VolumeName(VolumeName.withoutBase(use.volume()), ""));
      }
    }
  }

  List<Leftover> find(Predicate<Found> wanted) {
    return all.stream()
        .filter(wanted)
        .map(found -> new VolumeCheck(survey, found))
        .filter(check -> check.isDisk() ? isSpareDisk(check.found()) : isSpareImage(check))
        .filter(check -> !isNamed(check.found()))
        .map(this::item)
        .toList();
  }

  private boolean isNamed(Found found) {
    VolumeName name = found.name();
    return needed.contains(new VolumeName(VolumeName.withoutBase(name.id()), name.node()))
        || declared.test(name);
  }

  /** A LUN isn't Proxmox's to delete. Nothing suggests that an unread guest's disks are spare. */
  private boolean isSpareDisk(Found disk) {
    int owner = disk.name().owner();
    ObservedGuest guest = seen.guest(owner);
    return !disk.storage().type().startsWith("iscsi")
        && (guest == null
            || uses.unread().stream().noneMatch(one -> one.subject().equals(guest.subject())))
        && (guest == null
            || !disk.storage().type().equals("zfspool")
            || seen.cluster().replicationTo(owner, disk.node()) == null);
  }

  /** The archive of a container's image can't always be pulled again, and has its own pruning. */
  private boolean isSpareImage(VolumeCheck check) {
    Storage.Volume image = check.found().volume();
    return check.isImage()
        && image.created() < before.getEpochSecond()
        && !(image.content().equals("vztmpl") && image.id().endsWith(".tar"));
  }

  private Leftover item(VolumeCheck check) {
    Found found = check.found();
    VolumeUses.Use key = check.unusedKey();
    String doubt = check.problem();
    return new Leftover(
        check.isImage() ? Kind.IMAGE : key == null ? Kind.ORPHANED_DISK : Kind.UNUSED_DISK,
        found.name().id(),
        found.name().owner(),
        found.name().node(),
        found.volume().size(),
        origin(check, key),
        "",
        doubt != null ? doubt : Objects.requireNonNullElse(doubt(check, key != null), ""));
  }

  private String origin(VolumeCheck check, VolumeUses.@Nullable Use key) {
    Found found = check.found();
    long created = found.volume().created();
    String date = created == 0 ? "" : "dated " + Instant.ofEpochSecond(created) + "; ";
    return date + cause(check, key);
  }

  private String cause(VolumeCheck check, VolumeUses.@Nullable Use key) {
    Found found = check.found();
    long created = found.volume().created();
    if (check.isImage()) {
      return "no guest or manifest names it";
    }
    int owner = found.name().owner();
    ObservedGuest guest = seen.guest(owner);
    if (key != null) {
      return "detached from " + key.guest() + ", or left by a move";
    }
    if (guest == null) {
      return (survey.wasDestroyedHere(owner, created)
          ? "left when guest " + owner + " was destroyed"
          : "no guest " + owner + " exists, and the task history doesn't say why");
    }
    return (found.storage().shared() || guest.node().equals(found.node())
        ? "named after " + guest.subject() + ", whose configuration doesn't have it"
        : "left on %s by a move or replication of %s, which is on %s"
            .formatted(found.node(), guest.subject(), guest.node()));
  }

  private @Nullable String doubt(VolumeCheck check, boolean unused) {
    Found found = check.found();
    Storage storage = found.storage();
    if (check.isDisk() && found.name().isOfAnotherTool()) {
      return "Proxmox didn't name it, so another tool may still need it";
    }
    if (unused && !check.ownSnapshots().isEmpty()) {
      return "it is held by the snapshot%s %s; to delete both: pivm volume delete %s"
          .formatted(
              check.ownSnapshots().size() == 1 ? "" : "s",
              NameList.some(check.ownSnapshots(), 3),
              found.name());
    }
    ObservedGuest guest = seen.guest(found.name().owner());
    // After HA has recovered a guest, its job only changes direction with its next run.
    if (guest != null
        && !guest.node().equals(found.node())
        && seen.cluster().replicationTo(guest.vmid(), guest.node()) != null) {
      return "it may become the replica of " + guest.subject();
    }
    if (mayBeOfAnotherCluster(check, unused)) {
      return "another cluster may use "
          + storage.id()
          + "; if none does: pivm volume delete VOLUME";
    }
    for (Found twin : byFile.getOrDefault(found.name().file(), List.of())) {
      var use = new VolumeUses.Use(0, "", twin.node(), "", "", twin.volume().id());
      if (!twin.storage().id().equals(storage.id())
          && (twin.node().equals(found.node()) || storage.shared() || twin.storage().shared())
          && Aliases.mayBeSame(use, found, survey)) {
        return "it may be the same data as " + twin.name();
      }
    }
    if (!check.isDisk() || unused) {
      return null;
    }
    return lacksDisk(found)
        ? "its guest names a disk that doesn't exist, which this one may be"
        : storage.type().equals("zfspool") ? received(found) : null;
  }

  /**
   * pve-zsync and syncoid receive backups under Proxmox's own names. Only their snapshots tell them
   * from orphans, and the API doesn't show those.
   */
  private @Nullable String received(Found disk) {
    List<String> snapshots =
        UnlistedSnapshots.of(disk.storage(), disk.name().id(), disk.node(), shell);
    if (snapshots != null) {
      return snapshots.isEmpty()
          ? null
          : "it has ZFS snapshots, so it may be a backup that a tool such as pve-zsync has sent";
    }
    return survey.hasLeft(disk.name().owner(), disk.node())
        ? null
        : "only root on its node can tell it from a backup that a tool such as pve-zsync has sent; if it is none: pivm volume delete VOLUME";
  }

  /**
   * Clusters that share a storage also share its VMIDs, and {@code qm rescan} lists the other's
   * disks as unused. So only a storage without any sign of another cluster is trusted, and there
   * only with a record of how the disk was left.
   */
  private boolean mayBeOfAnotherCluster(VolumeCheck check, boolean unused) {
    Found found = check.found();
    if (!found.storage().shared() && !found.storage().fields().containsKey("base")) {
      return false;
    }
    boolean explained = unused || (check.isDisk() && isOfDestroyed(found));
    return !explained
        || ofStorage(found.storage())
            .filter(one -> one.name().owner() != 0 && !one.name().isOfAnotherTool())
            .anyMatch(one ->
                seen.guest(one.name().owner()) == null && !isNamed(one) && !isOfDestroyed(one));
  }

  private boolean isOfDestroyed(Found disk) {
    int owner = disk.name().owner();
    return seen.guest(owner) == null
        && disk.volume().created() != 0
        && survey.wasDestroyedHere(owner, disk.volume().created());
  }

  private Stream<Found> ofStorage(Storage storage) {
    return all.stream().filter(one -> one.storage().id().equals(storage.id()));
  }

  private boolean lacksDisk(Found found) {
    return uses.by(found.name().owner()).stream()
        .filter(use -> use.isAttached() && use.isOf(use.vmid()) && !use.volume().startsWith("/"))
        .anyMatch(use ->
            byFile.getOrDefault(new VolumeName(use.volume(), "").file(), List.of()).stream()
                .noneMatch(one ->
                    use.volume().startsWith(one.storage().id() + ":")
                        && (one.storage().shared() || one.node().equals(use.node()))));
  }
}
