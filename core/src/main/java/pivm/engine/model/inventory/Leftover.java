package pivm.engine.model.inventory;

import java.util.Locale;

/**
 * Something that takes space, and that nothing is known to need.
 *
 * @param name a volume's id, a snapshot's name or a guest's name
 * @param vmid the guest that it belongs or belonged to; 0 for none
 * @param node empty on a shared storage
 * @param size the most that it takes, in bytes. Proxmox doesn't tell a snapshot's size, so that has
 *     the size of its disks
 * @param origin where it came from
 * @param backup whether a backup holds its data
 * @param doubt why it isn't offered; empty if it is
 */
public record Leftover(
    Kind kind,
    String name,
    int vmid,
    String node,
    long size,
    String origin,
    String backup,
    String doubt) {

  /** What {@code pivm clean --only} chooses from. */
  public enum Group {
    DISKS,
    SNAPSHOTS,
    COPIES,
    IMAGES;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public enum Kind {
    ORPHANED_DISK(Group.DISKS, "orphaned disk"),
    UNUSED_DISK(Group.DISKS, "unused disk"),
    SNAPSHOT(Group.SNAPSHOTS, "snapshot"),
    SAFETY_BACKUP(Group.SNAPSHOTS, "safety backup"),
    COPY(Group.COPIES, "restored guest"),
    IMAGE(Group.IMAGES, "image");

    private final Group group;
    private final String noun;

    Kind(Group group, String noun) {
      this.group = group;
      this.noun = noun;
    }

    public Group group() {
      return group;
    }

    public String noun() {
      return noun;
    }
  }

  public boolean isOffered() {
    return doubt.isEmpty();
  }

  /** True for what {@code pivm volume delete} would delete. */
  public boolean isVolume() {
    return kind.group == Group.DISKS || kind == Kind.IMAGE;
  }

  public VolumeName volume() {
    return new VolumeName(name, node);
  }

  /** Names it among those of the whole cluster. */
  public String label() {
    return switch (kind) {
      case ORPHANED_DISK, UNUSED_DISK, IMAGE -> volume().toString();
      case SAFETY_BACKUP -> name;
      case SNAPSHOT -> "snapshot " + name + " of " + vmid;
      case COPY -> "guest " + vmid;
    };
  }

  /** Identifies it in a request, by one word. */
  public String id() {
    return TextDigest.of(label(), 8);
  }

  public Leftover withBackup(String words) {
    return new Leftover(kind, name, vmid, node, size, origin, words, doubt);
  }

  /** Returns a copy that isn't offered; the first reason stays. */
  public Leftover doubted(String reason) {
    return isOffered() ? new Leftover(kind, name, vmid, node, size, origin, backup, reason) : this;
  }
}
