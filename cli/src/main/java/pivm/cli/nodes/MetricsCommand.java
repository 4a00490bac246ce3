package pivm.cli.nodes;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.cluster.ClusterMetrics;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.orders.Manager;
import pivm.engine.report.MetricsText;
import pivm.gitops.agent.FollowedManifests;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.cluster.ManagedClusters;
import pivm.proxmox.ProxmoxException;

/**
 * {@code pivm metrics}: writes metrics for Prometheus, in the format of node_exporter's textfile
 * collector.
 */
public final class MetricsCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options
        .value(
            "--to",
            "FILE",
            "write the metrics atomically to this file, such as /var/lib/prometheus/.../pivm.prom")
        .connection()
        .manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    var metrics = new MetricsText();
    List<ManagedCluster> clusters = new ManagedClusters(call.workspace()).selected();
    boolean here = call.settings().text(SettingKeys.ENDPOINT) != null || clusters.isEmpty();
    if (here && clusters.size() < 2) {
      add(call.manager(), metrics);
      clusters = List.of();
    }
    for (ManagedCluster cluster : clusters) {
      if (!cluster.alone()) {
        metrics.on(cluster.name());
      }
      try {
        Workspace workspace = FollowedManifests.of(cluster).applied().workspace();
        add(Manager.open(workspace, call.caller()), metrics);
      } catch (ProxmoxException | PivmException away) {
        call.printProgress(cluster.sentence(String.valueOf(away.getMessage())));
        metrics.away();
      }
    }
    String text = metrics.text();
    String file = call.parsed().text("--to");
    if (file == null) {
      call.output().text(text);
    } else {
      SafeFile.write(call.shell().directory().resolve(Path.of(file)), text);
    }
    return ExitCode.DONE;
  }

  private static void add(Manager opened, MetricsText metrics) throws InterruptedException {
    try (Manager manager = opened) {
      manager.ask(ClusterMetrics.QUERY).addTo(metrics);
    }
  }
}
