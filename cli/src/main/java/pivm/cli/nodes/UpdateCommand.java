package pivm.cli.nodes;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.plan.ReadOnlyStore;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.answers.LastUpdates;
import pivm.engine.answers.LastUpdates.Part;
import pivm.engine.answers.LastUpdates.Progress;
import pivm.engine.answers.UpdateQueries;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.network.NetworkOptions;
import pivm.engine.model.action.Action;
import pivm.engine.model.action.Parameter;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.orders.Manager;
import pivm.engine.plan.ActionRequests;
import pivm.engine.plan.ActionRequests.Details;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.procedures.guestupdate.ContainerPatching;
import pivm.engine.procedures.hostupdate.HostUpdate;
import pivm.engine.rails.Actor;
import pivm.engine.rails.move.StayingGuests;
import pivm.engine.report.SameReasons;
import pivm.engine.report.TextTable;
import pivm.engine.request.Request;
import pivm.engine.text.SpelledTime;
import pivm.proxmox.GuestType;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;

/**
 * {@code pivm update}: installs the package updates of containers, VMs or nodes.
 *
 * @param part null to update them all in one run, with one report
 */
record UpdateCommand(@Nullable Part part) implements Command {
  private static final String DRY_RUN = "only show the plan and the results of the safety rails";

  @Override
  public void declare(CommandOptions options) {
    switch (part) {
      case null ->
          options
              .flag("--dry-run", DRY_RUN)
              .flag(
                  "--all-vms",
                  "this time, also update the running VMs that the vms setting leaves out")
              .flag("--continue", "continue the last run after an interruption")
              .flag("--last", "only show the report of the last run");
      case HOSTS ->
          options
              .parameters("NODE", 0, Integer.MAX_VALUE, "the nodes to update (default: all)")
              .flag(
                  "--dry-run",
                  "only show the packages, the plan and the results of the safety rails")
              .value("--updates", "FILE", "use a different manifest for node updates")
              .flag(
                  "--continue", "continue an update that was interrupted by a restart of this node")
              .flag("--last", "only show each node's last result");
      case CONTAINERS, VMS ->
          options
              .parameters(
                  "GUEST",
                  0,
                  Integer.MAX_VALUE,
                  "VMIDs, ranges, names, tag:NAME or pool:NAME (default: all guests that the manifest selects)")
              .flag("--dry-run", DRY_RUN)
              .value("--updates", "FILE", "another manifest for " + noun() + " updates")
              .flag("--waiting", "only count the updates that wait in each running guest")
              .flag("--last", "only show each " + noun() + "'s last result");
    }
    ApplyFlow.declare(type() == null ? StayingOptions.declare(options) : options).manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    boolean last = call.parsed().has("--last");
    if (last && part != null) {
      return last(call, part);
    }
    if (type() != null && call.parsed().has("--waiting")) {
      return waiting(call);
    }
    try (Manager manager = Manager.open(call.followed().working(), call.caller())) {
      boolean resume = type() == null && call.parsed().has("--continue");
      if (resume || last) {
        Progress progress = manager.ask(Progress.QUERY);
        if (part == null ? progress.began() == null : !progress.interrupted()) {
          call.printProgress(
              part == null
                  ? "pivm update all has not been run from here yet."
                  : "No host update was interrupted; nothing to do.");
          return ExitCode.DONE;
        }
        if (last) {
          report(call, manager.ask(new LastUpdates.Since(progress.began())), new TreeMap<>());
          return ExitCode.DONE;
        }
      }
      Request request = request(call, manager, resume);
      if (request instanceof Request.UpdateVms(var named, _)
          && named.isEmpty()
          && manager.declared().of(ResourceKinds.CONTAINER_UPDATES).vms().isEmpty()) {
        return withoutVms(call);
      }
      var flow = new ApplyFlow(call, manager, request);
      if (flow.isDryRun()) {
        PreparedPlan shown = flow.show();
        if (part == Part.HOSTS) {
          showPackages(call, shown.packages());
        }
        printSkipped(call, shown.leftOut());
        return flow.shown();
      }
      Instant began = TimeSource.system().now();
      ExitCode exit = flow.apply();
      if (part != null || resume || flow.outcome().run() != null) {
        PreparedPlan applied = flow.outcome().prepared();
        report(
            call,
            manager.ask(new LastUpdates.OfRun(part, applied.planned().plan(), began)),
            applied.leftOut());
      }
      return exit;
    }
  }

