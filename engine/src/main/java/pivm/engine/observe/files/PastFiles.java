package pivm.engine.observe.files;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.observe.SavedConfig;
import pivm.proxmox.ApiCall;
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
    Gathered.Reader reader =
        switch (state.kind()) {
          case SNAPSHOT ->
              new NodeExtraction(
                  shell, state.node(), List.of("snapshot", "" + state.vmid(), state.name()));
          case ARCHIVE -> new NodeExtraction(shell, state.node(), List.of("archive", state.name()));
          case SERVER -> new ServerExtraction(new FileRestoreApi(proxmox, shell, time, state));
        };
    return state.allMounts() || state.type() == GuestType.QEMU
        ? reader
        : withoutExcluded(state, reader);
  }

  /**
   * Of a mount point that isn't backed up, a backup has the empty folder beneath it, whose owner
   * and mode were never the mount's (pve-container, src/PVE/VZDump/LXC.pm). A snapshot has its
   * files.
   */
  private Gathered.Reader withoutExcluded(PastState state, Gathered.Reader reader) {
    return into -> {
      reader.read(into);
      FileEntry first = into.entries.isEmpty() ? null : into.entries.firstEntry().getValue();
      if (!state.isSnapshot() && first != null && first.kind() != FileEntry.Kind.FOLDER) {
        return;
      }
      List<GuestDisk> mounts = mounts(state);
      for (String path : into.paths) {
        GuestDisk own =
            mounts.stream()
                .filter(one -> GuestPath.isWithin(path, mountPath(one)))
                .max(Comparator.comparingInt(one -> mountPath(one).length()))
                .orElse(null);
        if (own != null && !own.inBackup()) {
          throw new IOException(excluded(own, state));
        }
        for (GuestDisk mount : mounts) {
          if (!mount.inBackup() && GuestPath.isWithin(mountPath(mount), path)) {
            into.entries.keySet().removeIf(one -> GuestPath.isWithin(one, mountPath(mount)));
            into.omissions.add(excluded(mount, state));
          }
        }
      }
    };
  }

  private List<GuestDisk> mounts(PastState state) throws IOException {
    try {
      GuestConfig saved =
          state.isSnapshot()
              ? GuestConfig.ofConfig(
                  state.type(),
                  proxmox
                      .call(
                          ApiCall.get(state.type().path(state.node(), state.vmid()) + "/config")
                              .with("snapshot", state.name()))
                      .asObject())
              : SavedConfig.read(proxmox, state.name(), state.type(), state.node());
      return saved == null ? List.of() : GuestDisk.of(saved);
    } catch (ProxmoxException failed) {
      throw new IOException(String.valueOf(failed.getMessage()).strip(), failed);
    }
  }

  private static String mountPath(GuestDisk mount) {
    return Objects.requireNonNullElse(mount.mountPath(), "/");
  }

  private static String excluded(GuestDisk mount, PastState state) {
    return "the mount point "
        + mountPath(mount)
        + (state.isSnapshot()
            ? " isn't backed up, so reading it needs VM.Config.Disk on /vms/" + state.vmid()
            : " wasn't backed up");
  }
}
