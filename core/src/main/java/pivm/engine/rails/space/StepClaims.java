package pivm.engine.rails.space;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.VolumeDeletion;
import pivm.engine.model.plan.DueWork;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.backup.BackupSize;
import pivm.engine.rails.backup.PassedDisks;
import pivm.engine.rails.move.MovedData;
import pivm.engine.rails.prediction.PredictedState;
import pivm.engine.rails.rule.ImportSizeRail;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * The space that a step takes and frees.
 *
 * @param before the state right before the step
 * @param listed the inventory that says how much data volumes hold
 */
record StepClaims(Step step, ProjectedCluster before, Inventory listed) {
  /** An empty thin volume takes next to nothing, but a full storage can't create it. */
  private static final SpaceNeed EMPTY = SpaceNeed.exactly(1);

  /** Returns what has to be free. The room that snapshots have to grow in serves all of them. */
  List<SpaceClaim> needed() {
    ObservedGuest guest = before.predicted(step.vmid());
    return guest != null && step.operation() instanceof Operation.TakeSnapshot take
        ? new SnapshotData(guest, listed).needed(OwnSnapshot.is(take.name(), take.description()))
        : taken();
  }

  List<SpaceClaim> taken() {
    ObservedGuest guest = before.predicted(step.vmid());
    return switch (step.operation()) {
      case Operation.Create create ->
          create.restores()
              ? restored(create, guest)
              : allocated(create.type(), create.parameters());
      case Operation.Configure change -> allocated(change.type(), change.set());
      case Operation.Clone clone -> cloned(clone);
      case Operation.Resize resize when guest != null -> grown(guest, resize);
      case Operation.MoveDisk move when guest != null ->
          DiskCopies.ofDiskMove(guest, move, isNew(guest), listed);
      case Operation.Migrate move when guest != null -> migrated(guest, move);
      case Operation.Backup backup when guest != null -> backedUp(guest, backup);
      case Operation.TakeSnapshot _ when guest != null -> new SnapshotData(guest, listed).taken();
      case ImageOperation.Fetch fetch -> DownloadedData.of(fetch, step.node());
      default -> List.of();
    };
  }

  /** Returns the volumes that the step deletes, each with the most that this can free. */
  List<SpaceClaim> freed() {
    ObservedGuest guest = before.predicted(step.vmid());
    GuestConfig config = guest == null ? null : guest.config();
    if (guest == null || config == null) {
      return List.of();
    }
    List<GuestDisk> disks =
        switch (step.operation()) {
          case Operation.Destroy _ -> GuestDisk.withUnused(config);
          case Operation.DeleteVolume delete -> disk(config, delete.key());
          case VolumeDeletion delete -> disk(config, delete.key());
          case Operation.Migrate move -> new MovedData(guest, move.target(), listed).copiedDisks();
          default -> List.of();
        };
    List<SpaceClaim> freed = new ArrayList<>();
    for (GuestDisk disk : disks) {
      var data = new DiskData(guest, disk, listed);
      Storage storage = data.storage();
      if (storage != null && (disk.belongsTo(guest.vmid()) || isNew(guest))) {
        long bytes =
            Provisioning.reserves(storage, guest.type()) ? data.size() : thinData(data, storage);
        freed.add(claim(disk, storage.id(), SpaceNeed.exactly(bytes), bytes));
      }
    }
    return List.copyOf(freed);
  }

  /**
   * A guest isn't destroyed in the mere hope that a full pool then takes its replacement, or that
   * any pool takes a live restore, which fills its disks.
   */
  private long thinData(DiskData data, Storage storage) {
    boolean full = !new StorageSpace(listed).hasRoom(storage.id(), data.guest().node(), 1);
    boolean live = before.plan().stepsOf(step.vmid()).anyMatch(one -> one.restoresLive());
    return (full || live) && data.used() == null ? 0 : data.most();
  }

  private static List<GuestDisk> disk(GuestConfig config, String key) {
    return GuestDisk.withUnused(config).stream().filter(one -> one.key().equals(key)).toList();
  }

  private boolean isNew(ObservedGuest guest) {
    return DueWork.MOVE.isIn(guest.value(DueWork.KEY)) || creation() != null;
  }

  private @Nullable Operation creation() {
    return before.plan().steps().stream()
        .map(Step::operation)
        .filter(one -> one.vmid() == step.vmid() && one.makesGuest())
        .findFirst()
        .orElse(null);
  }

  /** A recheck doesn't read the source's configuration again. */
  private @Nullable ObservedGuest source(Operation.Clone clone) {
    ObservedGuest source = before.predicted(clone.source());
    ObservedGuest read = listed.guest(clone.source());
    return source != null && source.config() != null ? source : read;
  }

  private List<SpaceClaim> cloned(Operation.Clone clone) {
    ObservedGuest source = source(clone);
    if (source == null) {
      return List.of();
    }
    if (clone.full()) {
      return DiskCopies.ofFullClone(source, clone, listed);
    }
    return GuestDisk.of(source).stream()
        .filter(disk -> disk.storage() != null)
        .map(disk ->
            claim(
                disk,
                String.valueOf(disk.storage()),
                EMPTY,
                new DiskData(source, disk, listed).size()))
        .toList();
  }

