package pivm.engine.rails.move;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.HostingFacts;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.LocalCloudInit;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.DiskSetting.CdRom;
import pivm.engine.model.operation.Operation;
import pivm.engine.rails.backup.SharedDisks;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;

/**
 * Finds the settings in a guest's configuration that would make Proxmox refuse to migrate it.
 *
 * <p>VMs: based on qemu-server, src/PVE/QemuMigrate.pm {@code prepare} and {@code
 * scan_local_volumes}, src/PVE/QemuServer.pm {@code check_storage_availability}. Volumes on local
 * storage are copied, whether attached or unused, including cloud-init drives; for a running VM
 * this requires {@code with-local-disks}, which PIVM always sets. Proxmox never copies CD-ROM
 * images, host files and devices not marked {@code shared}, linked clones, base volumes of linked
 * clones, or volumes of other guests.
 *
 * <p>Containers: based on pve-container, src/PVE/LXC/Migrate.pm {@code prepare} and {@code phase1}.
 * The rules for volumes are the same; bind and device mount points must be marked {@code shared}.
 * Running containers require {@code restart}. If a container's volumes can't be copied, Proxmox
 * only notices after it has shut the container down.
 *
 * <p>{@link MoveChecker} combines this with all other checks.
 */
public final class MigrationObstacles {
  /** Storage types whose volumes {@code pvesm export} can copy to another node. */
  static final Set<String> COPIED = Set.of("dir", "btrfs", "zfspool", "lvmthin", "lvm");

  private static final Pattern OWNER =
      Pattern.compile("(?:^|[:/])(?:vm|base|subvol|basevol)-(\\d+)-[^/]*$");
  private static final Pattern LINKED = Pattern.compile("(?:^|[:/])(?:base|basevol)-\\d+-[^/]*/");

  private final ObservedGuest guest;
  private final String target;
  private final Map<String, String> storages;
  private final Inventory inventory;
  private final List<MigrationObstacle> found = new ArrayList<>();

  /**
   * Something that must be changed before the migration.
   *
   * @param why the reason: {@code ide2 holds local:iso/debian.iso, which only …}
   * @param remedy the solution
   */
  public record MigrationObstacle(String key, String why, String remedy) {

    public String sentence() {
      return why + "; " + remedy;
    }
  }

  private MigrationObstacles(ObservedGuest guest, Operation.Migrate move, Inventory inventory) {
    this.guest = guest;
    this.target = move.target();
    this.storages = move.storages();
    this.inventory = inventory;
  }

  /**
   * @param config the configuration at the time of the migration
   */
  static List<MigrationObstacle> obstacles(
      ObservedGuest guest, GuestConfig config, Operation.Migrate move, Inventory inventory) {
    var ability = new MigrationObstacles(guest, move, inventory);
    config.values().forEach(ability::disk);
    if (guest.type() == GuestType.QEMU) {
      // Proxmox also checks disks whose attachment is pending.
      config
          .pending()
          .forEach((key, waiting) -> {
            if (waiting.value() != null && !waiting.value().equals(config.value(key))) {
              ability.disk(key, waiting.value());
            }
          });
      ability.found.addAll(
          new MovedDevices(guest.vmid(), config, move.running(), inventory.hosting()).obstacles());
      ability.leftovers();
    }
    return List.copyOf(ability.found);
  }

  private void disk(String key, String value) {
    if (!DiskSetting.isDisk(guest.type(), key)) {
      return;
    }
    GuestDisk disk = GuestDisk.read(guest.type(), key, value);
    switch (disk.setting()) {
      case null -> {}
      case CdRom(CdRom.Medium medium, var options) -> drive(key, medium, options.get("shared"));
      case DiskSetting.Passthrough(String path, var options) ->
          path(key, path, options.get("shared"));
      case DiskSetting.BindMount(String path, var options) ->
          path(key, path, options.get("shared"));
      case DiskSetting.Attach _ -> volume(disk);
      case DiskSetting.Allocate(String storage, _, _) -> place(key, storage, content());
      case DiskSetting.Import(String storage, _, _, _) -> place(key, storage, content());
    }
  }

  private void drive(String key, CdRom.Medium medium, @Nullable String shared) {
    switch (medium) {
      case CdRom.Empty() -> {}
      case CdRom.HostDrive() ->
          found.add(
              new MigrationObstacle(key, key + " is the CD-ROM drive of " + node(), empty(key)));
      case CdRom.CloudInit(String storage) -> place(key, storage, "images");
      case CdRom.Image(String volume) -> {
        if (volume.startsWith("/")) {
          path(key, volume, shared);
        } else {
          image(key, volume, volume.substring(0, volume.indexOf(':')));
        }
      }
    }
  }

