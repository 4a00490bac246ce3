package pivm.cli.demo;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import pivm.cli.terminal.CommandCall;
import pivm.engine.PivmException;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.plan.RunOptions;
import pivm.engine.orders.PlanDraft;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.stored.Order;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecords;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.request.Request;
import pivm.engine.run.workers.network.NetworkConfirmation;

/**
 * The run that greets the user: a colleague restarts the web servers one by one, and each has to be
 * healthy before the next one begins. It is stored as an approved plan that is due, because the
 * page only follows the runs that its own server starts.
 */
record OpeningRun(DemoStage stage) implements Runnable {
  private static final Actor ANNA = new Actor.Human(DemoCluster.COLLEAGUE);
  private static final int SHUTDOWN_SECONDS = 60;

  @Override
  public void run() {
    Instant now = Instant.now();
    Workspace workspace = stage.workspace();
    Request restart =
        new Request.Act(
            new TreeSet<>(DemoCluster.WEB),
            new GuestActionPlanner.Reboot(SHUTDOWN_SECONDS),
            new RunOptions(true, false));
    Order order = Order.of(restart).startingAt(now);
    var caller = new ManagerCaller(ANNA, CommandCall.version(), NetworkConfirmation.NOBODY);
    try (var connection = ClusterConnection.open(workspace);
        PlanDraft draft = PlanDraft.of(workspace, List.of(order), caller)) {
      PlanRecord plan =
          PlanRecord.of(draft.id(""), order, List.of(order), workspace, ANNA, "", now).anywhere();
      List<Answer> answers =
          Objects.requireNonNull(draft.next().prepared()).planned().questions().stream()
              .map(Answer::now)
              .toList();
      draft.approve(new PlanRecords(connection.store(workspace)).keep(plan), ANNA, answers);
    } catch (PivmException changed) {
      // The user may be editing the manifests already.
      stage.show("Anna doesn't restart the web servers: " + changed.getMessage() + "\n");
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }
}
