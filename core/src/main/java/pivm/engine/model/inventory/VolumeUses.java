package pivm.engine.model.inventory;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The volumes that guests use in their current configuration, pending changes and snapshots.
 *
 * @param uses every volume in a configuration, including volumes given as a path on a node
 * @param unread guests whose configuration could not be read and whose volumes are therefore
 *     unknown
 */
public record VolumeUses(List<Use> uses, List<UnreadPart> unread) {

  /** A disk of a guest: {@code local-lvm:vm-100-disk-0}, {@code /dev/pve/vm-100-disk-0}. */
  private static final Pattern DISK =
      Pattern.compile("(?:^|[=,\\s])([^=,\\s]*[:/](?:vm|subvol|base|basevol)-\\d+-[^,\\s]+)");

  /** A file on a storage; its name may contain spaces. */
  private static final Pattern FILE =
      Pattern.compile("(?:^|[=,])([A-Za-z][A-Za-z0-9_.-]*:(?:iso|vztmpl|import|snippets)/[^,]+)");

  /** An image by its path, as in {@code args: -cdrom /var/lib/vz/template/iso/boot.iso}. */
  private static final Pattern IMAGE =
      Pattern.compile(
          "(?:^|[=,\\s'\"])(/[^=,\\s'\"]+\\.(?i:iso|img|qcow2|raw|vmdk))(?=$|[,\\s'\"])");

  /** The path of a disk, of one of its partitions or of a folder in it. */
  private static final Pattern PART =
      Pattern.compile(".*/((?:vm|subvol|base|basevol)-\\d+-[^/]+?)(?:-part\\d+|/.*)?");

  private static final Pattern OWNER =
      Pattern.compile("[:/](?:vm|subvol|base|basevol)-(\\d+)-[^/]*$");

  /**
   * A volume in a guest's configuration.
   *
   * @param guest {@code lxc 300 db}
   * @param node the guest's node
   * @param key the configuration key: {@code mp0}
   * @param section name of the snapshot; empty for the current configuration
   * @param volume the volume as written in the configuration: {@code
   *     local:100/base-100-disk-0.qcow2/300/vm-300-disk-0.qcow2}
   */
  public record Use(
      int vmid, String guest, String node, String key, String section, String volume) {

    /** Returns true if the volume's name contains the guest's VMID. */
    public boolean isOf(int owner) {
      Matcher name = OWNER.matcher("/" + lastPart(volume));
      return name.find() && name.group(1).equals(Integer.toString(owner));
    }

    /** Returns true if the volume is a linked clone of this template. */
    public boolean isLinkedCloneOf(int template) {
      return Pattern.compile("[:/](?:base|basevol)-" + template + "-[^/]*/").matcher(volume).find();
    }

    /**
     * Returns true if both volumes refer to the same file or device, even if one of them reaches it
     * through another storage or a path.
     */
    public boolean names(String other) {
      return volume.equals(other) || lastPart(volume).equals(lastPart(other));
    }

    /** True if the guest has the volume now, or after its next start. */
    public boolean isAttached() {
      return section.isEmpty() && !key.startsWith("unused");
    }

    /** True if this is the data that another guest reaches by a volume or path on its node. */
    public boolean isSame(String other, String otherNode, Inventory inventory) {
      return (VolumeName.withoutBase(volume).equals(VolumeName.withoutBase(other))
              || (volume.startsWith("/") != other.startsWith("/") && names(other))
              || (node.equals(otherNode)
                  && inventory.hosting().paths().overlap(node, volume, other)))
          && (node.equals(otherNode) || ExclusiveDisks.isOnAllNodes(other, inventory));
    }

    private static String lastPart(String volume) {
      Matcher part = volume.startsWith("/") ? PART.matcher(volume) : null;
      return part != null && part.matches()
          ? part.group(1)
          : volume.substring(Math.max(volume.lastIndexOf('/'), volume.lastIndexOf(':')) + 1);
    }

    /**
     * Describes where the volume is used: {@code mp0 of lxc 300 db}, {@code mp0 of lxc 300 db in
     * its snapshot before}.
     */
    public String place() {
      return key + " of " + guest + (section.isEmpty() ? "" : " in its snapshot " + section);
    }
  }

  public VolumeUses {
    uses = List.copyOf(uses);
    unread = List.copyOf(unread);
  }

  /** Returns the volumes that a config key's value refers to. */
  public static List<String> volumes(String key, String value) {
    List<String> found = new ArrayList<>();
    if (!key.equals("description")) {
      for (Pattern pattern : List.of(DISK, FILE, IMAGE)) {
        Matcher volume = pattern.matcher(value);
        while (volume.find()) {
          found.add(volume.group(1));
        }
      }
    }
    return found.stream().distinct().toList();
  }

  /** Returns the volumes that match the condition and are used by other guests. */
  public List<Use> byOthers(int vmid, Predicate<Use> filter) {
    return uses.stream().filter(use -> use.vmid() != vmid && filter.test(use)).toList();
  }

  /** Returns the volumes in the guest's own configuration. */
  public List<Use> by(int vmid) {
    return uses.stream().filter(use -> use.vmid() == vmid).toList();
  }

  /**
   * Returns the guests that could not be read, other than the given guest: {@code lxc 105 db
   * (pve-03 is offline)}.
   */
  public List<String> unreadBut(String subject) {
    return unread.stream()
        .filter(one -> !one.subject().equals(subject))
        .map(one -> one.subject() + " (" + one.reason() + ")")
        .toList();
  }
}
