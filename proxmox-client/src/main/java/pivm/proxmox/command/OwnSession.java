package pivm.proxmox.command;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs commands in their own session. Ctrl-C sends a signal to every process of the terminal's
 * foreground group, and {@code qm} and {@code pct} forward it to their task, which would cancel the
 * task (pve-common, PVE/RESTEnvironment.pm, {@code fork_worker}). Once a task has started, it
 * should be allowed to finish.
 */
final class OwnSession {
  private static final boolean HAS_SETSID = Files.isExecutable(Path.of("/usr/bin/setsid"));

  /** Wraps a command in {@code setsid}; returns it unchanged if util-linux isn't installed. */
  static List<String> of(List<String> command) {
    if (!HAS_SETSID) {
      return command;
    }
    List<String> line = new ArrayList<>(List.of("/usr/bin/setsid", "--wait"));
    line.addAll(command);
    return line;
  }

  private OwnSession() {}
}
