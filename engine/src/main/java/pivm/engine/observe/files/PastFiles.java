package pivm.engine.observe.files;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.Proxmox;
import pivm.proxmox.TimeSource;
import pivm.proxmox.command.NodeShell;

/** The one way to the files in snapshots and backups. It checks no rights. Thread-safe. */
public record PastFiles(Proxmox proxmox, NodeShell shell, TimeSource time) {

  /**
   * Reads a path with its content.
   *
   * @throws IOException with a fragment that may hold the guest's own words
   */
  public FileTree fetch(PastState state, String path) throws IOException, InterruptedException {
    return FileTree.read(reader(state), path, true);
  }

  /** Describes a path as cheaply as the source allows; null if it isn't there. */
  public @Nullable FileEntry look(PastState state, String path)
      throws IOException, InterruptedException {
    try (FileTree tree = FileTree.read(reader(state), path, false)) {
      return tree.summary();
    }
  }

  private Gathered.Reader reader(PastState state) throws IOException {
    if (state.obstacle() != null) {
      throw new IOException(state.obstacle());
    }
    return switch (state.kind()) {
      case SNAPSHOT ->
          new NodeExtraction(
              shell, state.node(), List.of("snapshot", "" + state.vmid(), state.name()));
      case ARCHIVE -> new NodeExtraction(shell, state.node(), List.of("archive", state.name()));
      case SERVER -> new ServerExtraction(new FileRestoreApi(proxmox, shell, time, state));
    };
  }
}
