package pivm.engine.run.workers.image;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.manifest.Checksum;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.RecordCodec.Adapter;
import pivm.proxmox.files.AtomicFile;
import pivm.proxmox.json.JsonText;

/**
 * The cached files for one URL: a metadata file and the partial or complete download. Writes are
 * not synced to disk. After a reboot, complete files are therefore verified by their checksum, and
 * partial ones are discarded.
 */
final class CacheEntry {
  private static final int LARGEST_FACTS = 1 << 16;

  private static final int LONGEST_END = 200;

  /** The machine's boot id (random(4)); null if not available. */
  private static final @Nullable String BOOT = boot();

  private static final RecordCodec CODEC =
      RecordCodec.COMMON.with(Adapter.text(Checksum.class, Checksum::parse));

  /**
   * The content of the metadata file. The size and the checksums are null until the download is
   * complete.
   *
   * @param boot the boot id at the time of writing
   */
  private record Metadata(
      @Nullable Long size,
      @Nullable Checksum source,
      @Nullable Checksum stored,
      @Nullable String mark,
      @Nullable String boot) {
    static final Metadata NONE = new Metadata(null, null, null, null, null);

    boolean ofThisBoot() {
      return BOOT != null && BOOT.equals(boot);
    }
  }

  private final Path folder;
  private final String key;
  private final String name;

  CacheEntry(Path folder, String url, String name) {
    this.folder = folder;
    this.key = TextDigest.of(url + "\n" + name, 8);
    this.name = name;
  }

  /** The partially downloaded file, before any decompression. */
  Path part() {
    return folder.resolve(key + ".part");
  }

  /** The file that is being decompressed. */
  Path unpacking() {
    return folder.resolve(key + ".unpacking");
  }

  /** The complete file, verified and decompressed. */
  Path completeFile() {
    // The length limit applies to the whole name, including the prefix.
    String end = name.substring(Math.max(0, name.length() - LONGEST_END));
    return folder.resolve(key + "-" + end);
  }

  private Path facts() {
    return folder.resolve(key + ".json");
  }

  /** The ETag or date of the partial download; null if it can't be resumed. */
  @Nullable String partMark() {
    Metadata metadata = read();
    return metadata.ofThisBoot() ? metadata.mark() : null;
  }

  private static @Nullable String boot() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
    } catch (IOException unknown) {
      return null;
    }
  }

  void startPart(@Nullable String mark) throws IOException {
    Files.deleteIfExists(completeFile());
    write(new Metadata(null, null, null, mark, BOOT));
  }

  /** Returns the complete file if it matches the request; null if it must be downloaded. */
  @Nullable FetchedFile known(@Nullable Checksum checksum, @Nullable String mark)
      throws InterruptedException {
    Metadata metadata = read();
    Long size = metadata.size();
    Checksum source = metadata.source();
    Checksum stored = metadata.stored();
    if (size == null || source == null || stored == null || !sameSize(size)) {
      return null;
    }
    String storedMark = metadata.mark();
    boolean wanted =
        checksum == null ? mark != null && mark.equals(storedMark) : checksum.equals(source);

    if (!wanted || !(metadata.ofThisBoot() || isStill(stored))) {
      return null;
    }
    return new FetchedFile(completeFile(), size, source, stored, checksum != null, storedMark);
  }

  /** After a crash, the file may not have been written to disk completely. */
  private boolean isStill(Checksum stored) throws InterruptedException {
    try {
      return StreamHasher.of(completeFile(), stored.algorithm()).equals(stored);
    } catch (IOException unreadable) {
      return false;
    }
  }

  private boolean sameSize(long size) {
    try {
      return Files.size(completeFile()) == size;
    } catch (IOException absent) {
      return false;
    }
  }

  /** Moves a finished file to its final name. */
  void finish(Path finished, FetchedFile file) throws IOException {
    Files.move(
        finished,
        completeFile(),
        StandardCopyOption.ATOMIC_MOVE,
        StandardCopyOption.REPLACE_EXISTING);
    write(new Metadata(file.size(), file.source(), file.stored(), file.mark(), BOOT));
  }

  void discardPart() throws IOException {
    Files.deleteIfExists(part());
    Files.deleteIfExists(unpacking());
    Files.deleteIfExists(facts());
  }

  private Metadata read() {
    try {
      if (Files.size(facts()) > LARGEST_FACTS) {
        return Metadata.NONE;
      }
      return CODEC.read(Metadata.class, JsonText.read(Files.readString(facts())).asObject());
    } catch (IOException | JsonText.Malformed | IllegalArgumentException unusable) {
      return Metadata.NONE;
    }
  }

  private void write(Metadata metadata) throws IOException {
    String text = JsonText.write(CODEC.write(metadata)) + "\n";
    AtomicFile.replace(facts(), text.getBytes(StandardCharsets.UTF_8));
  }
}
