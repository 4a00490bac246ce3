package pivm.engine.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import pivm.proxmox.files.AtomicFile;

/** Creates files and folders that only their owner can read, if the file system supports this. */
public final class OwnerOnly {

  private OwnerOnly() {}

  /** Opens a file for reading and writing, and creates it and its folder if necessary. */
  public static FileChannel open(Path file) throws IOException {
    Path folder = file.toAbsolutePath().resolveSibling("");
    makeFolder(folder);
    return FileChannel.open(
        file,
        EnumSet.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
        attributes(folder, "rw-------"));
  }

  /** Creates a folder with a unique name. */
  public static Path freshFolder(Path in) throws IOException {
    makeFolder(in);
    return Files.createTempDirectory(in, ".new-", attributes(in, "rwx------"));
  }

  /** Writes the complete text. */
  public static void write(FileChannel file, String text) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    while (bytes.hasRemaining()) {
      file.write(bytes);
    }
  }

  /**
   * Reads a file. Tolerates a character that was only partly written because the process was
   * killed.
   */
  static String text(Path file) throws IOException {
    return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
  }

  /** Creates a folder and its missing parents. */
  public static void makeFolder(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      Files.createDirectories(folder, attributes(folder, "rwx------"));
    }
  }

  private static FileAttribute<?>[] attributes(Path near, String mode) {
    return near.getFileSystem().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))
        }
        : new FileAttribute<?>[0];
  }

  /**
   * Replaces a file atomically, so that a kill or power failure can't leave an incomplete file.
   * Creates the file's folder if necessary.
   */
  public static void replace(Path file, String text) throws IOException {
    replace(file, text.getBytes(StandardCharsets.UTF_8));
  }

  /** Variant for binary content. */
  public static void replace(Path file, byte[] content) throws IOException {
    try {
      makeFolder(file.toAbsolutePath().resolveSibling(""));
      AtomicFile.replace(file, content);
    } catch (IOException failed) {
      throw FileFailure.of(file, failed);
    }
  }
}