  private List<SpaceClaim> migrated(ObservedGuest guest, Operation.Migrate move) {
    if (guest.node().equals(move.target())) {
      return List.of();
    }
    if (creation() instanceof Operation.Clone clone) {
      ObservedGuest source = source(clone);
      return source == null ? List.of() : DiskCopies.ofMigratedClone(source, clone, move, listed);
    }
    Inventory now = before.inventory();
    List<SpaceClaim> claims =
        new ArrayList<>(DiskCopies.ofMigration(guest, move, isNew(guest), now));
    claims.addAll(DiskCopies.ofPartners(before.partners(move), move.target(), now));
    return List.copyOf(claims);
  }

  private List<SpaceClaim> restored(Operation.Create create, @Nullable ObservedGuest old) {
    // Only the review has read the backup's configuration.
    ObservedGuest after =
        PredictedState.after(listed, List.of(step), before.request().now()).guest(step.vmid());
    GuestConfig config = after == null ? null : after.config();
    return config == null
        ? List.of()
        : RestoredData.least(config, step, file(create.backup()), old, listed);
  }

  private List<SpaceClaim> backedUp(ObservedGuest guest, Operation.Backup backup) {
    // Only a running container reports what its files take, and it may be off by now.
    ObservedGuest read = Objects.requireNonNullElse(listed.guest(guest.vmid()), guest);
    for (Step other : before.plan().steps()) {
      read = Objects.requireNonNullElse(PassedDisks.afterLeavingOut(read, other), read);
    }
    SpaceNeed need = BackupSize.of(backup, read, listed).need();
    return List.of(new SpaceClaim("its backup", backup.storage(), guest.node(), need, 0));
  }

  private List<SpaceClaim> grown(ObservedGuest guest, Operation.Resize resize) {
    List<SpaceClaim> claims = new ArrayList<>();
    for (GuestDisk disk : GuestDisk.of(guest)) {
      var data = new DiskData(guest, disk, listed);
      Storage storage = data.storage();
      if (disk.key().equals(resize.disk())
          && storage != null
          && Provisioning.reserves(storage, guest.type())) {
        long more = resize.bytes() - (data.size() > 0 ? data.size() : importedSize(disk.key()));
        if (more > 0) {
          claims.add(claim(disk, storage.id(), SpaceNeed.exactly(more), more));
        }
      }
    }
    return claims;
  }

  /** Returns the size of the image that the plan imports as a disk; 0 if it is unknown. */
  private long importedSize(String key) {
    return before
        .plan()
        .stepsOf(step.vmid())
        .flatMap(one -> Stream.ofNullable(file(ImportSizeRail.images(one).get(key))))
        .mapToLong(Storage.Volume::size)
        .sum();
  }

  private List<SpaceClaim> allocated(GuestType type, Map<String, Setting> settings) {
    SortedMap<String, String> values = Setting.values(settings);
    List<SpaceClaim> claims = new ArrayList<>();
    for (GuestDisk disk : GuestDisk.of(GuestConfig.of(type, values))) {
      DiskSetting setting = disk.setting();
      Storage storage = listed.storageOf(disk);
      if (setting == null || !setting.makesVolume() || storage == null) {
        continue;
      }
      long size = Objects.requireNonNullElse(setting.bytes(), 0L);
      SpaceNeed data = EMPTY;
      if (DiskSetting.isFirmware(disk.key())) {
        size = 0;
      } else if (setting instanceof DiskSetting.Import imported) {
        Storage.Volume image = file(imported.source());
        size = image == null ? size : image.size();
        data = image == null ? EMPTY : imported(image);
      } else if (disk.key().equals("rootfs")) {
        Storage.Volume archive = file(values.get("ostemplate"));
        data = archive == null ? EMPTY : unpacked(archive.size(), size);
      }
      boolean reserves = size > 0 && Provisioning.reserves(storage, type);
      claims.add(claim(disk, storage.id(), reserves ? SpaceNeed.exactly(size) : data, size));
    }
    values.forEach((key, value) -> {
      if (claims.isEmpty()
          && DiskSetting.isDisk(type, key)
          && value.matches("[\\w.-]+:cloudinit(,.*)?")) {
        claims.add(claim(GuestDisk.read(type, key, value), value.split(":", 2)[0], EMPTY, 0));
      }
    });
    return claims;
  }

  /** An import skips zeros, of which a raw image may mostly consist. Others may be compressed. */
  private static SpaceNeed imported(Storage.Volume image) {
    long stored = Objects.requireNonNullElse(image.used(), image.size());
    return image.used() == null || image.format().equals("raw")
        ? new SpaceNeed(DiskData.SMALL_SYSTEM, Math.max(1, stored))
        : unpacked(stored, image.size());
  }

  /**
   * @param limit 0 for none
   */
  private static SpaceNeed unpacked(long packed, long limit) {
    long least = Math.max(1, packed);
    return new SpaceNeed(
        least, Math.min(least * DiskData.UNPACKED, limit > 0 ? limit : Long.MAX_VALUE));
  }

  private Storage.@Nullable Volume file(@Nullable String id) {
    Storage storage = id == null ? null : listed.storage(id.split(":", 2)[0]);
    return id == null || storage == null ? null : storage.volume(id, before.node(step));
  }

  private SpaceClaim claim(GuestDisk disk, String storage, SpaceNeed need, long size) {
    return new SpaceClaim(disk.key(), storage, before.node(step), need, size);
  }
}
