package pivm.engine.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import pivm.engine.memory.Run;
import pivm.engine.model.operation.ImageOperation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.observe.Observer;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.follow.WaitLimits;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.OperationWorkers;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;

/** Operations with several calls are run, recorded and settled like single calls. */
class WorkTest {
  private final ToyCluster cluster = new ToyCluster();
  private final Trial trial = new Trial(cluster);
  private final List<CutOff> settled = new ArrayList<>();

  private static final Step DELETE =
      new Step(
          "images/delete",
          new TreeSet<>(),
          new ImageOperation.Delete("local", "local:iso/old.iso", false),
          "pve-01",
          ChangeEffect.NONE,
          0,
          new TreeSet<>());

  /** A worker that may be killed between its two calls. */
  private final class TwoParts implements OperationWorker {
    private final @Nullable RuntimeException between;

    TwoParts(@Nullable RuntimeException between) {
      this.between = between;
    }

    @Override
    public WorkEnd work(Step step, WorkContext context) {
      context.log("first part");
      context.mark("first part done");
      context.progress(1, 2);
      if (between != null) {
        throw between;
      }
      context.log("second part");
      return WorkEnd.done("both parts are done");
    }

    @Override
    public CallSettlement settle(CutOff cutOff, WorkContext context) {
      settled.add(cutOff);
      return new CallSettlement.NotDone("only " + cutOff.marks());
    }
  }

  private RunResult run(OperationWorker worker) {
    return trial
        .with(context ->
            RunContexts.with(
                context,
                context
                    .services()
                    .withWorkers(new OperationWorkers(Map.of(ImageOperation.KIND, worker)))))
        .run(DELETE);
  }

  @Test
  void itsPartsAreToldAndItsEndIsOnRecord() {
    RunResult result = run(new TwoParts(null));
    assertThat(result.steps())
        .singleElement()
        .satisfies(step -> {
          assertThat(step.done()).isTrue();
          assertThat(step.message()).isEqualTo("both parts are done");
          assertThat(step.log()).containsExactly("first part", "second part");
        });
    assertThat(trial.events)
        .filteredOn(RunEvent.StepProgress.class::isInstance)
        .extracting(event -> ((RunEvent.StepProgress) event).done())
        .containsExactly(1L);
    var run = new Run("run-1", trial.records, 0);
    assertThat(run.inFlight()).isEmpty();
    assertThat(run.steps().getFirst().intents().getFirst().command())
        .isEqualTo("pvesm free local:iso/old.iso");
  }

  @Test
  void whatProxmoxRefusesFailsItAndWhatCannotBeAskedStaysOpen() {
    var refused =
        new ProxmoxException.NotFound(
            ApiCall.get("/nodes"), "volume 'local:iso/old.iso' does not exist");
    assertThat(run(new TwoParts(refused)).steps().getFirst().status()).isEqualTo(StepStatus.FAILED);
    var away = new ProxmoxException.Unreachable(null, "no answer", true, null);
    assertThat(run(new TwoParts(away)).steps().getFirst().status()).isEqualTo(StepStatus.UNSETTLED);
  }

  @Test
  void aKilledOneIsSettledByItsWorkerFromItsMarks() {
    var worker = new TwoParts(new IllegalStateException("killed"));
    assertThatThrownBy(() -> run(worker)).hasMessage("killed");
    assertThat(new Run("run-1", trial.records, 0).inFlight()).hasSize(1);
    var proxmox = cluster.as(Trial.USER, ToyFaults.NONE);
    var resumer =
        new RunResumer(
            proxmox,
            Observer.over(proxmox),
            cluster,
            WaitLimits.defaults(),
            new StopSignal(),
            cluster.unlocker(),
            new OperationWorkers(Map.of(ImageOperation.KIND, worker)));
    RunResumer.Report report =
        resumer.settle(new Run("run-1", trial.records, 0), trial.records::add, Map.of());
    assertThat(report.settled()).isTrue();
    assertThat(report.findings().getFirst().evidence()).isEqualTo("only [first part done]");
    assertThat(settled.getFirst().work()).isEqualTo(DELETE.operation());
    assertThat(new Run("run-1", trial.records, 0).ended()).isNotNull();
  }

  @Test
  void withoutAWorkerNothingIsBegun() {
    RunResult result = trial.run(DELETE);
    assertThat(result.steps().getFirst().message())
        .contains("this version of PIVM doesn't support");
    assertThat(new Run("run-1", trial.records, 0).steps().getFirst().intents()).isEmpty();
  }

  @Test
  void withoutTheClusterLockNothingIsBegun() {
    trial.with(context -> context.withLock(new LostLock()));

    RunResult result = run(new TwoParts(null));

    assertThat(result.steps().getFirst().status()).isEqualTo(StepStatus.REFUSED);
    assertThat(result.steps().getFirst().message()).contains("the cluster lock was lost");
    assertThat(trial.sent()).isEmpty();
  }
}
