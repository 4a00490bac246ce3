package pivm.engine.rails.space;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.DueWork;
import pivm.engine.rails.move.MovedData;
import pivm.engine.rails.restore.IntendedRestore;
import pivm.engine.rails.space.SpaceClaim.Swelling;
import pivm.proxmox.GuestType;

/**
 * The space that copies of a guest's disks take. A move must be sure to fit, because the guest can
 * stay where it is. A clone only has to be likely to, or thin pools couldn't hold more clones than
 * thick ones.
 */
public final class DiskCopies {
  /** The kinds of copy. */
  private enum Route {
    MIGRATION,
    DISK_MOVE,
    CLONE
  }

  private final ObservedGuest guest;
  private final Inventory inventory;
  private final Route route;
  private final boolean live;
  private final boolean isNew;
  private final List<SpaceClaim> claims = new ArrayList<>();

  /** By storage, the data that the disks so far may hold. All can't hold more than it does. */
  private final Map<String, Long> counted = new HashMap<>();

  private DiskCopies(
      ObservedGuest guest, Inventory inventory, Route route, boolean running, boolean isNew) {
    this.guest = guest;
    this.inventory = inventory;
    this.route = route;
    this.live = running && guest.type() == GuestType.QEMU;
    this.isNew = isNew;
  }

  /** Returns what an existing guest takes on another node, as it is now. */
  public static List<SpaceClaim> ofMigration(
      ObservedGuest guest, String target, Inventory inventory) {
    return ofMigration(
        guest,
        new Operation.Migrate(guest.type(), guest.vmid(), target, mayRun(guest)),
        false,
        inventory);
  }

  /**
   * @param isNew true if the migration is a part of the guest's creation
   */
  static List<SpaceClaim> ofMigration(
      ObservedGuest guest, Operation.Migrate move, boolean isNew, Inventory inventory) {
    var copies = new DiskCopies(guest, inventory, Route.MIGRATION, move.running(), isNew);
    for (GuestDisk disk : new MovedData(guest, move.target(), inventory).copiedDisks()) {
      copies.add(disk, move.newStorage(disk), move.target(), null);
    }
    return copies.claims;
  }

  /** Returns what the guests take that HA moves along with another. */
  public static List<SpaceClaim> ofPartners(
      List<ObservedGuest> partners, String target, Inventory inventory) {
    return partners.stream()
        .flatMap(guest ->
            ofMigration(guest, target, inventory).stream().map(one -> one.of(guest.subject())))
        .toList();
  }

  static List<SpaceClaim> ofDiskMove(
      ObservedGuest guest, Operation.MoveDisk move, boolean isNew, Inventory inventory) {
    var copies = new DiskCopies(guest, inventory, Route.DISK_MOVE, mayRun(guest), isNew);
    GuestDisk.of(guest, disk -> disk.key().equals(move.disk()))
        .forEach(disk -> copies.add(disk, move.storage(), guest.node(), move.format()));
    return copies.claims;
  }

  static List<SpaceClaim> ofFullClone(
      ObservedGuest source, Operation.Clone clone, Inventory inventory) {
    boolean running = mayRun(source) && !source.template() && clone.snapshot() == null;
    var copies = new DiskCopies(source, inventory, Route.CLONE, running, true);
    GuestDisk.of(source)
        .forEach(disk -> copies.add(disk, clone.storage(), source.node(), clone.format()));
    return copies.claims;
  }

  /** True unless a storage is too small for a full clone of a guest that is stopped. */
  public static boolean cloneFits(ObservedGuest source, String storage, Inventory inventory) {
    var copies = new DiskCopies(source, inventory, Route.CLONE, false, true);
    GuestDisk.of(source).forEach(disk -> copies.add(disk, storage, source.node(), null));
    return new StorageSpace(inventory)
        .shortages(copies.claims).stream().noneMatch(SpaceShortage::blocks);
  }

