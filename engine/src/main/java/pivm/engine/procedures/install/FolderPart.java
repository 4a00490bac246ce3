package pivm.engine.procedures.install;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * A folder to install.
 *
 * @param place the folder's actual location; {@code path} is the one shown to users
 */
public record FolderPart(Path place, String path, String mode, boolean kept)
    implements InstallPart {

  @Override
  public String type() {
    return "folder";
  }

  @Override
  public String name() {
    return path;
  }

  @Override
  public Inspection inspect() {
    if (Files.isDirectory(place)) {
      return Inspection.of(State.THERE);
    }
    return Files.exists(place)
        ? new Inspection(State.BARRED, "a file with this name already exists")
        : Inspection.of(State.MISSING);
  }

  @Override
  public void make() throws IOException {
    Files.createDirectories(place);
    Files.setPosixFilePermissions(place, PosixFilePermissions.fromString(mode));
  }

  /** Removes the folder only if it is empty, so that files that PIVM didn't create are kept. */
  @Override
  public String remove() throws IOException {
    try {
      Files.deleteIfExists(place);
      return "";
    } catch (DirectoryNotEmptyException used) {
      return "it is not empty";
    }
  }
}
