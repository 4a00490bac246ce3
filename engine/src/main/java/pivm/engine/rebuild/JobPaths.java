package pivm.engine.rebuild;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.orders.ClusterManager;
import pivm.proxmox.NodeEntry;
import pivm.proxmox.command.NodeShell;

/**
 * Finds the scripts and folders that backup jobs name, but the nodes lack. Proxmox only notices
 * when a job runs.
 */
record JobPaths(ClusterManager manager) {
  List<String> missing() throws IOException, InterruptedException {
    List<String> lines = new ArrayList<>();
    NodeShell shell = manager.context().shell();
    for (DesiredObject job : manager.declared().of(ResourceKinds.BACKUP_JOBS).objects().values()) {
      for (String path :
          Stream.of("script", "tmpdir", "dumpdir")
              .map(job::value)
              .filter(Objects::nonNull)
              .toList()) {
        for (String node : nodes(job)) {
          if (shell.reaches(node) && !shell.run(node, NodeShell.Task.of("test", "-e", path)).ok()) {
            lines.add(
                "The backup job " + job.id() + " fails on " + node + " until " + path + " exists.");
          }
        }
      }
    }
    return lines;
  }

  private List<String> nodes(DesiredObject job) {
    return NodeEntry.names(manager.context().proxmox()).stream()
        .filter(
            node -> !job.absent() && (job.value("node") == null || node.equals(job.value("node"))))
        .sorted()
        .toList();
  }
}
