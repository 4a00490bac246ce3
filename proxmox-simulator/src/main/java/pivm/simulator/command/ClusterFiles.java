package pivm.simulator.command;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Guest;
import pivm.simulator.state.Node;

/**
 * Writes the cluster's files in the layout of {@code /etc/pve} (pve-cluster, {@code src/pmxcfs}).
 * Updates only files that have changed.
 */
public final class ClusterFiles {
  private final Path root;
  private final Map<Path, String> written = new HashMap<>();

  /** The nodes that have their folders. */
  private final Set<String> nodes = new HashSet<>();

  public ClusterFiles(Path root) {
    this.root = root;
  }

  public Path root() {
    return root;
  }

  /**
   * Updates the folder. The caller must hold the cluster's lock.
   *
   * @throws UncheckedIOException if the folder can't be written
   */
  public void write(Cluster cluster) {
    Set<Path> wanted = new HashSet<>();
    try {
      for (var node : cluster.nodes()) {
        if (nodes.add(node.name())) {
          for (String folder : new String[] {"qemu-server", "lxc"}) {
            Files.createDirectories(root.resolve("nodes").resolve(node.name()).resolve(folder));
          }
          links(cluster);
        }
      }
      for (var guest : cluster.guests()) {
        Path path = path(guest);
        wanted.add(path);
        // The configuration caches its digest, so the file's text only has to be regenerated after
        // a change.
        put(path, guest.config().digest(), guest.config()::text);
      }
      FileTexts.all(cluster)
          .forEach((name, text) -> {
            Path path = root.resolve(name);
            wanted.add(path);
            put(path, text, () -> text);
          });
      for (Path path : Set.copyOf(written.keySet())) {
        if (!wanted.contains(path)) {
          written.remove(path);
          Files.deleteIfExists(path);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(root + " cannot be written", e);
    }
  }

  private Path path(Guest guest) {
    return root.resolve("nodes")
        .resolve(guest.node())
        .resolve(guest.kind().folder())
        .resolve(guest.vmid() + ".conf");
  }

  private void put(Path path, String mark, java.util.function.Supplier<String> text) {
    if (mark.equals(written.get(path))) {
      return;
    }
    try {
      if (!written.containsKey(path)) {
        Files.createDirectories(path.resolveSibling("x").getParent());
      }
      Path temporary = path.resolveSibling(path.getFileName() + ".tmp.sim");
      Files.writeString(temporary, text.get());
      Files.move(
          temporary, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw new UncheckedIOException(path + " cannot be written", e);
    }
    written.put(path, mark);
  }

  /** Creates the links to the first node's folder. */
  private void links(Cluster cluster) throws IOException {
    Node first = cluster.nodes().iterator().next();
    link("local", "nodes/" + first.name());
    link("qemu-server", "nodes/" + first.name() + "/qemu-server");
    link("lxc", "nodes/" + first.name() + "/lxc");
  }

  private void link(String name, String target) throws IOException {
    try {
      Files.createSymbolicLink(root.resolve(name), Path.of(target));
    } catch (FileAlreadyExistsException e) {
      return;
    }
  }
}
