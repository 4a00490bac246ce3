package pivm.simulator.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The plainest form of tar, for guests' files. */
public final class Tar {
  private static final int BLOCK = 512;

  private Tar() {}

  /** Files have no times here, so each content has a time of its own, in seconds since 1970. */
  public static long modified(GuestFile file) {
    return 1_750_000_000L + (file.content().hashCode() & 0xffffff);
  }

  /**
   * Packs the files at and below a path, with the folders that they imply.
   *
   * @param name the path's name in the archive
   */
  public static byte[] of(Map<String, GuestFile> files, String path, String name) {
    var out = new ByteArrayOutputStream();
    Set<String> folders = new HashSet<>();
    new TreeMap<>(files)
        .forEach((one, file) -> {
          if ((one + "/").startsWith(path + "/")) {
            String rest = one.substring(path.length());
            for (int at = rest.indexOf('/'); at >= 0; at = rest.indexOf('/', at + 1)) {
              if (folders.add(rest.substring(0, at))) {
                add(out, name + rest.substring(0, at + 1), '5', new GuestFile("", "0:0", "755"));
              }
            }
            add(out, name + rest, '0', file);
          }
        });
    out.writeBytes(new byte[2 * BLOCK]);
    return out.toByteArray();
  }

  private static void add(ByteArrayOutputStream out, String name, char type, GuestFile file) {
    String[] owner = file.owner().split(":", -1);
    byte[] content = file.bytes();
    String numbers =
        "%07o\0%07o\0%07o\0%011o\0%011o\0        %c"
            .formatted(
                Integer.parseInt(file.mode(), 8),
                Integer.parseInt(owner[0]),
                Integer.parseInt(owner[1]),
                content.length,
                modified(file),
                type);
    ByteBuffer header = ByteBuffer.allocate(BLOCK).put(0, Arrays.copyOf(name.getBytes(UTF_8), 100));
    header.put(100, numbers.getBytes(UTF_8)).put(257, "ustar  ".getBytes(UTF_8));
    int sum = IntStream.range(0, BLOCK).map(at -> header.get(at) & 0xff).sum();
    out.writeBytes(header.put(148, "%06o\0".formatted(sum).getBytes(UTF_8)).array());
    out.writeBytes(Arrays.copyOf(content, Math.ceilDiv(content.length, BLOCK) * BLOCK));
  }

  /** Returns the members by name. */
  public static Map<String, GuestFile> read(byte[] archive) {
    var files = new HashMap<String, GuestFile>();
    for (int at = 0; at + BLOCK <= archive.length && archive[at] != 0; ) {
      int size = number(archive, at + 124);
      files.put(
          new String(archive, at, 100, UTF_8).trim(),
          new GuestFile(
                  "",
                  number(archive, at + 108) + ":" + number(archive, at + 116),
                  Integer.toOctalString(number(archive, at + 100)))
              .with(Arrays.copyOfRange(archive, at + BLOCK, at + BLOCK + size)));
      at += (1 + Math.ceilDiv(size, BLOCK)) * BLOCK;
    }
    return files;
  }

  private static int number(byte[] archive, int at) {
    return Integer.parseInt(new String(archive, at, 12, UTF_8).replaceFirst("(?s)[ \0].*", ""), 8);
  }

  /** Returns a frame of zstd whose blocks aren't compressed (RFC 8878). */
  public static byte[] zstd(byte[] content) {
    var out = new ByteArrayOutputStream();
    out.writeBytes(HexFormat.of().parseHex("28b52ffd0038"));
    for (int at = 0; at < content.length; at += 1 << 16) {
      int size = Math.min(1 << 16, content.length - at);
      int header = size << 3 | (at + size == content.length ? 1 : 0);
      out.writeBytes(new byte[] {(byte) header, (byte) (header >> 8), (byte) (header >> 16)});
      out.write(content, at, size);
    }
    return out.toByteArray();
  }
}
