package pivm.cli.install;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import pivm.engine.connect.NodeAccess;
import pivm.engine.connect.SshNodes;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.command.WriteAccess;

/** Checks that root's commands reach each node, as firewall changes and network checks require. */
record DoctorShells(NodeAccess access, DoctorReport report) {
  private static final String CHECK = "root's commands";

  void check(Inventory seen) throws InterruptedException {
    NodeShell shell = access.nodes();
    List<String> nodes = seen.onlineNodes().stream().filter(shell::reaches).toList();
    // A service that can't even write the cluster's files only reads.
    NodeShell.Task task =
        NodeShell.Task.of("true")
            .within(Duration.ofSeconds(20))
            .needing(Files.isWritable(access.pmxcfs()) ? WriteAccess.STORAGES : null);
    boolean all = !nodes.isEmpty();
    for (String node : nodes) {
      all &= runs(shell, node, task);
    }
    if (all) {
      report.fine(CHECK, "run on " + String.join(", ", nodes));
    }
  }

  private boolean runs(NodeShell shell, String node, NodeShell.Task task)
      throws InterruptedException {
    String why;
    try {
      NodeShell.Result result = shell.run(node, task);
      if (result.ok()) {
        return true;
      }
      why =
          result.errors().isBlank()
              ? "exit code " + result.exitCode()
              : result.errors().strip().lines().toList().getLast();
    } catch (IOException failed) {
      why = String.valueOf(failed.getMessage());
    }
    report.bad(CHECK, "can't be run on " + node + ": " + why);
    return false;
  }

  /** Names each node's route. A login only succeeds as root on that node of this cluster. */
  static void check(SshNodes ssh, Inventory seen, DoctorReport report) throws InterruptedException {
    for (Node node : seen.nodes().values().stream().filter(Node::online).toList()) {
      try {
        report.fine(
            "ssh to " + node.name(), ssh.route(node.name()) + "; root on a node of this cluster");
      } catch (IOException failed) {
        report.bad("ssh to " + node.name(), String.valueOf(failed.getMessage()));
      }
    }
  }
}
