package pivm.engine.observe.files;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.observe.SavedConfig;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.config.GuestConfig;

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
      case ARCHIVE ->
          withoutExcluded(
              state, new NodeExtraction(shell, state.node(), List.of("archive", state.name())));
      case SERVER ->
          withoutExcluded(
              state, new ServerExtraction(new FileRestoreApi(proxmox, shell, time, state)));
    };
  }

  /**
   * Of a mount point that isn't backed up, a backup has the empty folder beneath it, whose owner
   * and mode were never the mount's (pve-container, src/PVE/VZDump/LXC.pm).
   */
  private Gathered.Reader withoutExcluded(PastState backup, Gathered.Reader reader) {
    return into -> {
      reader.read(into);
      FileEntry first = into.entries.isEmpty() ? null : into.entries.firstEntry().getValue();
      if (backup.type() == GuestType.QEMU
          || (first != null && first.kind() != FileEntry.Kind.FOLDER)) {
        return;
      }
      List<GuestDisk> mounts = mounts(backup);
      for (String path : into.paths) {
        GuestDisk own =
            mounts.stream()
                .filter(one -> GuestPath.isWithin(path, mountPath(one)))
                .max(Comparator.comparingInt(one -> mountPath(one).length()))
                .orElse(null);
        if (own != null && !own.inBackup()) {
          throw new IOException(excluded(own));
        }
        for (GuestDisk mount : mounts) {
          if (!mount.inBackup() && GuestPath.isWithin(mountPath(mount), path)) {
            into.entries.keySet().removeIf(one -> GuestPath.isWithin(one, mountPath(mount)));
            into.omissions.add(excluded(mount));
          }
        }
      }
    };
  }

  private List<GuestDisk> mounts(PastState backup) throws IOException {
    try {
      GuestConfig saved = SavedConfig.read(proxmox, backup.name(), backup.type(), backup.node());
      return saved == null ? List.of() : GuestDisk.of(saved);
    } catch (ProxmoxException failed) {
      throw new IOException(String.valueOf(failed.getMessage()).strip(), failed);
    }
  }

  private static String mountPath(GuestDisk mount) {
    return Objects.requireNonNullElse(mount.mountPath(), "/");
  }

  private static String excluded(GuestDisk mount) {
    return "the mount point " + mountPath(mount) + " wasn't backed up";
  }
}