  /** A clone on its way to another node holds the data of its source. */
  static List<SpaceClaim> ofMigratedClone(
      ObservedGuest source, Operation.Clone clone, Operation.Migrate move, Inventory inventory) {
    var copies = new DiskCopies(source, inventory, Route.CLONE, false, true);
    for (GuestDisk disk : GuestDisk.of(source)) {
      Storage first =
          inventory.storage(
              String.valueOf(clone.storage() == null ? disk.storage() : clone.storage()));
      if (first != null && !first.shared()) {
        copies.add(disk, move.storages().getOrDefault(first.id(), first.id()), move.target(), null);
      }
    }
    return copies.claims;
  }

  /** A disk that the original no longer has counts at its full size. */
  static List<SpaceClaim> ofRestoredCopy(
      IntendedRestore copy, ObservedGuest original, Inventory inventory) {
    var copies = new DiskCopies(original, inventory, Route.CLONE, false, false);
    for (GuestDisk disk : IntendedRestore.disks(copy.saved())) {
      long size = Objects.requireNonNullElse(disk.size(), 0L);
      if (GuestDisk.of(original).stream()
              .anyMatch(one -> one.key().equals(disk.key()) && one.volume().equals(disk.volume()))
          && inventory.storageOf(disk) != null) {
        copies.add(disk, copy.storage(disk), copy.node(), null);
      } else {
        copies.claims.add(
            new SpaceClaim(
                disk.key(), copy.storage(disk), copy.node(), SpaceNeed.exactly(size), size));
      }
    }
    return copies.claims;
  }

  private static boolean mayRun(ObservedGuest guest) {
    return guest.power() != PowerState.STOPPED;
  }

  /** The storage and the format are null if they stay the same. */
  private void add(GuestDisk disk, @Nullable String storage, String node, @Nullable String format) {
    var data = new DiskData(guest, disk, inventory);
    Storage from = data.storage();
    Storage to = storage == null ? from : inventory.storage(storage);
    if (from == null || to == null) {
      return;
    }
    long size = data.size();
    Swelling swelling = Swelling.NONE;
    SpaceNeed need = SpaceNeed.exactly(size);
    if (!Provisioning.reserves(to, guest.type())) {
      if (getsZeros(disk, from)) {
        swelling = Provisioning.ofZeros(disk, to, format == null ? disk.format() : format);
      }
      if (!swelling.isCertain()) {
        SpaceNeed thin = thin(data, from, to);
        need = swelling == Swelling.NONE ? thin : new SpaceNeed(thin.required(), size);
      }
    }
    claims.add(new SpaceClaim(disk.key(), to.id(), node, need, size, swelling));
  }

  /** True if QEMU copies the disk, and writes its empty blocks. Firmware is too small to matter. */
  private boolean getsZeros(GuestDisk disk, Storage from) {
    return live
        && !GuestDisk.isUnused(disk.key())
        && !DiskSetting.isFirmware(disk.key())
        && (route == Route.MIGRATION || !Provisioning.showsEmptyBlocks(from, disk));
  }

  private SpaceNeed thin(DiskData data, Storage from, Storage to) {
    // A container is stopped for a move, after which a resume couldn't read its files' size.
    Long files = route == Route.CLONE ? data.files() : null;
    long most = files == null ? data.most() : files;
    Long all = data.usedByAll();
    if (all != null) {
      most = Math.min(most, all - counted.getOrDefault(from.id(), 0L));
      counted.merge(from.id(), most, Long::sum);
    }
    if (Provisioning.mayCompress(from) && !from.type().equals(to.type())) {
      most = Math.max(most, Math.min(data.size(), most * DiskData.UNPACKED));
    }
    most = Math.max(1, most);
    return new SpaceNeed(isNew ? Math.max(1, files == null ? likely(data) : files) : most, most);
  }

  /** A clone that is on its way may be a template's, so its neighbours say nothing about it. */
  private long likely(DiskData data) {
    return DueWork.MOVE.isIn(guest.value(DueWork.KEY)) && data.used() == null
        ? Math.min(data.likely(), DiskData.SMALL_SYSTEM)
        : data.likely();
  }
}
