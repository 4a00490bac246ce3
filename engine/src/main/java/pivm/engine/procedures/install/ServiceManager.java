package pivm.engine.procedures.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import pivm.proxmox.command.CommandRunner;
import pivm.proxmox.command.NodeShell;

/** Controls systemd on this machine. */
public final class ServiceManager implements Systemd {
  private final CommandRunner commands;

  private ServiceManager(CommandRunner commands) {
    this.commands = commands;
  }

  /**
   * Returns this machine's service manager, or a substitute that does nothing if the machine wasn't
   * booted with systemd. The check is the same as in sd_booted(3).
   */
  public static Systemd here(CommandRunner commands) {
    return Files.isDirectory(Path.of("/run/systemd/system"))
        ? new ServiceManager(commands)
        : Systemd.none();
  }

  @Override
  public void reload() throws IOException {
    run("daemon-reload");
  }

  @Override
  public void start(String unit) throws IOException {
    run("start", unit);
  }

  @Override
  public boolean isActive(String unit) throws IOException {
    return result("is-active", "--quiet", unit).exitCode() == 0;
  }

  @Override
  public void stop(String unit) throws IOException {
    NodeShell.Result result = result("stop", unit);
    boolean unknown = result.errors().contains("not loaded");
    if (!result.ok() && !unknown) {
      throw new IOException(unit + " can't be stopped: " + result.errors().strip());
    }
  }

  private void run(String... words) throws IOException {
    NodeShell.Result result = result(words);
    if (!result.ok()) {
      throw new IOException(
          "systemctl " + String.join(" ", words) + " failed: " + result.errors().strip());
    }
  }

  private NodeShell.Result result(String... words) throws IOException {
    var command = new java.util.ArrayList<>(List.of("systemctl"));
    command.addAll(List.of(words));
    try {
      return commands.run(command);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", interrupted);
    }
  }
}
