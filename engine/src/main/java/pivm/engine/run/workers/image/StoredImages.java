package pivm.engine.run.workers.image;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.image.ImageRecord;
import pivm.engine.model.manifest.Checksum;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.observe.ClusterIdentity;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxMessages;
import pivm.proxmox.json.Json;

/** Reads image files from storages and keeps PIVM's record of them. */
final class StoredImages {
  /** If a file hasn't grown for this long, PIVM assumes that it is no longer being written. */
  private static final Duration STILL = Duration.ofSeconds(10);

  private final ImageRecords records;

  StoredImages(ImageRecords records) {
    this.records = records;
  }

  /** The size in bytes; null if the file doesn't exist. */
  @Nullable Long size(String volume, String node, WorkContext context) {
    return new StorageFiles(context.proxmox()).size(node, volume);
  }

  /** Returns an error if the file name is already in use; null if it is free. */
  @Nullable WorkEnd taken(ImageOperation.Fetch fetch, String node, WorkContext context) {
    return size(fetch.volume(), node, context) == null ? null : createdMeanwhile(fetch);
  }

  /**
   * The reason why a task failed to write a file. The task log often has more detail than the exit
   * status.
   */
  static String why(TaskEnd end, String storage, String node) {
    return end.log().stream().anyMatch(ProxmoxMessages::isStorageFull)
        ? "storage "
            + storage
            + " of "
            + node
            + " is full; the partial file was deleted; free some space there ("
            + end.exitStatus()
            + ")"
        : end.exitStatus();
  }

  static WorkEnd createdMeanwhile(ImageOperation.Fetch fetch) {
    return WorkEnd.refused(
        fetch.volume() + " was created in the meantime and was not changed; plan again");
  }

  /**
   * Returns an error if the file doesn't fit on its storage; null if it does or if the free space
   * is not known.
   *
   * @param bytes negative if not known
   */
  @Nullable WorkEnd room(ImageOperation.Fetch fetch, String node, long bytes, WorkContext context) {
    Long free = status(fetch.storage(), node, context.proxmox()).integer("avail");
    return free == null || free >= bytes
        ? null
        : WorkEnd.failed(
            fetch.volume()
                + " does not fit: it needs "
                + SpelledNumbers.fileSize(bytes)
                + ", but only "
                + SpelledNumbers.fileSize(free)
                + " are free on "
                + fetch.storage()
                + " of "
                + node
                + "; free some space there");
  }

  /**
   * Checks that the file is now on the storage, and adds it to PIVM's records.
   *
   * @param fetched the uploaded file; null if the node downloaded it
   */
  WorkEnd arrived(
      ImageOperation.Fetch fetch, String node, @Nullable FetchedFile fetched, WorkContext context) {
    Long size = size(fetch.volume(), node, context);
    if (size != null && fetched != null && size < fetched.size()) {
      size = written(fetch.volume(), node, size, context);
    }
    if (size == null) {
      return WorkEnd.failed(
          fetch.volume() + " was stored, but can no longer be found; check the storage");
    }
    if (fetched != null && size != fetched.size()) {
      return WorkEnd.failed(
          fetch.volume()
              + " is "
              + size
              + " bytes long instead of "
              + fetched.size()
              + ", so someone else has written to it; find out who, then delete the file and"
              + " try again");
    }
    Checksum known = checksum(fetch);
    record(
        fetch,
        node,
        fetched == null ? known : fetched.source(),
        fetched == null ? fetch.origin().mark() : fetched.mark(),
        size,
        context);
    return WorkEnd.done(
        fetch.volume()
            + " is there"
            + (known == null ? "; no checksum is known for it" : ", its checksum matches"));
  }

  /**
   * Waits until the file stops growing. Another PIVM instance may be writing the same file, which
   * Proxmox doesn't prevent.
   */
  private @Nullable Long written(String volume, String node, long from, WorkContext context) {
    long size = from;
    while (true) {
      context.pause(STILL);
      Long now = size(volume, node, context);
      if (now == null || now == size) {
        return now;
      }
      size = now;
    }
  }

  /** The checksum of the source file; null if not known. */
  static @Nullable Checksum checksum(ImageOperation.Fetch fetch) {
    String known = fetch.origin().checksum();
    return known == null ? null : Checksum.parse(known);
  }

  void record(
      ImageOperation.Fetch fetch,
      String node,
      @Nullable Checksum source,
      @Nullable String mark,
      long size,
      WorkContext context) {
    Proxmox proxmox = context.proxmox();
    records.add(
        new ImageRecord(
            cluster(proxmox),
            owner(fetch.storage(), node, proxmox),
            fetch.volume(),
            fetch.origin().os(),
            fetch.origin().version(),
            source,
            mark,
            size,
            context.now().getEpochSecond()));
  }

  void forget(String volume, String node, WorkContext context) {
    String storage = volume.substring(0, volume.indexOf(':'));
    Proxmox proxmox = context.proxmox();
    records.remove(cluster(proxmox), owner(storage, node, proxmox), volume);
  }

  private static String cluster(Proxmox proxmox) {
    return Objects.requireNonNullElse(ClusterIdentity.of(proxmox), "");
  }

  /** Returns the node name stored in a file's record; empty for shared storage. */
  static String owner(String storage, String node, Proxmox proxmox) {
    return status(storage, node, proxmox).flag("shared") ? "" : node;
  }

  private static Json.Obj status(String storage, String node, Proxmox proxmox) {
    return proxmox
        .call(ApiCall.get("/nodes/" + node + "/storage/" + storage + "/status"))
        .asObject();
  }
}
