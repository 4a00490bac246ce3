package pivm.engine.run.workers.health;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.HealthOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.TimeSource;
import pivm.proxmox.command.NodeShell;

/** Waits until guests are healthy. */
public final class HealthWorker implements OperationWorker {

  private final NodeShell nodes;

  public HealthWorker(NodeShell nodes) {
    this.nodes = nodes;
  }

  @Override
  public WorkEnd work(Step step, WorkContext context) {
    if (!(step.operation() instanceof HealthOperation healthOperation)) {
      return WorkEnd.failed("not a health check");
    }
    var check = new HealthCheck(context.proxmox(), TimeSource.system(), nodes);
    String fault =
        context.await(
            Wait.upTo(healthOperation.health().within()),
            () -> fault(healthOperation, check, context));
    return fault == null
        ? WorkEnd.done(healthOperation.health().words())
        : WorkEnd.failed(
            "it is not healthy after "
                + healthOperation.health().within().toSeconds()
                + " s: "
                + fault);
  }

  private static @Nullable String fault(
      HealthOperation healthOperation, HealthCheck check, WorkContext context)
      throws InterruptedException {
    ObservedGuest guest = context.observer().guest(healthOperation.vmid());
    if (guest == null || !guest.running()) {
      return "it is no longer running";
    }
    HealthDiagnosis found = check.diagnose(guest, healthOperation.health());
    return found.works() ? null : found.reason();
  }

  @Override
  public CallSettlement settle(CutOff cutOff, WorkContext context) {
    return new CallSettlement.Done("the check changed nothing", List.of());
  }
}
