package pivm.engine.procedures.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import pivm.engine.procedures.install.SetupRecord.Progress;
import pivm.engine.store.FileStore;
import pivm.engine.store.Store;
import pivm.proxmox.command.CommandRunner;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.command.WriteAccess;

/**
 * Gives an installed timer another schedule, also from within a service's sandbox. It changes that
 * one line of the unit, and never enables or starts a timer that was off.
 */
public record TimerMove(InstallLayout layout, CommandRunner commands) {
  /** Systemd keeps the time of each timer's last run here. */
  private static final String STAMPS = "/var/lib/systemd/timers";

  /**
   * In a sandbox, this runs as a unit of its own, so the timer is started again even if PIVM is
   * killed.
   */
  private static final String SCRIPT =
      """
      set -eu
      unit=$1 stamp=$2 timer=$3
      cat >"$unit.new"
      chmod 644 "$unit.new"
      if [ -n "$timer" ] && systemctl is-active --quiet "$timer"; then
        trap 'systemctl start "$timer"' EXIT
        systemctl stop "$timer"
      fi
      rm -f "$stamp"
      mv "$unit.new" "$unit"
      [ -z "$timer" ] || systemctl daemon-reload
      """;

  /**
   * Returns the file with a timer's last run. Unless it is deleted, systemd at once catches up on a
   * run that a new schedule seems to have missed.
   */
  public static Path stamp(InstallLayout layout, String timer) {
    return layout.at(STAMPS + "/stamp-" + timer);
  }

  /**
   * Does nothing if the unit has that schedule, or root has edited it.
   *
   * @param calendar a {@linkplain JobSchedules#checked checked} expression
   * @throws IOException with the reason, as part of a sentence
   */
  public void to(String timer, String calendar) throws IOException, InterruptedException {
    String path = layout.unit(timer);
    String text = Files.readString(layout.at(path));
    String moved = TimerZone.moved(text, calendar);
    if (moved.equals(text)) {
      return;
    }
    try (var _ = new FileStore(layout.stateFolder()).lock("setup")) {
      SetupRecord setupRecord = SetupRecord.in(layout.stateFolder());
      SetupRecord.Entry known = setupRecord.find(unit(path, moved, ""));
      FilePart unit = unit(path, moved, known == null ? "" : known.detail());
      if (known == null || unit.inspect().state() == InstallPart.State.BARRED) {
        return;
      }
      if (!known.detail().isEmpty()) {
        // If this is interrupted, neither text looks like a person's edit.
        setupRecord.write(new SetupRecord.Entry(unit.type(), path, Progress.MADE, "", false));
      }
      write(timer, unit);
      setupRecord.write(unit, Progress.MADE);
    } catch (Store.Busy busy) {
      throw new IOException("pivm setup is running", busy);
    }
  }

  private FilePart unit(String path, String text, String written) {
    return new FilePart(layout.at(path), path, text, "rw-r--r--", written, false);
  }

  private void write(String timer, FilePart unit) throws IOException, InterruptedException {
    boolean live =
        layout.root().equals(Path.of("/")) && Files.isDirectory(Path.of("/run/systemd/system"));
    NodeShell.Result result =
        commands
            .needing(WriteAccess.to(InstallLayout.UNITS, STAMPS, "/run"))
            .run(
                List.of(
                    "/bin/sh",
                    "-c",
                    SCRIPT,
                    "sh",
                    unit.place().toString(),
                    stamp(layout, timer).toString(),
                    live ? timer : ""),
                unit.text(),
                _ -> {});
    if (result.exitCode() != 0) {
      throw new IOException(
          "its unit can't be written: " + result.errors().strip().lines().findFirst().orElse(""));
    }
  }
}
