package pivm.engine.manager;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manager.pipeline.PipelineContext;
import pivm.engine.manager.pipeline.PlanApplier;
import pivm.engine.run.RunResumer;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.lock.ClusterLock;
import pivm.engine.run.progress.RunResult;
import pivm.engine.store.Store;

/** A run that changes a cluster. A client follows the run's progress and can stop it. */
record FollowedRun(PlanApplier application, ApplyClient client, @Nullable String commit)
    implements AutoCloseable {

  /**
   * Makes sure that no other process on this machine is changing the cluster.
   *
   * @throws PivmException if another run is changing it
   */
  static FollowedRun begin(PipelineContext context, ApplyClient client, @Nullable String commit) {
    try {
      return new FollowedRun(PlanApplier.begin(context, "apply"), client, commit);
    } catch (Store.Busy busy) {
      throw new PivmException(ExitCode.FAILED, List.of(String.valueOf(busy.getMessage())), busy);
    }
  }

  /** Determines the outcome of everything that was in progress when a run was killed. */
  List<RunResumer.Report> settle() throws InterruptedException {
    var stop = new StopSignal();
    try (ApplyClient.ProgressListener listener = client.follow(stop)) {
      return application.settle(stop, listener::on);
    } catch (ClusterLock.Busy busy) {
      throw busy(busy);
    }
  }

  RunResult run(PreparedPlan approved, PlanApprovals answers) throws InterruptedException {
    var stop = new StopSignal();
    client.begins(approved);
    try (ApplyClient.ProgressListener listener = client.follow(stop)) {
      RunResult result =
          application.run(
              approved.planned(),
              stop,
              listener::on,
              planned -> {
                answers.use(planned);
                return approved.renewal().renew(planned);
              },
              approved.request() instanceof Request.Reconcile ? commit : null);
      approved.renewal().ended(result);
      return result;
    } catch (ClusterLock.Busy busy) {
      throw busy(busy);
    }
  }

  private static PivmException busy(ClusterLock.Busy busy) {
    return new PivmException(
        ExitCode.FAILED, List.of("Nothing was changed: " + busy.getMessage()), busy);
  }

  @Override
  public void close() {
    application.close();
  }
}
