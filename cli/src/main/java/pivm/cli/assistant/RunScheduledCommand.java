package pivm.cli.assistant;

import java.util.List;
import pivm.cli.plan.InterruptHandler;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.orders.Manager;
import pivm.engine.orders.RunObserver;
import pivm.engine.orders.ScheduledPlans;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.run.follow.StopSignal;
import pivm.proxmox.TimeSource;

/** {@code pivm assistant run-scheduled}: runs the approved plans whose start time has come. */
public final class RunScheduledCommand implements Command {
  @Override
  public void declare(CommandOptions options) {
    options.dryRun().connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    var stop = new StopSignal();
    try (Manager manager = call.followed().acting();
        var _ =
            InterruptHandler.asking(
                stop,
                () -> call.printProgress("Stopping: waiting for the running steps to finish."))) {
      var plans = ScheduledPlans.of(manager);
      TimeSource time = TimeSource.system();
      call.stopIfDryRun("start " + CountedNouns.of(plans.due(time.now()).size(), "plan"));
      plans
          .settle(manager, time.now())
          .forEach(ended -> call.output().text(ScheduledPlans.notice(ended).text()));
      List<PlanRecord> due = plans.due(time.now());
      if (due.isEmpty()) {
        call.printProgress("No approved plan is due.");
        plans.lines(call.workspace()).forEach(call::printProgress);
      }
      ExitCode exit = ExitCode.DONE;
      for (PlanRecord plan : due) {
        call.printProgress("Starting plan " + plan.id() + ": " + plan.words());
        PlanRecord ended = plans.run(manager, plan, new RunObserver(stop));
        if (ended == null) {
          call.printProgress("It was cancelled, or another process has run it.");
          continue;
        }
        if (ended.state() == PlanRecord.State.OPEN || ended.state() == PlanRecord.State.RUNNING) {
          if (stop.stopping()) {
            call.printProgress("Stopped. Run this command again later.");
            break;
          }
          call.printProgress(
              ended.resultText().isEmpty() ? "Another process is running it." : ended.resultText());
          continue;
        }
        call.output().text(ScheduledPlans.notice(ended).text());
        exit = ended.state() == PlanRecord.State.DONE ? exit : ExitCode.FAILED;
        if (stop.stopping()) {
          break;
        }
      }
      return exit;
    }
  }
}
