package pivm.engine.report;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.StoragePlace;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.inventory.VolumeUses;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.text.SpelledNumbers;

/**
 * The volumes on a storage, and whether guests use them.
 *
 * @param unread the nodes on which the storage can't be listed
 */
public record StorageContent(String storage, List<Item> items, List<String> unread) {
  private static final Map<String, String> KINDS =
      Map.of(
          "images",
          "disk",
          "rootdir",
          "disk",
          "vm-vol",
          "VM disk",
          "ct-vol",
          "container disk",
          "vm-state",
          "VM state",
          "vztmpl",
          "template",
          "iso",
          "ISO image",
          "import",
          "image");

  /** Whether a guest needs a volume. */
  public enum Use {
    /** No guest's configuration or snapshot names the disk. */
    ORPHANED("orphaned"),
    /** The disk is detached, but still listed in its guest's configuration. */
    UNUSED("unused disk"),
    /** A replication job keeps it. */
    REPLICA("replica"),
    /** The guest is on another node, so this is a replica or the remainder of a move. */
    COPY("replica or leftover"),
    SNAPSHOT("in a snapshot"),
    IN_USE("in use"),
    /** The disk has no guest, but the tool that made it may need it. */
    EXTERNAL("made by another tool"),
    /** Something that might use the disk can't be read, or is being changed. */
    UNKNOWN("unknown"),
    /** The volume isn't a disk. */
    FILE("");

    private final String words;

    Use(String words) {
      this.words = words;
    }

    public String words() {
      return words;
    }

    /** True if no guest runs on the volume, and no snapshot needs it. */
    public boolean isSpare() {
      return this == ORPHANED || this == UNUSED;
    }
  }

  /**
   * A volume.
   *
   * @param size the nominal size in bytes
   * @param node empty on a shared storage
   * @param vmid the guest that it is named after; 0 for none
   * @param guest that guest in words; empty for none
   */
  public record Item(
      String volume,
      String kind,
      long size,
      String node,
      int vmid,
      String guest,
      Use use,
      @Nullable Instant since) {
    /** Names the volume for an action. */
    public String target() {
      return new VolumeName(volume, node).toString();
    }

    /** False if a guest runs on the volume, or if PIVM can't tell. */
    public boolean mayBeUnneeded() {
      return use.isSpare()
          || use == Use.COPY
          || use == Use.SNAPSHOT
          || (use == Use.FILE && !kind.equals("snippet"));
    }
  }

  public StorageContent {
    items = List.copyOf(items);
    unread = List.copyOf(unread);
  }

  /**
   * @param seen an inventory with the storage's volumes, and the volumes that guests use
   */
  public static StorageContent of(String storage, Inventory seen) {
    List<Item> items = new ArrayList<>();
    List<String> unread = new ArrayList<>();
    for (StoragePlace place : StoragePlace.of(seen)) {
      if (place.storage().id().equals(storage)) {
        var volumes = place.storage().volumes().get(place.node());
        if (volumes == null) {
          unread.add(place.node());
          continue;
        }
        String node = place.storage().shared() ? "" : place.node();
        volumes.values().stream()
            .sorted(Comparator.comparing(Storage.Volume::content).thenComparing(Storage.Volume::id))
            .forEach(volume -> items.add(item(volume, place.storage(), node, seen)));
      }
    }
    return new StorageContent(storage, items, unread);
  }

  /** Returns the usual word for one of Proxmox's content types. */
  public static String kind(String content) {
    return KINDS.getOrDefault(content, content.equals("snippets") ? "snippet" : content);
  }

  private static Item item(Storage.Volume volume, Storage storage, String node, Inventory seen) {
    int vmid = volume.owner() == null ? 0 : volume.owner();
    ObservedGuest guest = seen.guest(vmid);
    return new Item(
        volume.id(),
        kind(volume.content()),
        volume.size(),
        node,
        vmid,
        guest != null
            ? guest.subject()
            : vmid == 0 ? "" : vmid + (seen.wouldShow(vmid) ? ", gone" : ""),
        kind(volume.content()).equals("disk")
            ? use(volume.id(), storage, vmid, node, seen)
            : Use.FILE,
        volume.created() == 0 ? null : Instant.ofEpochSecond(volume.created()));
  }

