package pivm.engine.manifests;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;
import pivm.engine.store.FileFailure;
import pivm.engine.text.UserText;
import pivm.proxmox.files.AtomicFile;

/**
 * Writes files atomically: readers never see an incomplete file, even after a kill or power
 * failure. Links are preserved, as are the owner, group and permissions of a file. Read-only files
 * are not written.
 */
public final class SafeFile {

  /** Thrown if another user or program has changed the file since it was read. */
  public static final class Changed extends IOException {
    private final Path file;

    Changed(Path file) {
      super(file + " was changed by another user or program");
      this.file = file;
    }

    public Path file() {
      return file;
    }
  }

  /** Reads a file as {@link UserText#decode} does. A failure names the file. */
  public static String read(Path file) throws IOException {
    try {
      return UserText.decode(Files.readAllBytes(file));
    } catch (IOException failed) {
      throw FileFailure.of(file, failed);
    }
  }

  /** Reads a file that isn't written again, without its byte order mark. */
  public static String readWithoutMark(Path file) throws IOException {
    return UserText.withoutMark(read(file));
  }

  /** Writes a file and replaces any earlier content. */
  public static void write(Path file, String text) throws IOException {
    put(file, null, text);
  }

  /**
   * Replaces the text of a file that was read before.
   *
   * @param before the text that was read; ignored if the file did not exist then
   * @throws Changed if the file has changed since; nothing is written then
   */
  public static void replace(Path file, String before, String text) throws IOException {
    put(file, before, text);
  }

  private static void put(Path file, @Nullable String before, String text) throws IOException {
    try {
      putWhole(file, before, text);
    } catch (IOException failed) {
      throw FileFailure.of(file, failed);
    }
  }

  private static void putWhole(Path named, @Nullable String before, String text)
      throws IOException {
    Path file = Files.isSymbolicLink(named) ? named.toRealPath() : named.toAbsolutePath();
    boolean exists = Files.exists(file);
    // Root could replace a device, such as /dev/null.
    if (exists && !Files.isRegularFile(file) && !Files.isDirectory(file)) {
      throw new FileSystemException(named.toString(), null, "it is no ordinary file");
    }
    if (exists && !mayBeWritten(file)) {
      throw new FileSystemException(named.toString(), null, "it is read-only");
    }
    Files.createDirectories(file.resolveSibling(""));
    byte[] content = text.getBytes(StandardCharsets.UTF_8);
    AtomicFile.Finish finish =
        fresh -> {
          boolean alike = !exists || copyAttributes(fresh, file);
          if (!exists) {
            Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString("rw-r--r--"));
          }
          if (before != null && exists && !read(file).equals(before)) {
            throw new Changed(named);
          }
          return alike;
        };
    if (!AtomicFile.replace(file, content, finish)) {
      // Only the file's owner could create a replacement with the same ownership and permissions,
      // so the file is overwritten in place instead.
      AtomicFile.overwrite(file, content);
    }
  }

  /** Root could write to read-only files, but PIVM leaves them alone. */
  private static boolean mayBeWritten(Path file) throws IOException {
    return Files.isWritable(file)
        && Files.getPosixFilePermissions(file).stream()
            .anyMatch(one -> one.name().endsWith("_WRITE"));
  }

  /**
   * Copies owner, group and permissions from the old file; returns false if that isn't possible.
   */
  private static boolean copyAttributes(Path fresh, Path file) throws IOException {
    PosixFileAttributes old = Files.readAttributes(file, PosixFileAttributes.class);
    PosixFileAttributes own = Files.readAttributes(fresh, PosixFileAttributes.class);
    var view = Files.getFileAttributeView(fresh, PosixFileAttributeView.class);
    try {
      if (!own.group().equals(old.group())) {
        view.setGroup(old.group());
      }
      if (!own.owner().equals(old.owner())) {
        view.setOwner(old.owner());
      }
      view.setPermissions(old.permissions());
      return true;
    } catch (FileSystemException notOurs) {
      return false;
    }
  }

  /** Returns the reason why a file can't be read or written, as text. */
  public static String why(Exception cause) {
    return switch (cause) {
      case NoSuchFileException _ -> "there is no such file";
      case AccessDeniedException _ -> "access denied";
      case FileSystemException file when file.getReason() == null -> "it can't be read or written";
      case IOException other -> FileFailure.reason(other);
      default -> cause.getCause() instanceof IOException inner ? why(inner) : cause.toString();
    };
  }

  private SafeFile() {}
}
