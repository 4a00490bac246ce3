package pivm.engine.procedures.kit;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/** Writes and reads archives of plain files in GNU tar's format. */
final class TarFile {
  private TarFile() {}

  static byte[] write(KitFiles files, Instant at) {
    var archive = new ByteArrayOutputStream();
    try (var tar = new TarArchiveOutputStream(archive, "UTF-8")) {
      tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_GNU);
      for (String name : files.below("")) {
        var entry = new TarArchiveEntry(name);
        entry.setMode(files.isExecutable(name) ? 0700 : 0600);
        entry.setModTime(at.toEpochMilli());
        entry.setSize(files.bytes(name).length);
        tar.putArchiveEntry(entry);
        tar.write(files.bytes(name));
        tar.closeArchiveEntry();
      }
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return archive.toByteArray();
  }

  /**
   * @throws IllegalArgumentException if it isn't such an archive
   */
  static KitFiles read(byte[] archive) {
    var files = new KitFiles();
    try (var tar = new TarArchiveInputStream(new ByteArrayInputStream(archive), "UTF-8")) {
      for (var entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
        // isFile() is also true for links and devices. A sparse file unpacks to any size.
        if (entry.getLinkFlag() == TarArchiveEntry.LF_NORMAL && !entry.isSparse()) {
          files.put(
              entry.getName().replaceFirst("^\\./", ""),
              tar.readAllBytes(),
              (entry.getMode() & 0100) != 0);
        }
      }
    } catch (IOException | StackOverflowError damaged) {
      // The library follows a chain of long names by recursion.
      throw new IllegalArgumentException("it contains no complete tar archive", damaged);
    }
    return files;
  }
}
