package pivm.cli.install;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import pivm.cli.terminal.CommandCall;
import pivm.engine.procedures.install.InstallLayout;

/** Keeps the web page off the port of a Proxmox Backup Server on the same machine. */
public final class PagePort {
  /** The server can't use another one (proxmox-backup, src/bin/proxmox-backup-proxy.rs). */
  static final int OF_BACKUP_SERVER = 8007;

  static final int BESIDE = 8008;

  /** A server that is down leaves its port free, but couldn't start again without it. */
  private static final String UNIT = "usr/lib/systemd/system/proxmox-backup-proxy.service";

  private PagePort() {}

  /** Returns the port for a page whose address isn't given. */
  public static int usual(CommandCall call) {
    String root = call.shell().environment().get(InstallLayout.ROOT);
    return hasBackupServer(Path.of(Objects.requireNonNullElse(root, "/")))
        ? BESIDE
        : OF_BACKUP_SERVER;
  }

  static boolean hasBackupServer(Path root) {
    return Files.exists(root.resolve(UNIT));
  }
}
