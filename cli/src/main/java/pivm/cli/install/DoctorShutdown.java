package pivm.cli.install;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.nodes.PowerManager;
import pivm.cli.terminal.CommandCall;
import pivm.engine.PivmException;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.orders.ClusterManager;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.request.Request;
import pivm.engine.request.ShutdownOptions;
import pivm.proxmox.ProxmoxException;

/** Checks that a UPS could shut the cluster down from this machine. */
record DoctorShutdown(CommandCall call, DoctorReport report) {
  private static final String CHECK = "cluster shutdown";
  private static final String UPSMON = "/etc/nut/upsmon.conf";
  private static final Pattern FOLDER = Pattern.compile("\\bcd (/[^\\s;&\"']*)");

  /** Does nothing on a machine that is neither a node nor told by NUT to shut the cluster down. */
  void check() throws IOException, InterruptedException {
    String root = Machine.root(call);
    Path file = root == null ? Path.of(UPSMON) : call.shell().directory().resolve(root + UPSMON);
    List<String> settings =
        Files.isReadable(file) ? Files.readAllLines(file, StandardCharsets.ISO_8859_1) : List.of();
    List<String> commands =
        settings.stream().filter(line -> line.matches("\\s*SHUTDOWNCMD\\s.*")).toList();
    String command =
        commands.reversed().stream()
            .filter(line -> line.contains("pivm cluster shutdown"))
            .findFirst()
            .orElse(null);
    if (command == null && !ClusterConnection.isOwnNode(call.workspace())) {
      return;
    }
    String obstacle = obstacle();
    if (obstacle == null) {
      report.fine(CHECK, "can be planned, and nothing blocks it");
    } else if (command == null) {
      report.note(CHECK, "would fail: " + obstacle);
    } else {
      report.bad(CHECK, "would fail when NUT calls it: " + obstacle);
    }
    if (command != null && !command.equals(commands.getLast())) {
      report.bad(
          "NUT",
          "never calls PIVM, because only the last SHUTDOWNCMD in "
              + UPSMON
              + " counts; remove the other one");
    } else if (command != null) {
      nut(command, settings);
    }
  }

  private @Nullable String obstacle() throws InterruptedException {
    try (ClusterManager manager = ClusterManager.of(PowerManager.open(call))) {
      var request = new Request.ShutDownCluster(new ShutdownOptions(null, true));
      ReviewedPlan plan = manager.plan(request).planned().reviewed();
      return Stream.concat(
              plan.plan().obstacles().stream().map(Obstacle::message),
              plan.verdicts().stream()
                  .filter(verdict -> verdict.result() == Verdict.Result.BLOCKED)
                  .map(Verdict::message))
          .findFirst()
          .orElse(null);
    } catch (PivmException failed) {
      return failed.lines().getFirst();
    } catch (ProxmoxException refused) {
      return String.valueOf(refused.getMessage());
    }
  }

  private void nut(String command, List<String> settings) {
    Matcher folder = FOLDER.matcher(command);
    if (!command.contains("--unattended")) {
      report.bad(
          "NUT", "SHUTDOWNCMD in " + UPSMON + " lacks --unattended, so it would shut nothing down");
    } else if (folder.find() && !Files.isDirectory(Path.of(folder.group(1)))) {
      report.bad(
          "NUT",
          "SHUTDOWNCMD in " + UPSMON + " changes to " + folder.group(1) + ", which doesn't exist");
    } else if (settings.stream().noneMatch(line -> line.matches("\\s*NOTIFYCMD\\s.*"))) {
      report.note(
          "NUT",
          "calls PIVM only when the battery is low, which may be too late; docs/guides/maintenance.md shows how to begin earlier");
    } else {
      report.fine("NUT", "SHUTDOWNCMD calls PIVM");
    }
  }
}