  private Request request(CommandCall call, Manager manager, boolean resume)
      throws InterruptedException {
    List<String> words = call.parsed().parameters();
    if (type() != null) {
      return ActionRequests.of(
          part == Part.VMS ? Action.UPDATE_VMS : Action.UPDATE_CONTAINERS,
          Details.of(manager.guests(words), Map.of()));
    }
    Map<Parameter, String> values =
        call.parsed().has("--all-vms") ? Map.of(Parameter.ALL_VMS, "") : Map.of();
    Function<StayingGuests, Request> request =
        staying -> {
          Request update =
              ActionRequests.of(
                  part == null ? Action.UPDATE : Action.UPDATE_NODES,
                  new Details(new TreeSet<>(), words, values, "", NetworkOptions.DEFAULT, staying));
          return resume ? update.continuing() : update;
        };
    return request.apply(StayingOptions.choose(call, manager, request));
  }

  private static ExitCode withoutVms(CommandCall call) {
    if (call.caller().actor() instanceof Actor.Timer) {
      call.printProgress("No VM is selected for updates.");
      return ExitCode.DONE;
    }
    throw new PivmException(
        ExitCode.WRONG_USAGE,
        "No VM is selected for updates. Nothing was changed.",
        "Specify the VMs (pivm update vms 101), or add \"vms\": [\"*\"] to "
            + ResourceKinds.CONTAINER_UPDATES.path());
  }

  /** Returns null if nodes are updated. */
  private @Nullable GuestType type() {
    return part == null ? null : part.type();
  }

  private String noun() {
    GuestType type = type();
    return type == null ? "node" : PatchOperation.kind(type).noun();
  }

  private ExitCode last(CommandCall call, Part which) {
    ReadOnlyStore stored = ReadOnlyStore.of(call);
    Json.Arr last = stored.records().ask(new LastUpdates.Since(null)).of(which);
    GuestType type = which.type();
    if (call.output().json()) {
      call.output().json(last);
    } else if (last.elements().isEmpty()) {
      call.output()
          .line(
              "No "
                  + noun()
                  + " has been "
                  + (type == null ? "updated" : "patched")
                  + " from here yet.");
    } else {
      var table =
          type == null
              ? TextTable.of("Node", "Age", "Result")
              : TextTable.of(ContainerPatching.heading(type), "Node", "Age", "Result");
      for (Json.Obj one : last.objects()) {
        String age = SpelledTime.brief(Duration.ofSeconds(one.integer("age", 0)));
        if (type == null) {
          table.row(one.text("node", ""), age, one.text("summary", ""));
        } else {
          table.row(
              ContainerPatching.subject(one), one.text("node", ""), age, one.text("summary", ""));
        }
      }
      call.output().table(table.build());
    }
    return stored.end();
  }

  private ExitCode waiting(CommandCall call) throws InterruptedException {
    try (Manager manager = call.manager()) {
      SortedSet<Integer> named = manager.guests(call.parsed().parameters());
      var table = TextTable.of("VMID", "Name", "Updates").right("VMID");
      manager
          .ask(
              new UpdateQueries.Waiting(
                  manager.ask(InventoryQuery.OUTLINE),
                  guest ->
                      guest.type() == type() && (named.isEmpty() || named.contains(guest.vmid()))))
          .forEach(one -> table.row(String.valueOf(one.vmid()), one.name(), one.words()));
      call.output().table(table.build());
      return ExitCode.DONE;
    }
  }

  private static void showPackages(CommandCall call, @Nullable TextTable packages) {
    if (packages != null && call.output().json()) {
      call.output().json(packages.json());
    } else if (packages != null) {
      show(call, packages);
    }
  }

  private static void show(CommandCall call, TextTable table) {
    if (!table.rows().isEmpty()) {
      call.output().line("");
      call.output().table(table);
    }
  }

  private void report(CommandCall call, LastUpdates results, SortedMap<Integer, String> left) {
    List<Part> parts = part == null ? List.of(Part.values()) : List.of(part);
    if (call.output().json()) {
      Json.Builder all = Json.object();
      parts.forEach(one -> all.put(one.word(), results.of(one)));
      if (part != Part.HOSTS) {
        all.put("leftOut", SameReasons.json(left));
      }
      call.output().json(all.build());
      return;
    }
    for (Part one : parts) {
      GuestType type = one.type();
      show(
          call,
          type == null
              ? HostUpdate.table(results.of(one))
              : ContainerPatching.table(type, results.of(one)));
    }
    printSkipped(call, left);
  }

  private void printSkipped(CommandCall call, SortedMap<Integer, String> left) {
    GuestType type = type();
    String noun = type == null ? "guest" : type.manifestName();
    if (!call.output().json()) {
      SameReasons.of(left, vmid -> noun + " " + vmid + " is left out", "are left out")
          .forEach(call::printProgress);
    }
  }
}
