package pivm.cli.nodes;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.plan.PlanPrinter;
import pivm.cli.plan.SelectedResources;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.network.PendingDiff;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.report.PrintableText;
import pivm.engine.request.Request;
import pivm.engine.workers.network.NetworkPreview;
import pivm.proxmox.ProxmoxException;

/** {@code pivm network apply}. */
final class NetworkApplyCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options
        .flag(
            "--dry-run",
            "only show the plan, the changes to /etc/network/interfaces, and the results of the"
                + " safety rails")
        .flag(
            "--confirm-when-reachable",
            "confirm automatically once the node is reachable over a new connection")
        .value("--seconds", "N", "time limit for confirming the change, in seconds (default 90)");
    ApplyFlow.declare(options).manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    Request request = SelectedResources.of(call, List.of(ResourceKinds.NETWORK));
    try (ClusterManager manager = call.manager()) {
      var flow = new ApplyFlow(call, manager, request);
      if (call.parsed().has("--dry-run") || call.settings().flag(SettingKeys.DRY_RUN)) {
        diffs(call, manager, flow.show().planned());
        return flow.shown();
      }
      PlanningResult planned = manager.plan(request).planned();
      if (!onlyShellMissing(planned)) {
        if (!planned.reviewed().blocked()) {
          diffs(call, manager, planned);
        }
        return flow.apply();
      }
      PlanPrinter.show(call, planned);
      return stageOnly(call, manager);
    }
  }

  /** Returns true if the lack of a root shell is the only reason why the plan is blocked. */
  private static boolean onlyShellMissing(PlanningResult planned) {
    var blocked = planned.reviewed().verdicts().stream().filter(one -> one.isBlocked()).toList();
    List<String> applying =
        planned.plan().steps().stream()
            .filter(step -> step.operation() instanceof NetworkOperation.Apply)
            .map(Step::id)
            .toList();
    return !blocked.isEmpty()
        && blocked.stream().allMatch(one -> one.step() != null && applying.contains(one.step()))
        && planned.reviewed().notPermitted();
  }

  private static ExitCode stageOnly(CommandCall call, ClusterManager manager)
      throws InterruptedException {
    var nodes = new ArrayList<String>();
    Request request =
        new Request.Reconcile(
            new TreeSet<ResourceKind<?>>(List.of(ResourceKinds.NETWORK)),
            new TreeSet<>(),
            SelectedResources.network(call, true));
    var flow = new ApplyFlow(call, manager, request).alreadyShown();
    ExitCode exit = flow.apply();
    if (exit == ExitCode.UNCONFIRMED) {
      return exit;
    }
    if (exit != ExitCode.DONE) {
      return ExitCode.of(List.of(ExitCode.NOT_PERMITTED, exit));
    }
    for (Step step : flow.outcome().prepared().planned().plan().steps()) {
      if (step.operation() instanceof NetworkOperation.Stage stage && !stage.calls().isEmpty()) {
        nodes.add(stage.node());
        String pending = NetworkPreview.pending(manager.networkWorker(), stage.node());
        if (pending != null) {
          show(call, "Proxmox's diff on " + stage.node(), PendingDiff.lines(pending));
        }
      }
    }
    call.printProgress(
        "\n"
            + "Nothing is active yet: PIVM needs a root shell on the node to apply the changes with an automatic revert. The changes are pending on "
            + String.join(", ", nodes)
            + ", and a reboot there would activate them without an automatic revert.");
    call.printProgress(
        "Next: run pivm network apply on the node as root. To discard the pending changes instead:");
    nodes.forEach(node -> call.printProgress("  pvesh delete /nodes/" + node + "/network"));
    return ExitCode.NOT_PERMITTED;
  }

  /** Shows the changes to each node's interfaces file, without writing anything. */
  static void diffs(CommandCall call, ClusterManager manager, PlanningResult planned)
      throws InterruptedException {
    for (Step step : planned.plan().steps()) {
      if (step.operation() instanceof NetworkOperation.Stage stage && !stage.calls().isEmpty()) {
        try {
          show(
              call,
              "Changes to /etc/network/interfaces on " + stage.node(),
              NetworkPreview.of(manager.networkWorker(), stage));
        } catch (ProxmoxException | NetworkPreview.UnavailableException cannot) {
          call.printProgress("warning: no diff for " + stage.node() + ": " + cannot.getMessage());
        }
      }
    }
  }

  private static void show(CommandCall call, String title, List<String> diff) {
    if (call.output().json()) {
      return;
    }
    call.output().line("");
    call.output().line(title);
    diff.forEach(
        line -> call.output().line("    " + PrintableText.line(line.replace("\t", "        "))));
  }
}
