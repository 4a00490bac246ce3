package pivm.engine.run.workers.image;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.image.Compression;
import pivm.engine.kinds.image.WebAddresses;
import pivm.engine.model.manifest.Checksum;
import pivm.engine.model.manifest.ImageSource;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.TimeSource;

/**
 * Downloads files into the cache: resumes interrupted downloads, verifies checksums and
 * decompresses.
 */
public final class ImageFetcher {
  private static final int TRIES_WITHOUT_PROGRESS = 4;

  /**
   * The amount of disk space that is always kept free, so that the state folder can still be
   * written.
   */
  private static final long SPARE = 64L << 20;

  /** Maximum size of a file if the server doesn't report its length. */
  private static final long LARGEST_WITHOUT_LENGTH = 16L << 30;

  private static final long CHECK_ROOM_EVERY = 64L << 20;

  /**
   * For larger writes, Linux takes large blocks of memory. A VM returns those to its host when they
   * are free, and getting them back can halve the speed.
   */
  private static final int LARGEST_WRITE = 32 << 10;

  private final WebClient web;
  private final ImageCache cache;
  private final TimeSource time;
  private final @Nullable LocalImages local;

  /**
   * @param local null to fetch only from the web
   */
  public ImageFetcher(
      WebClient web, ImageCache cache, TimeSource time, @Nullable LocalImages local) {
    this.local = local;
    this.web = web;
    this.cache = cache;
    this.time = time;
  }

  /**
   * A file to download.
   *
   * @param name file name after decompression
   * @param packed compression of the source
   * @param checksum checksum of the download; null if not known
   * @param mark ETag or date of the current version; null if not known
   * @param size size of the download in bytes; null if not known
   */
  public record FetchRequest(
      String url,
      String name,
      Compression packed,
      @Nullable Checksum checksum,
      @Nullable String mark,
      @Nullable Long size) {}

