package pivm.engine.procedures.kit;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import pivm.engine.store.Folders;
import pivm.engine.store.OwnerOnly;

/**
 * A folder or mount on this machine. It is never created: it may be missing because its share isn't
 * mounted.
 */
public record KitFolder(Path path) implements KitDestination {
  @Override
  public List<String> list() throws IOException {
    if (!Files.isDirectory(path)) {
      throw new IOException("there is no such folder; mount or create it");
    }
    return Folders.names(path);
  }

  @Override
  public void write(String name, byte[] content) throws IOException {
    OwnerOnly.replace(path.resolve(name), content);
  }

  @Override
  public byte[] read(String name) throws IOException {
    try (InputStream stream = Files.newInputStream(path.resolve(name))) {
      return stream.readNBytes(KitFiles.MOST_BYTES + 1);
    }
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(path.resolve(name));
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
