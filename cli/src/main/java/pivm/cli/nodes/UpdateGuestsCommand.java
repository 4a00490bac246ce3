package pivm.cli.nodes;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.cli.gitops.FollowedRepository;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.plan.ReadOnlyStore;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.ClusterQueries;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.ManifestFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.ContainerUpdates;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.UpdateParts;
import pivm.engine.procedures.guestupdate.ContainerPatching;
import pivm.engine.rails.Actor;
import pivm.engine.report.SameReasons;
import pivm.engine.report.TextTable;
import pivm.engine.request.Request;
import pivm.engine.text.SpelledTime;
import pivm.proxmox.GuestType;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;

/**
 * {@code pivm update containers} and {@code vms}: take a snapshot of each guest, then install its
 * package updates.
 */
public final class UpdateGuestsCommand implements Command {
  private final GuestType type;

  UpdateGuestsCommand(GuestType type) {
    this.type = type;
  }

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters(
            "GUEST",
            0,
            Integer.MAX_VALUE,
            "VMIDs, ranges, names, tag:NAME or pool:NAME (default: all guests that the manifest selects)")
        .flag("--dry-run", "only show the plan and the results of the safety rails")
        .value("--updates", "FILE", "another manifest for " + noun() + " updates")
        .flag("--waiting", "only count the updates that wait in each running guest")
        .flag("--last", "only show each " + noun() + "'s last result");
    ApplyFlow.declare(options).manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    if (call.parsed().has("--last")) {
      return last(call);
    }
    if (call.parsed().has("--waiting")) {
      return waiting(call);
    }
    try (ClusterManager manager =
        ClusterManager.open(
            new FollowedRepository().working(call, UpdateGuestsCommand::inside), call.caller())) {
      SortedSet<Integer> named = manager.guests(call.parsed().parameters());
      Request request =
          type == GuestType.LXC
              ? new Request.UpdateContainers(named)
              : new Request.UpdateVms(named);
      ContainerUpdates manifest = manager.declared().of(ResourceKinds.CONTAINER_UPDATES);
      if (type == GuestType.QEMU && named.isEmpty() && manifest.vms().isEmpty()) {
        if (call.caller().actor() instanceof Actor.Timer) {
          call.printProgress("No VM is selected for updates.");
          return ExitCode.DONE;
        }
        throw new PivmException(
            ExitCode.WRONG_USAGE,
            List.of(
                "No VM is selected for updates. Nothing was changed.",
                "Specify the VMs (pivm update vms 101), or add \"vms\": [\"*\"] to "
                    + ResourceKinds.CONTAINER_UPDATES.path()),
            null);
      }
      var flow = new ApplyFlow(call, manager, request);
      if (call.parsed().has("--dry-run")
          || manifest.dryRun()
          || call.settings().flag(SettingKeys.LXC_DRY_RUN)) {
        printSkipped(call, type.manifestName(), flow.show().leftOut());
        return flow.shown();
      }
      Instant began = TimeSource.system().now();
      ExitCode exit = flow.apply();
      manager.containerUpdates().expire(manifest, TimeSource.system().now());
      Json.Arr results = manager.containerUpdates().last(type, began, TimeSource.system().now());
      report(call, results, flow.outcome().prepared().leftOut());
      return exit;
    }
  }

  private String noun() {
    return PatchOperation.kind(type).noun();
  }

  static List<String> inside(Workspace workspace) throws IOException {
    String check =
        ManifestFile.of(workspace, ResourceKinds.CONTAINER_UPDATES)
            .value(KnownKeys.builtIn())
            .healthCheck();
    return check == null ? List.of() : List.of(check);
  }

  private ExitCode last(CommandCall call) {
    ReadOnlyStore readOnlyStore = ReadOnlyStore.of(call);
    Json.Arr last =
        UpdateParts.containers(
                call.workspace(), readOnlyStore.store(), pivm.proxmox.command.NodeShell.none())
            .last(type, null, TimeSource.system().now());
    if (call.output().json()) {
      call.output().json(last);
      return readOnlyStore.end();
    }
    if (last.elements().isEmpty()) {
      call.output().line("No " + noun() + " has been patched from here yet.");
      return readOnlyStore.end();
    }
    call.output().table(ages(last));
    return readOnlyStore.end();
  }

  private TextTable ages(Json.Arr last) {
    var table = TextTable.of(ContainerPatching.heading(type), "Node", "Age", "Result");
    for (Json.Obj one : last.objects()) {
      table.row(
          ContainerPatching.subject(one),
          one.text("node", ""),
          SpelledTime.brief(java.time.Duration.ofSeconds(one.integer("age", 0))),
          one.text("summary", ""));
    }
    return table.build();
  }

  static void printSkipped(CommandCall call, String noun, SortedMap<Integer, String> left) {
    if (!call.output().json()) {
      SameReasons.of(left, vmid -> noun + " " + vmid + " is left out", "are left out")
          .forEach(call::printProgress);
    }
  }

  static Json.Arr form(SortedMap<Integer, String> left) {
    return Json.array(
        left.entrySet().stream()
            .<Json>map(one ->
                Json.object().put("vmid", one.getKey()).put("reason", one.getValue()).build())
            .toList());
  }

  private void report(CommandCall call, Json.Arr results, SortedMap<Integer, String> left) {
    if (call.output().json()) {
      call.output()
          .json(
              Json.object()
                  .put(PatchOperation.kind(type).word(), results)
                  .put("leftOut", form(left))
                  .build());
      return;
    }
    if (!results.elements().isEmpty()) {
      call.output().line("");
      call.output().table(ContainerPatching.table(type, results));
    }
    printSkipped(call, type.manifestName(), left);
  }

  private ExitCode waiting(CommandCall call) throws InterruptedException {
    try (ClusterManager manager = call.manager()) {
      SortedSet<Integer> named = manager.guests(call.parsed().parameters());
      Inventory seen =
          manager.connection().observer().observe(ObservationRequest.of(new TreeSet<>()));
      var table = TextTable.of("VMID", "Name", "Updates").right("VMID");
      new ClusterQueries(manager)
          .waitingUpdates(
              seen,
              guest -> guest.type() == type && (named.isEmpty() || named.contains(guest.vmid())))
          .forEach(one -> table.row(String.valueOf(one.vmid()), one.name(), one.words()));
      call.output().table(table.build());
      return ExitCode.DONE;
    }
  }
}
