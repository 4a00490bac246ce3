package pivm.cli.nodes;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import pivm.cli.gitops.FollowedRepository;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.ContainerUpdates;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.UpdateAllRun;
import pivm.engine.procedures.guestupdate.ContainerPatching;
import pivm.engine.procedures.hostupdate.HostUpdate;
import pivm.engine.rails.move.StayingGuests;
import pivm.engine.report.TextTable;
import pivm.engine.request.Request;
import pivm.proxmox.GuestType;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;

/** {@code pivm update all}: updates containers, VMs and nodes in one run, with one report. */
final class UpdateAllCommand implements Command {
  @Override
  public void declare(CommandOptions options) {
    options
        .flag("--dry-run", "only show the plan and the results of the safety rails")
        .flag("--all-vms", "this time, also update the running VMs that the vms setting leaves out")
        .flag("--continue", "continue the last run after an interruption")
        .flag("--last", "only show the report of the last run");
    ApplyFlow.declare(StayingOptions.declare(options)).manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    boolean resume = call.parsed().has("--continue");
    try (ClusterManager manager =
        ClusterManager.open(
            new FollowedRepository().working(call, UpdateAllCommand::asRoot), call.caller())) {
      UpdateAllRun updateRun = manager.updateAll();
      if (updateRun.began() == null && (resume || call.parsed().has("--last"))) {
        call.printProgress("pivm update all has not been run from here yet.");
        return ExitCode.DONE;
      }
      if (call.parsed().has("--last")) {
        report(call, updateRun, new TreeMap<>());
        return ExitCode.DONE;
      }
      StayingGuests staying = StayingOptions.read(call, manager);
      if (StayingOptions.asks(call) && !resume) {
        var nodes = new Request.UpdateHosts(List.of(), false, staying);
        staying = StayingOptions.ask(call, staying, manager.maintenance().undecided(nodes));
      }
      var flow =
          new ApplyFlow(
              call,
              manager,
              new Request.UpdateAll(resume, staying, call.parsed().has("--all-vms")));
      ContainerUpdates manifest = manager.declared().of(ResourceKinds.CONTAINER_UPDATES);
      if (call.parsed().has("--dry-run")
          || manifest.dryRun()
          || manager.declared().of(ResourceKinds.HOST_UPDATES).dryRun()
          || call.settings().flag(SettingKeys.LXC_DRY_RUN)
          || call.settings().flag(SettingKeys.HOST_DRY_RUN)) {
        UpdateGuestsCommand.printSkipped(call, "guest", flow.show().leftOut());
        return flow.shown();
      }
      ExitCode exit = flow.apply();
      updateRun.patching().expire(manifest, TimeSource.system().now());
      if (resume || flow.outcome().run() != null) {
        report(call, updateRun, flow.outcome().prepared().leftOut());
      }
      return exit;
    }
  }

  static List<String> asRoot(Workspace workspace) throws IOException {
    return Stream.concat(
            UpdateGuestsCommand.inside(workspace).stream(),
            UpdateHostsCommand.asRoot(workspace).stream())
        .toList();
  }

  /** Reports all parts of the update, including those that ran before an interruption. */
  private static void report(
      CommandCall call, UpdateAllRun updateRun, SortedMap<Integer, String> left) {
    Instant now = TimeSource.system().now();
    Json.Arr containers = updateRun.patching().last(GuestType.LXC, updateRun.began(), now);
    Json.Arr vms = updateRun.patching().last(GuestType.QEMU, updateRun.began(), now);
    Json.Arr hosts = updateRun.hosts().last(updateRun.began(), now);
    if (call.output().json()) {
      call.output()
          .json(
              Json.object()
                  .put("containers", containers)
                  .put("vms", vms)
                  .put("hosts", hosts)
                  .put("leftOut", UpdateGuestsCommand.form(left))
                  .build());
      return;
    }
    for (TextTable table :
        List.of(
            ContainerPatching.table(GuestType.LXC, containers),
            ContainerPatching.table(GuestType.QEMU, vms),
            HostUpdate.table(hosts))) {
      if (!table.rows().isEmpty()) {
        call.output().line("");
        call.output().table(table);
      }
    }
    UpdateGuestsCommand.printSkipped(call, "guest", left);
  }
}
