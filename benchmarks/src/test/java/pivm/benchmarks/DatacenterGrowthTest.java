package pivm.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.apply.ApplyClient;
import pivm.engine.orders.apply.PlanDecision;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.request.Request;
import pivm.engine.run.RunResumer;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.workers.network.NetworkConfirmation;

class DatacenterGrowthTest {
  @TempDir Path folder;

  @Test
  void theCallsForCreatingObjectsGrowLinearlyAndTheNextPlanRepeatsNoCall() throws Exception {
    assertThat(calls(200)).isLessThanOrEqualTo(2 * calls(100));
  }

  private long calls(int objects) throws IOException, InterruptedException {
    Path own = folder.resolve("objects-" + objects);
    SafeFile.write(own.resolve(ResourceKinds.GUESTS.path()), "[]");
    SampleDatacenter.declare(own, ClusterCollections.FAMILIES, objects);
    // The guests grow too, which shows if all of them are read for each object.
    try (var cluster = new SampleDatacenter(objects, objects / 4)) {
      var environment = new HashMap<>(cluster.environment());
      environment.put("PIVM_SETUP_STATE_DIR", own.resolve("state").toString());
      try (ClusterManager manager =
          ClusterManager.open(
              new Workspace(own, own, own, environment, Map.of(), _ -> {}),
              new ManagerCaller(new Actor.Human("test"), "test", NetworkConfirmation.NOBODY))) {
        RunResult run =
            Objects.requireNonNull(
                manager.apply(Request.Reconcile.usual(), List.of(), new Approving()).run());
        assertThat(run.steps()).hasSize(objects).allMatch(step -> step.status() == StepStatus.DONE);
        long calls = cluster.calls();
        List<String> reads = cluster.recordCalls();
        assertThat(manager.plan(Request.Reconcile.usual()).planned().reviewed().plan().steps())
            .isEmpty();
        assertThat(reads).contains("/cluster/ha/rules{}").doesNotHaveDuplicates();
        return calls;
      }
    }
  }

  private record Approving() implements ApplyClient {
    @Override
    public void settled(List<RunResumer.Report> reports) {}

    @Override
    public PlanDecision decide(PreparedPlan prepared) {
      return new PlanDecision.Run(
          prepared.planned().questions().stream()
              .map(one -> Answer.typed(one, Answer.When.NOW, one.word()))
              .toList(),
          new TreeSet<>());
    }

    @Override
    public ApplyClient.ProgressListener follow(StopSignal stop) {
      return new ProgressListener(_ -> {}, () -> {});
    }
  }
}
