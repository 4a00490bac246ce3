package pivm.cli.plan;

import java.util.List;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.answers.records.PlanQueries;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.settings.UnitKeys;
import pivm.engine.orders.Manager;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.procedures.install.InstalledTimers;
import pivm.engine.report.TextTable;
import pivm.engine.request.Request;
import pivm.gitops.agent.CommitWork;

/** {@code pivm approvals}: lists what waits for a person's approval. */
final class ApprovalsCommand implements Command {
  @Override
  public void declare(CommandOptions options) {
    options.connection().manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    TextTable.Builder table = TextTable.of("Waiting", "From", "Next").noWrap("Next");
    Workspace applied = call.followed().appliedWorkspace();
    List<UnreadPart> unread = List.of();
    try (Manager manager =
        Manager.open(applied == null ? call.workspace() : applied, call.caller())) {
      manager
          .ask(PlanQueries.Pending.at(manager.time().now()))
          .asked()
          .forEach(plan ->
              table.row(plan.words(), plan.by(), call.workspace().command("approve " + plan.id())));
      PreparedPlan open =
          applied != null
              ? manager.ask(CommitWork.open(ResourceKinds.planned())).orElse(null)
              : manager.plan(asTimer(call, SelectedResources.toPlan(call, manager)));
      if (open != null) {
        String next = call.workspace().command(applied == null ? "plan" : "gitops status");
        open.planned()
            .reviewed()
            .undecided()
            .forEach(one -> table.row(one.question(), applied == null ? "manifests" : "git", next));
        unread = open.planned().inventory().unknown();
      }
    }
    call.output().table(table.build(), "Found nothing that waits for approval.");
    call.printProgress("To list what is already approved or declined: pivm approve");
    return call.printUnread(unread);
  }

  /** A timer also waits with some reverts. */
  private static Request.Reconcile asTimer(CommandCall call, Request.Reconcile request) {
    var timers = new InstalledTimers(call.workspace());
    return timers.isOn(UnitKeys.IAC) && timers.use(call.workspace().selectedManifests())
        ? request.byTimer()
        : request;
  }
}