  private static Use use(String volume, Storage storage, int vmid, String node, Inventory seen) {
    VolumeUses all = seen.uses();
    if (all == null) {
      return Use.UNKNOWN;
    }
    List<VolumeUses.Use> uses = all.uses().stream().filter(use -> use.names(volume)).toList();
    // Proxmox numbers the disks on each storage separately, so the name alone is ambiguous.
    String prefix = storage.id() + ":";
    List<VolumeUses.Use> own =
        uses.stream()
            .filter(use -> use.volume().startsWith(prefix) || use.volume().startsWith("/"))
            .toList();
    if (own.isEmpty()) {
      ObservedGuest guest = seen.guest(vmid);
      if (guest == null && seen.wouldShow(vmid) && new VolumeName(volume, "").isOfAnotherTool()) {
        return Use.EXTERNAL;
      }
      boolean certain =
          all.unread().isEmpty()
              && seen.wouldShow(vmid)
              && !VolumeUses.volumes("", volume).isEmpty()
              && (guest == null || guest.lock() == null)
              && uses.stream().noneMatch(use -> mayBeAlias(use.volume(), storage, seen));
      return certain ? Use.ORPHANED : Use.UNKNOWN;
    }
    List<VolumeUses.Use> here =
        own.stream()
            .filter(use -> node.isEmpty() || use.node().equals(node) || lacksCopy(use, storage))
            .toList();
    if (here.isEmpty()) {
      return storage.type().equals("zfspool") && seen.cluster().replicationTo(vmid, node) != null
          ? Use.REPLICA
          : Use.COPY;
    }
    List<VolumeUses.Use> attached =
        here.stream().filter(use -> !GuestDisk.isUnused(use.key())).toList();
    if (attached.isEmpty()) {
      return Use.UNUSED;
    }
    return attached.stream().anyMatch(use -> use.section().isEmpty()) ? Use.IN_USE : Use.SNAPSHOT;
  }

  /** True for a guest that has come to its node without its local disk. */
  private static boolean lacksCopy(VolumeUses.Use use, Storage storage) {
    return !use.volume().startsWith("/")
        && !storage.volumes().getOrDefault(use.node(), new TreeMap<>()).containsKey(use.volume());
  }

  /** True if a disk of the same name on another storage might be the same data. */
  private static boolean mayBeAlias(String other, Storage own, Inventory seen) {
    Storage storage = seen.storage(other.substring(0, Math.max(0, other.indexOf(':'))));
    return storage == null || storage.family().equals(own.family());
  }

  /** Keeps some volumes, such as those that a reader may see. */
  public StorageContent only(Predicate<Item> kept) {
    return new StorageContent(storage, items.stream().filter(kept).toList(), unread);
  }

  /** Keeps the volumes on one node; all of them if the storage is shared. */
  public StorageContent on(String node) {
    return new StorageContent(
        storage,
        items.stream().filter(item -> item.node().isEmpty() || item.node().equals(node)).toList(),
        unread.stream().filter(node::equals).toList());
  }

  /** Says how much the orphaned volumes and unused disks take; empty if there are none. */
  public String spare() {
    List<Item> spare = items.stream().filter(item -> item.use().isSpare()).toList();
    return spare.isEmpty()
        ? ""
        : CountedNouns.of(spare.size(), "disk is", "disks are")
            + " orphaned or unused, with up to "
            + SpelledNumbers.roughly(spare.stream().mapToLong(Item::size).sum())
            + ".";
  }

  /** Says where the listing is incomplete; empty if it is complete. */
  public String gap() {
    return unread.isEmpty()
        ? ""
        : "the content of " + storage + " could not be read on " + String.join(", ", unread) + ".";
  }
}
