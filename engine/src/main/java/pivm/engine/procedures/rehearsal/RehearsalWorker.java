package pivm.engine.procedures.rehearsal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.RehearsalOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.GuestLocation;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.config.GuestConfig;

/** Runs rehearsals, and removes their copies whatever the result. */
public record RehearsalWorker(
    NodeShell shell, GuestUnlocker unlocker, RehearsalCapacity room, RehearsalRecords records)
    implements OperationWorker {

  @Override
  public WorkEnd work(Step step, WorkContext context) {
    try {
      return switch ((RehearsalOperation) step.operation()) {
        case RehearsalOperation.Rehearse rehearsal ->
            new GroupRun(this, rehearsal, step.node(), context).run();
        case RehearsalOperation.RemoveCopy left -> {
          String problem = remove(left, step.node(), context);
          yield problem == null ? WorkEnd.done("removed") : WorkEnd.failed(problem);
        }
      };
    } catch (IOException away) {
      return WorkEnd.unsettled(away.getMessage() + "; to clean up: pivm resume");
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return WorkEnd.unsettled("interrupted; to clean up: pivm resume");
    }
  }

  private @Nullable String remove(
      RehearsalOperation.RemoveCopy left, String node, WorkContext context)
      throws IOException, InterruptedException {
    var copy = new GuestLocation(left.type(), left.copy(), node);
    ObservedGuest guest = context.observer().guest(copy);
    GuestConfig config = guest == null ? null : guest.config();
    String bridges = config == null ? null : CopyMark.bridges(config);
    String problem = new CopyRemoval(context, unlocker).left(copy, null);
    if (bridges != null) {
      new CopyNetwork(shell, node, bridges).drop();
    }
    return problem;
  }

  @Override
  public CallSettlement settle(CutOff cutOff, WorkContext context) throws InterruptedException {
    try {
      return switch ((RehearsalOperation) cutOff.work()) {
        case RehearsalOperation.Rehearse rehearsal -> settle(rehearsal, cutOff, context);
        case RehearsalOperation.RemoveCopy left -> {
          String problem = remove(left, cutOff.node(), context);
          yield problem == null
              ? new CallSettlement.Done("the copy was removed", List.of())
              : new CallSettlement.Unclear(problem);
        }
      };
    } catch (IOException away) {
      return new CallSettlement.Unclear(String.valueOf(away.getMessage()));
    }
  }

  private CallSettlement settle(
      RehearsalOperation.Rehearse rehearsal, CutOff cutOff, WorkContext context)
      throws InterruptedException {
    var removal = new CopyRemoval(context, unlocker);
    List<String> problems = new ArrayList<>();
    for (RehearsalOperation.Member member : rehearsal.members().reversed()) {
      if (cutOff.marks().contains(GroupRun.COPY_MARK_PREFIX + member.copy())) {
        String problem =
            removal.left(
                new GuestLocation(member.type(), member.copy(), cutOff.node()), cutOff.task());
        if (problem != null) {
          problems.add(problem);
        }
      }
    }
    try {
      CopyNetwork.of(shell, cutOff.node(), rehearsal).drop();
    } catch (IOException away) {
      problems.add(
          "the rehearsal's bridges will remain until "
              + cutOff.node()
              + " restarts: "
              + away.getMessage());
    }
    return problems.isEmpty()
        ? new CallSettlement.NotDone("the rehearsal was interrupted; its copies were removed")
        : new CallSettlement.Unclear(String.join("; ", problems));
  }
}
