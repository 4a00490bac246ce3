package pivm.simulator.state;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A volume on a storage: a disk image, a container's file system, or a file. */
public final class Volume {
  final String storage;
  String name;
  final String content;
  final String format;
  int owner;
  long size;
  long used;
  long created;
  @Nullable String parent;
  @Nullable String notes;
  boolean isProtected;
  private byte @Nullable [] data;
  private boolean stuck;

  /** The guest configuration that is stored in a backup. */
  @Nullable String savedConfig;

  @Nullable ContainerSystem savedSystem;
  private boolean damaged;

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

  public void savedSystem(ContainerSystem system) {
    savedSystem = system.copy();
  }

  /** Returns true if the archive is truncated. */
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
}
