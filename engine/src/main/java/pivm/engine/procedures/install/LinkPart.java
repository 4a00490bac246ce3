package pivm.engine.procedures.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/**
 * A symbolic link to install.
 *
 * @param place the link's actual location; {@code path} is the one shown to users
 * @param target the path that it points to
 */
public record LinkPart(Path place, String path, String target, boolean kept)
    implements InstallPart {

  @Override
  public String type() {
    return "link";
  }

  @Override
  public String name() {
    return path;
  }

  @Override
  public Inspection inspect() throws IOException {
    if (!Files.exists(place, LinkOption.NOFOLLOW_LINKS)) {
      return Inspection.of(State.MISSING);
    }
    boolean same =
        Files.isSymbolicLink(place) && Files.readSymbolicLink(place).toString().equals(target);
    return same
        ? Inspection.of(State.THERE)
        : new Inspection(State.BARRED, "a different file with this name already exists");
  }

  @Override
  public void make() throws IOException {
    Files.createDirectories(place.resolveSibling(""));
    Files.createSymbolicLink(place, Path.of(target));
  }

  @Override
  public String remove() throws IOException {
    if (Files.isSymbolicLink(place)) {
      Files.delete(place);
    }
    return "";
  }
}
