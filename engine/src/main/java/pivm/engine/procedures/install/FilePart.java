package pivm.engine.procedures.install;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.zip.CRC32;
import pivm.proxmox.files.AtomicFile;

/**
 * A file to install.
 *
 * @param place the file's actual location; {@code path} is the one shown to users
 * @param written checksum of the text that set-up last wrote; empty if none. A file that was edited
 *     since is not changed
 * @param kept true if it belongs to the operator once it has been created; such a file is never
 *     overwritten, and remains after an uninstall
 */
public record FilePart(
    Path place, String path, String text, String mode, String written, boolean kept)
    implements InstallPart {

  @Override
  public String type() {
    return "file";
  }

  @Override
  public String name() {
    return path;
  }

  @Override
  public String detail() {
    return kept ? "" : mark(text);
  }

  /**
   * Returns a checksum to detect edits. The checksum doesn't need to be cryptographic, because
   * nobody would benefit from forging it.
   */
  private static String mark(String text) {
    var sum = new CRC32();
    sum.update(text.getBytes(StandardCharsets.UTF_8));
    return Long.toHexString(sum.getValue()) + "-" + text.length();
  }

  @Override
  public Inspection inspect() throws IOException {
    if (!Files.exists(place)) {
      return Inspection.of(State.MISSING);
    }
    String now = kept ? text : Files.readString(place);
    if (now.equals(text)) {
      return Inspection.of(State.THERE);
    }
    return written.isEmpty() || written.equals(mark(now))
        ? new Inspection(State.OTHER, "its content differs")
        : new Inspection(
            State.BARRED,
            "it was edited, so it is kept; to restore the original, delete the file and run this command again");
  }

  @Override
  public void make() throws IOException {
    replace(place, text, PosixFilePermissions.fromString(mode));
  }

  /** Replaces the file atomically: readers see the old or the new text, never a part of it. */
  private static void replace(Path place, String text, Set<PosixFilePermission> mode)
      throws IOException {
    Path folder = place.toAbsolutePath().getParent();
    if (folder == null) {
      throw new IOException(place + " is not a file");
    }
    Files.createDirectories(folder);
    AtomicFile.replace(place, text.getBytes(StandardCharsets.UTF_8), mode);
  }

  @Override
  public String remove() throws IOException {
    Files.deleteIfExists(place);
    return "";
  }
}
