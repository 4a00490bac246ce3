package pivm.cli.plan;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.orders.InterruptedPlans;
import pivm.engine.orders.Manager;
import pivm.engine.orders.ResumeClient;
import pivm.engine.orders.Resumption;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.plan.result.Finished;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.request.Request;

/**
 * {@code pivm resume}: determines the results of an interrupted run, then finishes what that run
 * had set out to do.
 */
public final class ResumeCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    ApplyFlow.declare(options).manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    try (Manager manager = call.manager()) {
      if (call.isDryRun()) {
        manager.ask(InterruptedPlans.ALL_WORK).forEach(call::printProgress);
      }
      call.stopIfDryRun(
          "look up what interrupted runs have done, and then show the plan for the rest");
      return new Resumption(manager, call.workspace(), call.caller(), new Client(call, manager))
          .run();
    }
  }

  private static final class Client implements ResumeClient {
    private final CommandCall call;
    private final Manager manager;
    private @Nullable ApplyFlow settling;
    private boolean hasRun;

    Client(CommandCall call, Manager manager) {
      this.call = call;
      this.manager = manager;
    }

    @Override
    public Applied apply(Manager own, Request request, Consumer<@Nullable PlanningResult> check)
        throws InterruptedException {
      var flow = new ApplyFlow(call, own, request).checking(check).resuming();
      ExitCode exit = (hasRun ? flow.withoutConfirmations() : flow).apply();
      ApplyOutcome outcome = flow.outcome();
      hasRun |= outcome != null && outcome.run() != null;
      return new Applied(exit, outcome);
    }

    @Override
    public ApplyFlow watcher() {
      return new ApplyFlow(call, manager, Request.Reconcile.of(ResourceKinds.GUESTS));
    }

    @Override
    public ApplyFlow settling() {
      settling = watcher();
      return settling;
    }

    @Override
    public ExitCode nothingLeft() {
      return Objects.requireNonNull(settling).nothingLeft();
    }

    @Override
    public boolean asksPerson() {
      return new Prompt(call).present();
    }

    @Override
    public void inform(String sentence) {
      call.printProgress(sentence);
    }

    @Override
    public void warn(String sentence) {
      call.printReason(sentence);
    }

    @Override
    public void show(List<Finished> finished) {
      new ProposalPrinter(call).show(finished);
    }
  }
}
