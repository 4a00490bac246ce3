package pivm.simulator.state;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.simulator.config.Kind;

/** A volume on a storage: a disk image, a container's file system, or a file. */
public final class Volume {
  String storage;
  String name;
  final String content;
  final String format;
  int owner;
  long size;
  long used;
  long created;

  /** The bytes that aren't zeros, which every copy has to write. */
  long filled;

  /** The bytes of data that no snapshot has. */
  long written;

  /** Where the volume is stored; null before it has been added. */
  @Nullable Space space;

  /** The bytes that each snapshot takes, if any. */
  private final Map<String, Long> held = new TreeMap<>();

  @Nullable String parent;
  @Nullable String notes;
  boolean isProtected;
  private byte @Nullable [] data;
  private boolean stuck;

  /** The guest configuration that is stored in a backup. */
  @Nullable String savedConfig;

  @Nullable ContainerSystem savedSystem;
  private boolean damaged;
  private boolean deviceNodes;
  private @Nullable String verification;
  private @Nullable String key;
  private boolean unfinished;
  private final List<Snapshot> snapshots = new ArrayList<>(0);

  /**
   * A snapshot as the storage knows it. Guests only list the ones that were taken through Proxmox.
   *
   * @param guid tells snapshots of the same name apart; replicas keep it
   * @param size of the volume at that time, in bytes
   */
  public record Snapshot(String name, long guid, long size) {
    static final String REPLICATION = "__replicate_";

    public boolean isForReplication() {
      return name.startsWith(REPLICATION);
    }
  }

  Volume(
      String storage,
      String name,
      String content,
      String format,
      int owner,
      long size,
      long used,
      long created) {
    this.storage = storage;
    this.name = name;
    this.content = content;
    this.format = format;
    this.owner = owner;
    this.size = size;
    this.used = used;
    this.created = created;
  }

  /** {@code storage:name}. */
  public String id() {
    return storage + ":" + name;
  }

  public String name() {
    return name;
  }

  /** {@code images}, {@code rootdir}, {@code iso}, {@code vztmpl}, {@code backup}, … */
  public String content() {
    return content;
  }

  public String format() {
    return format;
  }

  /** The VMID in the volume's name; 0 for none. */
  public int owner() {
    return owner;
  }

  /** In bytes. */
  public long size() {
    return size;
  }

  public void size(long bytes) {
    size = bytes;
  }

  /** The space used on the storage, in bytes. */
  public long used() {
    return used;
  }

  /** Backdates the volume, as if it had been created earlier. */
  public void backdate(Duration age) {
    created -= age.toSeconds();
  }

  /** In seconds since 1970. */
  public long created() {
    return created;
  }

  /** The name of the base volume if this is a linked clone. */
  public @Nullable String parent() {
    return parent;
  }

  public @Nullable String notes() {
    return notes;
  }

  public void notes(String text) {
    notes = text;
  }

  /** The content of an uploaded or downloaded file; null if only its size is simulated. */
  public byte @Nullable [] data() {
    return data;
  }

  public void data(byte @Nullable [] content) {
    data = content;
  }

  /** Returns true if the volume's file system can't be enlarged. */
  public boolean isStuck() {
    return stuck;
  }

  public void stuck(boolean on) {
    stuck = on;
  }

  public boolean isProtected() {
    return isProtected;
  }

  public void protect(boolean on) {
    isProtected = on;
  }

  public @Nullable String savedConfig() {
    return savedConfig;
  }

  public void savedConfig(String text) {
    savedConfig = text;
  }

  /** The guest's files in a backup. */
  public Map<String, GuestFile> savedFiles() {
    return savedSystem == null ? Map.of() : savedSystem.files();
  }

  public void savedSystem(ContainerSystem system) {
    savedSystem = system.copy();
  }

  /** Returns true if the archive is truncated, or if the disk has a block that can't be read. */
  public boolean isDamaged() {
    return damaged;
  }

  public void damaged(boolean on) {
    damaged = on;
  }

  /** Returns true if this is the base volume of a template. */
  public boolean isBase() {
    return name.substring(name.lastIndexOf('/') + 1).startsWith("base");
  }

  /** The type of guest in a backup. */
  public Kind backupKind() {
    return name.contains("vzdump-lxc") || name.startsWith("backup/ct/") ? Kind.LXC : Kind.QEMU;
  }

  /**
   * A backup server's verdict, {@code ok} or {@code failed}; null if it hasn't verified the backup.
   */
  public @Nullable String verification() {
    return verification;
  }

  /** Records a backup server's verdict. A backup that fails is damaged. */
  public void verified(boolean ok) {
    verification = ok ? "ok" : "failed";
    damaged = !ok;
  }

  /** The fingerprint of the key that a backup is encrypted with; null if it isn't encrypted. */
  public @Nullable String key() {
    return key;
  }

  public void key(@Nullable String fingerprint) {
    key = fingerprint;
  }

  /** Returns true if a backup server lists the backup although it isn't complete. */
  public boolean isUnfinished() {
    return unfinished;
  }

  /** Turns a backup into one that was never completed: it has no manifest, and the size 1. */
  public void unfinish() {
    unfinished = true;
    damaged = true;
    size = 1;
    notes = null;
    key = null;
    verification = null;
    savedConfig = null;
  }

  /** Oldest first. */
  public List<Snapshot> snapshots() {
    return List.copyOf(snapshots);
  }

  public @Nullable Snapshot snapshot(String snapshotName) {
    return snapshots.stream()
        .filter(one -> one.name().equals(snapshotName))
        .findFirst()
        .orElse(null);
  }

  /** Returns the snapshots that are newer than the given one; none if that one doesn't exist. */
  public List<Snapshot> snapshotsAfter(String snapshotName) {
    return snapshots.stream().dropWhile(one -> !one.name().equals(snapshotName)).skip(1).toList();
  }

  /**
   * @param bytes the space that the snapshot takes
   */
  void add(Snapshot snapshot, long bytes) {
    if (!format.equals("qcow2")) {
      deleteSnapshot(snapshot.name());
    }
    snapshots.add(snapshot);
    if (bytes > 0) {
      held.put(snapshot.name(), bytes);
      Objects.requireNonNull(space).grow(this, bytes);
      written = 0;
    }
  }

  /**
   * A qcow2 file loses the oldest one of that name. On ZFS, a later snapshot shares the data, and
   * so keeps the space.
   */
  public void deleteSnapshot(String snapshotName) {
    List<Snapshot> later = snapshotsAfter(snapshotName);
    snapshots.remove(snapshot(snapshotName));
    Long bytes = held.remove(snapshotName);
    if (bytes == null) {
      return;
    }
    if (format.equals("raw") && !later.isEmpty()) {
      held.merge(later.getFirst().name(), bytes, Long::sum);
    } else {
      Objects.requireNonNull(space).grow(this, -bytes);
      written = Math.min(size, written + bytes);
    }
  }

  /** Returns a copy for another node, with the same name and snapshots. */
  Volume replica() {
    var copy = new Volume(storage, name, content, format, owner, size, used, created);
    copy.parent = parent;
    copy.snapshots.addAll(snapshots);
    copy.held.putAll(held);
    copy.written = written;
    copy.filled = filled;
    return copy;
  }

  /** True for a container's backup that holds a device node. */
  public boolean hasDeviceNodes() {
    return deviceNodes;
  }

  public void deviceNodes(boolean on) {
    deviceNodes = on;
  }
}
