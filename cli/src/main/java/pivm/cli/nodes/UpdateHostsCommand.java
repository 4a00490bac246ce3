package pivm.cli.nodes;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.cli.gitops.FollowedRepository;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.plan.ReadOnlyStore;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.ManifestFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.UpdateParts;
import pivm.engine.procedures.hostupdate.HostUpdate;
import pivm.engine.rails.move.StayingGuests;
import pivm.engine.report.TextTable;
import pivm.engine.request.Request;
import pivm.engine.text.SpelledTime;
import pivm.proxmox.TimeSource;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.json.Json;

/** {@code pivm update hosts}: updates the nodes one at a time. */
public final class UpdateHostsCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters("NODE", 0, Integer.MAX_VALUE, "the nodes to update (default: all)")
        .flag("--dry-run", "only show the packages, the plan and the results of the safety rails")
        .value("--updates", "FILE", "use a different manifest for node updates")
        .flag("--continue", "continue an update that was interrupted by a restart of this node")
        .flag("--last", "only show each node's last result");
    ApplyFlow.declare(StayingOptions.declare(options)).manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    if (call.parsed().has("--last")) {
      return last(call);
    }
    boolean resume = call.parsed().has("--continue");
    try (ClusterManager manager =
        ClusterManager.open(
            new FollowedRepository().working(call, UpdateHostsCommand::asRoot), call.caller())) {
      if (resume && manager.hostUpdates().open().isEmpty()) {
        call.printProgress("No host update was interrupted; nothing to do.");
        return ExitCode.DONE;
      }
      StayingGuests staying = StayingOptions.read(call, manager);
      var request = new Request.UpdateHosts(call.parsed().parameters(), resume, staying);
      if (StayingOptions.asks(call)) {
        staying = StayingOptions.ask(call, staying, manager.maintenance().undecided(request));
        request = new Request.UpdateHosts(request.nodes(), resume, staying);
      }
      var flow = new ApplyFlow(call, manager, request);
      if (call.parsed().has("--dry-run")
          || manager.declared().of(ResourceKinds.HOST_UPDATES).dryRun()
          || call.settings().flag(SettingKeys.HOST_DRY_RUN)) {
        showPackages(call, flow.show().packages());
        return flow.shown();
      }
      Instant began = TimeSource.system().now();
      ExitCode exit = flow.apply();
      report(call, manager.hostUpdates().last(began, TimeSource.system().now()));
      return exit;
    }
  }

  static List<String> asRoot(Workspace workspace) {
    return ManifestFile.of(workspace, ResourceKinds.HOST_UPDATES)
        .value(KnownKeys.builtIn())
        .healthChecks();
  }

  private static ExitCode last(CommandCall call) {
    ReadOnlyStore readOnlyStore = ReadOnlyStore.of(call);
    Json.Arr last =
        UpdateParts.hosts(readOnlyStore.store(), NodeShell.none(), null)
            .last(null, TimeSource.system().now());
    if (call.output().json()) {
      call.output().json(last);
    } else if (last.elements().isEmpty()) {
      call.output().line("No node has been updated from here yet.");
    } else {
      var table = TextTable.of("Node", "Age", "Result");
      for (Json.Obj one : last.objects()) {
        table.row(
            one.text("node", ""),
            SpelledTime.brief(Duration.ofSeconds(one.integer("age", 0))),
            one.text("summary", ""));
      }
      call.output().table(table.build());
    }
    return readOnlyStore.end();
  }

  private static void showPackages(CommandCall call, @Nullable TextTable packages) {
    if (packages != null && call.output().json()) {
      call.output().json(packages.json());
    } else if (packages != null && !packages.rows().isEmpty()) {
      call.output().line("");
      call.output().table(packages);
    }
  }

  private static void report(CommandCall call, Json.Arr results) {
    if (call.output().json()) {
      call.output().json(Json.object().put("hosts", results).build());
    } else if (!results.elements().isEmpty()) {
      call.output().line("");
      call.output().table(HostUpdate.table(results));
    }
  }
}