  /**
   * Downloads a file, or returns the cached one if it matches the request.
   *
   * @param log receives a message if there is a problem, for example if the download is retried
   * @throws WebException if the download fails, the file is not the expected one, or the disk is
   *     full
   * @throws InterruptedException if the thread is interrupted; the partial download is kept
   */
  public FetchedFile fetch(FetchRequest request, TransferProgress progress, Consumer<String> log)
      throws WebException, InterruptedException {
    try {
      CacheEntry entry = cache.entry(request.url(), request.name());
      FetchedFile known = entry.known(request.checksum(), request.mark());
      ImageSource.Local source = ImageSource.Local.of(request.url());
      if (known == null && source != null && local != null) {
        return copied(local.file(source), request, entry);
      }
      return known == null ? persistently(request, entry, progress, log) : known;
    } catch (WebException known) {
      throw known;
    } catch (IOException failed) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      if (isFull(failed)) {
        throw diskFull(request, failed);
      }
      throw new WebException(
          "the cache " + cache.folder() + " can't be used: " + failed.getMessage(), true, failed);
    }
  }

  /**
   * A build may rewrite the file at any time, so a copy is checked against the plan, and uploaded.
   */
  private FetchedFile copied(Path file, FetchRequest request, CacheEntry entry)
      throws IOException, InterruptedException {
    entry.startPart(null);
    checkSpace(request.url(), Files.size(file));
    Files.copy(file, entry.part(), StandardCopyOption.REPLACE_EXISTING);
    Checksum source =
        StreamHasher.of(entry.part(), Objects.requireNonNull(request.checksum()).algorithm());
    verify(request, entry, source);
    return unpacked(request, entry, source, null);
  }

  /** Detects a full disk or quota by the system's error message (ENOSPC, EDQUOT). */
  private static boolean isFull(IOException failed) {
    String message = String.valueOf(failed.getMessage());
    return message.contains("No space left on device") || message.contains("Disk quota exceeded");
  }

  /**
   * Deletes the partial download if the disk is full, because PIVM's own state is on the same disk.
   */
  private WebException diskFull(FetchRequest request, IOException failed) {
    try {
      cache.entry(request.url(), request.name()).discardPart();
    } catch (IOException stays) {
      failed.addSuppressed(stays);
    }
    return new WebException(
        WebAddresses.shown(request.url())
            + " does not fit: the disk of "
            + cache.folder()
            + " is full, so the partial download was deleted; free up space or change STATE_DIR",
        true,
        failed);
  }

  private FetchedFile persistently(
      FetchRequest request, CacheEntry entry, TransferProgress progress, Consumer<String> log)
      throws IOException, InterruptedException {
    int tries = 0;
    while (true) {
      long before = received(entry);
      try {
        return attempt(request, entry, progress);
      } catch (WebException broken) {
        tries = received(entry) > before ? 1 : tries + 1;
        if (broken.lasting() || tries >= TRIES_WITHOUT_PROGRESS) {
          throw broken;
        }
        log.accept(broken.getMessage() + "; trying again");
        time.sleep(Duration.ofMillis(500L << tries));
      }
    }
  }

  private static long received(CacheEntry entry) throws IOException {
    return Files.exists(entry.part()) ? Files.size(entry.part()) : 0;
  }

  private FetchedFile attempt(FetchRequest request, CacheEntry entry, TransferProgress progress)
      throws IOException, InterruptedException {
    URI address = WebAddresses.parse(request.url());
    if (address == null) {
      throw new WebException(
          WebAddresses.shown(request.url()) + " is not a valid address", true, null);
    }
    String mark = entry.partMark();
    long have = mark == null ? 0 : received(entry);
    Checksum source;
    try (WebAnswer answer = web.file(address, have, mark, request.checksum() != null)) {
      if (answer.from() == 0) {
        entry.startPart(answer.head().mark());
      }
      mark = answer.head().mark();
      source = receive(request, entry, answer, progress);
    }
    verify(request, entry, source);
    return unpacked(request, entry, source, mark);
  }

  private Checksum receive(
      FetchRequest request, CacheEntry entry, WebAnswer answer, TransferProgress progress)
      throws IOException, InterruptedException {
    String shown = WebAddresses.shown(request.url());
    refuseText(answer.head().type(), shown);
    Long total = answer.head().length();
    checkSpace(shown, total == null ? 0 : total - answer.from());
    String algorithm = request.checksum() == null ? "sha256" : request.checksum().algorithm();
    try (var hashing = new StreamHasher(algorithm);
        FileChannel part =
            FileChannel.open(
                entry.part(),
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE)) {
      part.truncate(answer.from());
      hashAgain(part, hashing);
      long done = copy(request, answer, part, hashing, progress);
      if (total != null && done < total) {
        throw new WebException(
            "the download of " + shown + " ended after " + done + " of " + total + " bytes",
            false,
            null);
      }
      return hashing.end();
    }
  }

  private static void hashAgain(FileChannel part, StreamHasher hashing)
      throws IOException, InterruptedException {
    while (part.position() < part.size()) {
      byte[] buffer = hashing.buffer();
      int length = part.read(ByteBuffer.wrap(buffer));
      hashing.hash(buffer, length);
    }
  }

  private long copy(
      FetchRequest request,
      WebAnswer answer,
      FileChannel part,
      StreamHasher hashing,
      TransferProgress progress)
      throws IOException, InterruptedException {
    String shown = WebAddresses.shown(request.url());
    Long total = answer.head().length();
    long done = answer.from();
    long checked = done;
    while (true) {
      byte[] buffer = hashing.buffer();
      int length = read(answer, buffer, request);
      if (length < 0) {
        return done;
      }
      if (done == 0) {
        refusePage(buffer, length, shown);
      }
      for (int written = 0; written < length; ) {
        written +=
            part.write(ByteBuffer.wrap(buffer, written, Math.min(length - written, LARGEST_WRITE)));
      }
      hashing.hash(buffer, length);
      done += length;
      if (done - checked > CHECK_ROOM_EVERY) {
        checked = done;
        checkRemainingSpace(shown);
        checkLength(request, done, total, shown);
      }
      progress.at(done, total == null ? -1 : total);
    }
  }

  private static int read(WebAnswer answer, byte[] buffer, FetchRequest request)
      throws WebException {
    try {
      return answer.body().read(buffer);
    } catch (SocketTimeoutException slow) {
      throw WebClient.failure(
          URI.create(WebAddresses.shown(request.url()).replace("?…", "")), slow);
    } catch (IOException broken) {
      if (answer.head().length() != null) {
        // The connection was closed early. The caller detects this because bytes are missing.
        return -1;
      }
      throw WebClient.failure(
          URI.create(WebAddresses.shown(request.url()).replace("?…", "")), broken);
    }
  }

  /**
   * Stops a download that exceeds the expected size. Without a reported length, a server could send
   * data forever.
   */
  private static void checkLength(
      FetchRequest request, long done, @Nullable Long total, String shown) throws WebException {
    Long size = request.size();
    if (total == null && size != null && done > size) {
      throw new WebException(
          shown + " is larger than the announced " + size + " bytes", true, null);
    }
    if (total == null && done > LARGEST_WITHOUT_LENGTH) {
      throw new WebException(
          shown
              + " doesn't report its size and exceeds "
              + SpelledNumbers.fileSize(LARGEST_WITHOUT_LENGTH)
              + "; use another URL",
          true,
          null);
    }
  }

  private static void refuseText(String type, String shown) throws WebException {
    if (type.equals("text/html") || type.equals("application/xhtml+xml")) {
      throw new WebException(shown + " is a web page, not an image; check the url", true, null);
    }
  }

  private static void refusePage(byte[] bytes, int length, String shown) throws WebException {
    String start =
        new String(bytes, 0, Math.min(length, 64), StandardCharsets.ISO_8859_1)
            .strip()
            .toLowerCase(Locale.ROOT);
    if (start.startsWith("<!doctype html") || start.startsWith("<html")) {
      refuseText("text/html", shown);
    }
  }

  private void checkRemainingSpace(String shown) throws IOException {
    if (cache.free() < SPARE) {
      throw new IOException(
          shown + ": No space left on device (only PIVM's safety margin remains)");
    }
  }

  private void checkSpace(String shown, long needed) throws IOException {
    long free = cache.free();
    if (needed + SPARE > free) {
      throw new WebException(
          shown
              + " does not fit: it needs "
              + needed
              + " bytes, but "
              + cache.folder()
              + " has only "
              + free
              + " available; free up space or change STATE_DIR",
          true,
          null);
    }
  }

  private static void verify(FetchRequest request, CacheEntry entry, Checksum source)
      throws IOException {
    if (request.checksum() != null && !request.checksum().equals(source)) {
      entry.discardPart();
      throw new WebException(
          WebAddresses.shown(request.url())
              + " is not the expected file: its checksum is "
              + source
              + " instead of "
              + request.checksum()
              + "; nothing was stored",
          true,
          null);
    }
  }

  private FetchedFile unpacked(
      FetchRequest request, CacheEntry entry, Checksum source, @Nullable String mark)
      throws IOException, InterruptedException {
    boolean known = request.checksum() != null;
    if (request.packed() == Compression.NONE) {
      var facts =
          new FetchedFile(entry.completeFile(), received(entry), source, source, known, mark);
      entry.finish(entry.part(), facts);
      return facts;
    }
    String shown = WebAddresses.shown(request.url());
    Checksum stored;
    try {
      stored =
          Unpacker.unpack(
              entry.part(), entry.unpacking(), request.packed(), _ -> checkRemainingSpace(shown));
    } catch (IOException wrong) {
      if (isFull(wrong)) {
        throw wrong;
      }
      entry.discardPart();
      throw new WebException(shown + " " + wrong.getMessage(), true, wrong);
    }
    var facts =
        new FetchedFile(
            entry.completeFile(), Files.size(entry.unpacking()), source, stored, known, mark);
    entry.finish(entry.unpacking(), facts);
    Files.deleteIfExists(entry.part());
    return facts;
  }
}