  private void image(String key, String volume, String storage) {
    Storage on = inventory.storage(storage);
    if (on == null) {
      return;
    }
    if (!on.onNode(target)) {
      found.add(
          new MigrationObstacle(
              key,
              key + " contains " + volume + ", and " + target + " has no storage " + storage,
              empty(key)));
    } else if (volume.contains(":iso/") && !on.content().isEmpty() && !on.allows("iso")) {
      found.add(
          new MigrationObstacle(
              key,
              key
                  + " contains "
                  + volume
                  + ", and "
                  + storage
                  + " doesn't allow the content type iso",
              empty(key)));
    } else if (!on.shared()) {
      found.add(
          new MigrationObstacle(
              key,
              key
                  + " contains "
                  + volume
                  + ", which is on a local storage of "
                  + node()
                  + ", and Proxmox does not copy CD-ROM images",
              empty(key) + ", or put the image on shared storage"));
    }
  }

  private static String empty(String key) {
    return "empty the drive first (\"" + key + "\": \"none,media=cdrom\")";
  }

  private void path(String key, String path, @Nullable String shared) {
    if (!BooleanText.isOn(shared)) {
      found.add(
          new MigrationObstacle(
              key,
              key + " is " + path + " of " + node(),
              "remove it first, or mark it shared=1 if the same path exists on " + target));
    }
  }

  private void volume(GuestDisk disk) {
    String key = disk.key();
    String storage = disk.storage();
    Storage on = storage == null ? null : inventory.storage(storage);
    if (storage == null || !place(key, storage, content()) || on == null || on.shared()) {
      return;
    }
    String volume = disk.volume();
    Matcher owner = OWNER.matcher(volume);
    String why = null;
    if (!COPIED.contains(on.type())) {
      why = "which is local, and Proxmox can't copy volumes of type " + on.type();
    } else if (LINKED.matcher(volume).find()) {
      why = "a linked clone on local storage, which Proxmox does not copy";
    } else if (owner.find() && !owner.group(1).equals(String.valueOf(guest.vmid()))) {
      why = "which belongs to the guest " + owner.group(1);
    } else if (guest.type() == GuestType.QEMU && disk.isBase() && hasClones()) {
      why = "which linked clones depend on";
    }
    if (why != null) {
      found.add(
          new MigrationObstacle(
              key, key + " is " + volume + ", " + why, "move that disk to shared storage first"));
      return;
    }
    // If all guests' volumes were read, the destructive rail names their users.
    ObservedGuest other =
        inventory.uses() == null ? new SharedDisks(guest, inventory).otherUser(disk) : null;
    if (other != null) {
      found.add(
          new MigrationObstacle(
              key,
              key + " is " + volume + ", which " + other.subject() + " would no longer find",
              "detach the volume from the other guest first"));
    }
  }

  private boolean hasClones() {
    return !Dependencies.of(inventory).linkedClones(guest.vmid()).isEmpty();
  }

  /** True if the target node has the storage; otherwise adds an obstacle. */
  private boolean place(String key, String present, String content) {
    String storage = storages.getOrDefault(present, present);
    Storage on = inventory.storage(storage);
    if (on == null) {
      // The storages of attached disks are checked with the guest's start.
      if (GuestDisk.isUnused(key)
          && inventory.rights().has("/storage/" + storage, "Datastore.Audit")) {
        found.add(
            new MigrationObstacle(
                key,
                key + " is on " + storage + ", which no longer exists",
                "remove that line from the guest's configuration first"));
      }
      return true;
    }
    String why =
        !on.onNode(target)
            ? "and " + target + " has no storage " + storage
            : !on.allows(content)
                ? "which doesn't allow the content type " + content
                : !on.shared()
                        && !on.usableOn(target)
                        && (guest.template() || GuestDisk.isUnused(key))
                    ? "which isn't active on " + target
                    : null;
    if (why != null) {
      found.add(
          new MigrationObstacle(
              key,
              key + (storage.equals(present) ? " is on " : " would be on ") + storage + ", " + why,
              GuestDisk.isUnused(key)
                  ? "Proxmox migrates unused volumes too, so delete it in a run before the move (\""
                      + key
                      + "\": null)"
                  : "first move it to a storage that both nodes have, or declare its new storage and node together, with node_policy pin"));
    }
    return why == null;
  }

  private String content() {
    return guest.type() == GuestType.LXC ? "rootdir" : "images";
  }

  private String node() {
    return guest.node();
  }

  /** HA leaves such a volume behind when it recovers a VM on another node. */
  private void leftovers() {
    ObservedGuest seen = inventory.guest(guest.vmid());
    for (String volume :
        seen == null || seen.node().equals(target)
            ? List.<String>of()
            : LocalCloudInit.volumes(guest, inventory)) {
      var listing = new HostingFacts.Listing(volume.split(":", 2)[0], target, "images");
      if (inventory.hosting().files().getOrDefault(listing, Set.of()).contains(volume)) {
        found.add(
            new MigrationObstacle(
                "",
                target + " still has an old " + volume + ", which Proxmox won't overwrite",
                "delete it as root on " + target + ": pvesm free " + volume));
      }
    }
  }
}
