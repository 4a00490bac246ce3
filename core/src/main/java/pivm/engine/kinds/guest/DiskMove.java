package pivm.engine.kinds.guest;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.change.StorageLanes;
import pivm.engine.kinds.guest.compare.DiskFormats;
import pivm.engine.kinds.guest.compare.EffectRules;
import pivm.engine.kinds.guest.compare.StepChain;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.rails.OwnSnapshot;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * Plans the move of a disk to another storage. The old volume stays as an unused disk: snapshots
 * need it, and it is the way back.
 *
 * @param key the disk's config key
 * @param target the storage's id
 */
public record DiskMove(ObservedGuest guest, String key, String target) {

  /** Returns the volumes of a guest that Proxmox can move. */
  public static List<GuestDisk> disks(ObservedGuest guest) {
    GuestConfig config = guest.config();
    List<GuestDisk> disks = new ArrayList<>();
    if (config != null) {
      config
          .values()
          .forEach((key, value) -> {
            if (GuestDisk.isDisk(guest.type(), key)) {
              disks.add(GuestDisk.read(guest.type(), key, value));
            }
          });
    }
    disks.removeIf(disk -> !(disk.setting() instanceof DiskSetting.Attach) && !isCloudInit(disk));
    return disks;
  }

  /** Returns the storages that can hold the guest's disks on its node. */
  public static List<Storage> storages(ObservedGuest guest, Inventory inventory) {
    return inventory.storages().values().stream()
        .filter(storage -> storage.usableOn(guest.node()) && storage.allows(content(guest)))
        .toList();
  }

  private static String content(ObservedGuest guest) {
    return guest.type() == GuestType.QEMU ? "images" : "rootdir";
  }

  private static boolean isCloudInit(GuestDisk disk) {
    return disk.setting() instanceof DiskSetting.CdRom(DiskSetting.CdRom.CloudInit _, _);
  }

  private @Nullable GuestDisk disk() {
    return disks(guest).stream().filter(disk -> disk.key().equals(key)).findFirst().orElse(null);
  }

  boolean isDone() {
    GuestDisk disk = disk();
    GuestConfig config = guest.config();
    String next = config == null ? null : config.next(key);
    return disk != null
        && target.equals(disk.storage())
        && (next == null || target.equals(GuestDisk.read(guest.type(), key, next).storage()));
  }

  /** Proxmox deletes the old cloud-init drive, which a running VM would still have open. */
  boolean restarts() {
    GuestDisk disk = disk();
    return guest.running()
        && (!EffectRules.movesLive(guest.type(), key) || (disk != null && isCloudInit(disk)));
  }

  /** Returns why the disk can't be moved; null if no problem is known. */
  @Nullable String problem(Inventory inventory) {
    GuestConfig config = guest.config();
    GuestDisk disk = disk();
    if (config == null) {
      return "its configuration could not be read";
    }
    if (disk == null) {
      return (config.value(key) == null
              ? "it has no disk " + key
              : key + " isn't an attached volume on a storage")
          + "; "
          + choices(disks(guest).stream().map(GuestDisk::key).toList());
    }
    if (isDone()) {
      return null;
    }
    if (GuestDisk.isReplaced(config, key)) {
      return key + " loses its volume at the next stop; restart the guest first";
    }
    List<Storage> fitting = storages(guest, inventory);
    Storage storage = inventory.storage(target);
    if (storage == null || !fitting.contains(storage)) {
      return unfit(storage)
          + "; "
          + choices(
              fitting.stream().map(Storage::id).filter(id -> !id.equals(disk.storage())).toList());
    }
    // qemu-server, clone_disk_check_io_uring
    if (guest.running()
        && Set.of("lvm", "cifs").contains(storage.type())
        && disk.setting() instanceof DiskSetting.Attach attached
        && "io_uring".equals(attached.options().get("aio"))) {
      return key
          + " has aio=io_uring, which Proxmox doesn't move to "
          + target
          + " while the VM runs; set another aio and restart it first";
    }
    return Objects.equals(disk.size(), 0L)
            && Set.of("lvm", "lvmthin", "rbd").contains(storage.type())
        ? key + " has no size limit, which " + target + " needs; enlarge the disk first"
        : null;
  }

  private static String choices(List<String> names) {
    return names.isEmpty()
        ? "there is none to choose"
        : "choose one of: " + String.join(", ", names);
  }

  private String unfit(@Nullable Storage storage) {
    if (storage == null) {
      return "there is no storage " + target + ", or PIVM can't see it";
    }
    return storage.usableOn(guest.node())
        ? "the storage " + target + " doesn't allow the content type " + content(guest)
        : "the storage " + target + " is not available on " + guest.node();
  }

  void add(Inventory inventory, StepChain chain, List<FieldChange> fields, List<String> notes) {
    GuestDisk disk = Objects.requireNonNull(disk());
    GuestType type = guest.type();
    int vmid = guest.vmid();
    String format =
        key.equals("tpmstate0") || isCloudInit(disk)
            ? null
            : new DiskFormats(inventory).forCopy(type, target);
    ChangeEffect effect = guest.running() && !restarts() ? ChangeEffect.LIVE : ChangeEffect.NONE;
    if (restarts()) {
      var shutdown = new Operation.Shutdown(type, vmid, GuestActionPlanner.SHUTDOWN_SECONDS);
      chain.add("shutdown", shutdown, ChangeEffect.RESTART, -guest.maxMemory(), Set.of());
      notes.add(
          "Proxmox only moves "
              + key
              + " while the guest is stopped, so it is down until the copy is complete");
    }
    chain.add(
        "move-" + key,
        new Operation.MoveDisk(type, vmid, key, target, format),
        effect,
        0,
        new StorageLanes(inventory, guest.node()).of(target));
    if (restarts()) {
      chain.add(
          "start", new Operation.Start(type, vmid), ChangeEffect.NONE, guest.maxMemory(), Set.of());
      // After a copy that fails, the guest still has its old volume, and must not stay down.
      var stopped = new TreeSet<>(Set.of(chain.steps().getFirst().id()));
      chain.changeLast(start -> start.withAfter(stopped).following(start.after()));
    }
    fields.add(
        new FieldChange(
            key + ".storage",
            disk.storage(),
            target,
            restarts() ? ChangeEffect.RESTART : effect,
            ""));
    notes.addAll(notes(disk, format));
  }

  private List<String> notes(GuestDisk disk, @Nullable String format) {
    if (isCloudInit(disk)) {
      return List.of(
          "the old cloud-init drive is deleted and a new one is generated; an undo leaves it on "
              + target);
    }
    List<String> notes = new ArrayList<>();
    notes.add(
        "the old volume is kept as an unused disk, and takes its space until you run: pivm volume delete "
            + disk.volume());
    if (format != null && !format.equals(disk.format())) {
      notes.add("the copy is in the format " + format + ", which allows snapshots there");
    }
    if (guest.snapshots() != null
        && guest.snapshots().stream().anyMatch(one -> !OwnSnapshot.is(one))) {
      notes.add("its snapshots stay on the old volume, so a rollback returns to that volume");
    }
    return List.copyOf(notes);
  }
}
