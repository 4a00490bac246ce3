package pivm.engine.kit;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.stream.IntStream;

/** Writes and reads archives of plain files in GNU tar's format. */
final class TarFile {
  private static final int BLOCK = 512;
  private static final int MODE = 100;
  private static final int SIZE = 124;
  private static final int CHECKSUM = 148;
  private static final int TYPE = 156;
  private static final int MAGIC = 257;
  private static final char FILE = '0';

  /** An entry whose content is the name of the next entry. */
  private static final char LONG_NAME = 'L';

  private TarFile() {}

  static byte[] write(KitFiles files, Instant at) {
    var archive =
        new ByteArrayOutputStream(
            files.below("").stream().mapToInt(name -> files.bytes(name).length + 4 * BLOCK).sum());
    for (String name : files.below("")) {
      byte[] path = (name + "\0").getBytes(StandardCharsets.UTF_8);
      if (path.length > MODE) {
        entry(archive, path, LONG_NAME, 0, at, path);
      }
      entry(archive, path, FILE, files.isExecutable(name) ? 0700 : 0600, at, files.bytes(name));
    }
    archive.writeBytes(new byte[2 * BLOCK]);
    return archive.toByteArray();
  }

  private static void entry(
      ByteArrayOutputStream archive, byte[] name, char type, int mode, Instant at, byte[] content) {
    byte[] header = new byte[BLOCK];
    System.arraycopy(name, 0, header, 0, Math.min(name.length, MODE));
    // Mode, owner, group, size, time, spaces in place of the checksum, and type.
    put(
        header,
        MODE,
        "%07o\0%07o\0%07o\0%011o\0%011o\0%8s%c"
            .formatted(mode, 0, 0, content.length, at.getEpochSecond(), "", type));
    put(header, MAGIC, "ustar  ");
    put(
        header,
        CHECKSUM,
        "%06o\0".formatted(IntStream.range(0, BLOCK).map(index -> header[index] & 0xff).sum()));
    archive.writeBytes(header);
    archive.writeBytes(content);
    archive.writeBytes(new byte[Math.floorMod(-content.length, BLOCK)]);
  }

  private static void put(byte[] header, int at, String text) {
    System.arraycopy(text.getBytes(StandardCharsets.US_ASCII), 0, header, at, text.length());
  }

  /**
   * @throws IllegalArgumentException if it isn't such an archive
   */
  static KitFiles read(byte[] archive) {
    var files = new KitFiles();
    String longName = null;
    int at = 0;
    while (at + BLOCK <= archive.length && archive[at] != 0) {
      int start = at + BLOCK;
      int size =
          text(archive, at + MAGIC, 5).equals("ustar")
              ? Integer.parseInt(text(archive, at + SIZE, 12).strip(), 8)
              : -1;
      if (size < 0 || size > archive.length - start) {
        throw new IllegalArgumentException("it contains no complete tar archive");
      }
      if (archive[at + TYPE] == FILE) {
        String name = longName == null ? text(archive, at, MODE) : longName;
        files.put(
            name.replaceFirst("^\\./", ""),
            Arrays.copyOfRange(archive, start, start + size),
            (Integer.parseInt(text(archive, at + MODE, 8).strip(), 8) & 0100) != 0);
      }
      longName = archive[at + TYPE] == LONG_NAME ? text(archive, start, size) : null;
      at = start + size + Math.floorMod(-size, BLOCK);
    }
    return files;
  }

  private static String text(byte[] archive, int at, int length) {
    return new String(archive, at, length, StandardCharsets.UTF_8).split("\0", 2)[0];
  }
}
