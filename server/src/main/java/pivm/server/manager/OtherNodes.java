package pivm.server.manager;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.create.OtherNode;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.plan.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.NodeMemory;
import pivm.engine.rails.SpelledNumbers;
import pivm.engine.report.BlockCause;
import pivm.engine.report.PlanReport;
import pivm.server.service.PlanView.Move;

/**
 * Suggests alternative nodes for new guests that can't be created because their node doesn't have
 * enough memory.
 */
record OtherNodes(PlanSheet sheet, AccessRights rights) {
  private static final int MOST = 20;

  /**
   * @param follows true if the cluster follows git
   */
  List<Move> moves(boolean follows) {
    List<Integer> blocked =
        sheet.parts().stream()
            .flatMap(part -> part.rows().stream())
            .filter(row -> row.line().cause() == BlockCause.NO_MEMORY)
            .flatMap(row -> row.line().vmids().stream())
            .toList();
    Map<String, Long> promised = new HashMap<>();
    for (PlanReport.StepLine line : sheet.report().steps()) {
      if (line.standing() != PlanReport.Standing.BLOCKED && line.step().memory() > 0) {
        promised.merge(line.step().node(), line.step().memory(), Long::sum);
      }
    }
    List<Move> moves = new ArrayList<>();
    for (int vmid : blocked.subList(0, Math.min(MOST, blocked.size()))) {
      Move move = move(vmid, promised, follows && ProposalApi.mayCreate(rights, vmid));
      if (move != null) {
        moves.add(move);
      }
    }
    return moves;
  }

  /**
   * Counts the guest's memory as reserved on the target node, so that all suggested moves fit at
   * the same time.
   */
  private @Nullable Move move(int vmid, Map<String, Long> promised, boolean proposes) {
    PlanningResult planned = sheet.planned();
    Inventory seen = planned.inventory();
    RailPolicy policy = planned.request().policy();
    DesiredGuest entry = planned.desired().guest(vmid);
    List<Step> steps = planned.plan().steps().stream().filter(step -> step.vmid() == vmid).toList();
    Operation.Create create =
        steps.stream()
            .map(Step::operation)
            .filter(Operation.Create.class::isInstance)
            .map(Operation.Create.class::cast)
            .findFirst()
            .orElse(null);
    if (entry == null || create == null || seen.guest(vmid) != null) {
      return null;
    }
    long memory = steps.stream().mapToLong(Step::memory).sum();
    String node = OtherNode.of(entry, create, memory, seen, policy, promised);
    NodeMemory.Known there =
        node != null && rights.has("/nodes/" + node, "Sys.Audit")
            ? NodeMemory.of(seen, node).known()
            : null;
    if (there == null) {
      return null;
    }
    long taken =
        there.promised(policy.ramBasis()) + promised.merge(there.node(), memory, Long::sum);
    return new Move(
        vmid,
        there.node(),
        (int) SpelledNumbers.percent(there.total() - taken, there.total()),
        proposes);
  }
}
