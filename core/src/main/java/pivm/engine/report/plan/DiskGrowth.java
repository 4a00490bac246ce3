package pivm.engine.report.plan;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import pivm.engine.model.inventory.FileSystemUse;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.proxmox.GuestType;

/**
 * Makes room in a guest's full file system by making the underlying disk 25 % larger.
 *
 * @param disks the disks that may hold the file system; usually one
 */
public record DiskGrowth(ObservedGuest guest, FileSystemUse full, List<GuestDisk> disks) {

  /** Matches a VM's disks, except those that hold firmware settings. */
  private static final Pattern DATA = Pattern.compile("(?:scsi|virtio|sata|ide)\\d+");

  public DiskGrowth {
    disks = List.copyOf(disks);
  }

  /**
   * Finds the disk that holds a full file system.
   *
   * @param guest the guest, including its configuration
   */
  public static DiskGrowth of(ObservedGuest guest, FileSystemUse full) {
    boolean container = guest.type() == GuestType.LXC;
    List<GuestDisk> all =
        GuestDisk.of(
            guest,
            disk -> container ? disk.key().equals("rootfs") : DATA.matcher(disk.key()).matches());
    List<GuestDisk> known = all.stream().filter(disk -> disk.key().equals(full.disk())).toList();
    return new DiskGrowth(guest, full, known.isEmpty() ? all : known);
  }

  /** Returns the keys of the disks that {@linkplain #hasRoom have room} for their file systems. */
  public static List<String> withRoom(ObservedGuest guest, List<FileSystemUse> all) {
    return all.stream()
        .map(one -> of(guest, one))
        .filter(one -> one.hasRoom(all))
        .map(one -> one.disks.getFirst().key())
        .distinct()
        .toList();
  }

  /**
   * True if the disk is much larger than its file systems, as after it has grown without them. Less
   * than a seventh may be their overhead, or swap.
   *
   * @param all the guest's file systems
   */
  public boolean hasRoom(List<FileSystemUse> all) {
    Long size = byAgent() ? disks.getFirst().size() : null;
    return size != null
        && all.stream()
                .filter(one -> of(guest, one).isOn(disks.getFirst().key()))
                .mapToLong(FileSystemUse::total)
                .sum()
            < size - size / 7;
  }

  /**
   * Returns the manifest field with its new value, such as {@code storage=10}; empty if it isn't
   * known which disk holds the file system, or how large that disk is.
   */
  public String field() {
    return disks.size() == 1 && disks.getFirst().size() != null ? field(disks.getFirst()) : "";
  }

  /**
   * Returns the request that enlarges the disk, followed by instructions for enlarging the file
   * system.
   *
   * @param request the command or tool to which the field is appended
   */
  public String text(String request) {
    if (disks.isEmpty()) {
      return "Its disk is unknown.";
    }
    boolean several = disks.size() > 1;
    return "To grow "
        + (several ? "the disk that holds it" : disks.getFirst().key())
        + ": "
        + request
        + " "
        + disks.stream()
            .map(disk -> field(disk) + (several ? " (" + disk.key() + ")" : ""))
            .collect(Collectors.joining(" or "))
        + ". "
        + inside();
  }

  /** Returns the disk's next size in GiB. */
  public String size() {
    return larger(disks.getFirst());
  }

  /** Returns instructions for enlarging the file system after its disk has grown. */
  public String inside() {
    if (guest.type() == GuestType.LXC) {
      return "The file system grows with it.";
    }
    String commands = full.growCommands();
    boolean restart = full.path().equals("/") && !full.device().isEmpty() && hasCloudInit();
    return restart
        ? "cloud-init enlarges the file system when the VM next starts"
            + (commands.isEmpty()
                ? "."
                : "; to enlarge it without a restart, run this in the VM: " + commands)
        : commands.isEmpty()
            ? "The file system doesn't grow with the disk: enlarge the partition and file system in"
                + " the VM."
            : "Then enlarge the file system in the VM: " + commands;
  }

  /**
   * This variant is for runs that can't be given command-line options, such as those of the git
   * agent.
   *
   * @param automatic true if the settings make every run enlarge file systems
   */
  public String inside(boolean automatic) {
    if (!byAgent()) {
      return inside();
    }
    return automatic
        ? "PIVM enlarges the file system too."
        : "To have PIVM enlarge the file system too, set proxmox_dsc.GROW_FILESYSTEMS. " + inside();
  }

  /** Returns true if PIVM can enlarge the file system in a VM, through the guest agent. */
  public boolean byAgent() {
    return guest.type() == GuestType.QEMU && disks.size() == 1 && !full.growCommands().isEmpty();
  }

  /** Returns true if the file system is known to be on this disk. */
  public boolean isOn(String disk) {
    return disks.size() == 1 && disks.getFirst().key().equals(disk);
  }

  private boolean hasCloudInit() {
    return guest.config() != null
        && guest.config().values().entrySet().stream()
            .anyMatch(one ->
                DATA.matcher(one.getKey()).matches() && one.getValue().contains("cloudinit"));
  }

  /**
   * In a manifest, the first disk has its own field; the other disks are declared in the options.
   */
  private static String field(GuestDisk disk) {
    boolean first = disk.key().equals("rootfs") || disk.key().equals("scsi0");
    return (first ? "storage=" : "options." + disk.key() + "=") + larger(disk);
  }

  /** A size on its own leaves the disk's options as they are. */
  private static String larger(GuestDisk disk) {
    Long size = disk.size();
    return size == null ? "GIB" : Long.toString(GuestDisk.larger(size));
  }
}
