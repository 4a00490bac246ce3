package pivm.engine.observe.files;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import pivm.engine.model.inventory.TextDigest;

/** Contents by their checksums, in a private file that has no name, so that no kill leaves it. */
final class Spool implements Closeable {
  /** Unlike /tmp, it is not in memory. */
  private static final Path ON_DISK = Path.of("/var/tmp");

  private static final long RESERVE = 256L << 20;

  private record Place(long start, long size) {}

  private final Map<String, Place> places = new HashMap<>();
  private final FileStore disk;
  private final FileChannel file;

  Spool() throws IOException {
    String chosen = System.getenv("TMPDIR");
    Path path =
        chosen != null && Files.isWritable(Path.of(chosen))
            ? Files.createTempFile(Path.of(chosen), "pivm-", "")
            : Files.isWritable(ON_DISK)
                ? Files.createTempFile(ON_DISK, "pivm-", "")
                : Files.createTempFile("pivm-", "");
    disk = Files.getFileStore(path.resolveSibling("."));
    file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
    Files.delete(path);
  }

  /** Reads a content to its end, and returns its checksum. */
  String add(InputStream content, long size) throws IOException {
    if (size > disk.getUsableSpace() - RESERVE) {
      throw new IOException("this machine has no room for it; set TMPDIR to a folder that has");
    }
    long start = file.position();
    String checksum = pass(content, size, Channels.newOutputStream(file));
    places.put(checksum, new Place(start, size));
    return checksum;
  }

  /** Returns the checksum of what it has passed on. */
  static String pass(InputStream content, long size, OutputStream to) throws IOException {
    MessageDigest digest = TextDigest.sha256();
    if (content.transferTo(new DigestOutputStream(to, digest)) != size) {
      throw new IOException("it arrived incomplete");
    }
    return HexFormat.of().formatHex(digest.digest());
  }

  void copy(String checksum, OutputStream to) throws IOException {
    Place place = Objects.requireNonNull(places.get(checksum));
    WritableByteChannel out = Channels.newChannel(to);
    for (long done = 0; done < place.size(); ) {
      done += file.transferTo(place.start() + done, place.size() - done, out);
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
