package pivm.server.manager;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.guest.create.OtherNode;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.engine.model.plan.Step;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.NodeMemory;
import pivm.engine.rails.move.GuestGroups;
import pivm.engine.rails.move.GuestRelations;
import pivm.engine.rails.move.MoveTargets;
import pivm.engine.rails.move.NodePlacement;
import pivm.engine.report.plan.BlockCause;
import pivm.engine.report.plan.PlanReport;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;
import pivm.server.manager.plan.UserPlan;
import pivm.server.service.AccessRefused;
import pivm.server.service.EntryEditRequest;
import pivm.server.service.GuestLine;
import pivm.server.service.PlanView.Move;

/** Finds other nodes for the guests of a plan that are blocked for lack of memory. */
public record OtherNodes(UserPlan userPlan, AccessRights rights) {
  private static final int MOST = 20;

  public List<Move> moves() {
    List<Integer> blocked =
        userPlan.parts().stream()
            .flatMap(part -> part.rows().stream())
            .filter(row -> row.line().cause() == BlockCause.NO_MEMORY)
            .flatMap(row -> row.line().vmids().stream())
            .toList();
    Map<String, Long> promised = new HashMap<>();
    for (PlanReport.StepLine line : userPlan.report().steps()) {
      if (line.state() != PlanReport.StepState.BLOCKED && line.step().memory() > 0) {
        promised.merge(line.step().node(), line.step().memory(), Long::sum);
      }
    }
    List<Move> moves = new ArrayList<>();
    for (int vmid : blocked.subList(0, Math.min(MOST, blocked.size()))) {
      Move move = move(vmid, promised);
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
  private @Nullable Move move(int vmid, Map<String, Long> promised) {
    PlanningResult planned = userPlan.planned();
    Inventory seen = planned.inventory();
    RailPolicy policy = planned.request().policy();
    DesiredGuest entry = planned.entry(vmid);
    List<Step> steps = planned.plan().stepsOf(vmid).toList();
    Operation.Create create =
        steps.stream()
            .map(Step::operation)
            .filter(Operation.Create.class::isInstance)
            .map(Operation.Create.class::cast)
            .findFirst()
            .orElse(null);
    ObservedGuest guest = seen.guest(vmid);
    if (entry == null) {
      return null;
    }
    long memory = steps.stream().mapToLong(Step::memory).sum();
    String node = null;
    if (guest != null && canFollow(entry, guest, steps)) {
      node = target(guest, memory, promised);
      memory += guest.maxMemory();
    } else if (guest == null && create != null) {
      node = OtherNode.of(entry, create, memory, seen, policy, promised);
    }
    NodeMemory.Known targetMemory =
        node != null && rights.has("/nodes/" + node, "Sys.Audit")
            ? NodeMemory.of(seen, node).known()
            : null;
    if (targetMemory == null) {
      return null;
    }
    long taken =
        targetMemory.promised(policy.ramBasis())
            + promised.merge(targetMemory.node(), memory, Long::sum);
    return new Move(
        vmid,
        targetMemory.node(),
        (int) SpelledNumbers.percent(targetMemory.total() - taken, targetMemory.total()),
        guest != null,
        mayPlace(rights, vmid, guest != null));
  }

  /** To propose a node, the user needs the Proxmox privilege for placing the guest on that node. */
  private static boolean mayPlace(AccessRights rights, int vmid, boolean exists) {
    return new Visibility(rights).seesGuest(vmid)
        && (exists
            ? ProposalApi.may(rights, vmid) && RequiredPrivileges.toMove(vmid).holds(rights)
            : ProposalApi.mayCreate(rights, vmid));
  }

  /**
   * True if a running guest is being enlarged, and would be migrated if its entry pinned it to
   * another node. A container only moves if its entry allows the restart.
   */
  private static boolean canFollow(DesiredGuest entry, ObservedGuest guest, List<Step> steps) {
    return guest.running()
        && steps.stream().mapToLong(Step::memory).sum() > 0
        && steps.stream().noneMatch(step -> step.operation() instanceof Operation.Migrate)
        && (guest.type() == GuestType.QEMU || entry.restart() == DesiredGuest.Restart.ALLOWED);
  }

  /**
   * Returns the node that node maintenance would choose for the guest at its new size; null if no
   * node has room.
   */
  private @Nullable String target(ObservedGuest guest, long growth, Map<String, Long> promised) {
    PlanningResult planned = userPlan.planned();
    Inventory seen = planned.inventory();
    var grown = new HashMap<>(promised);
    seen.nodes().keySet().forEach(node -> grown.merge(node, growth, Long::sum));
    GuestGroups groups = new GuestRelations(planned.desired(), List.of()).groupsIn(seen);
    return new MoveTargets(seen, planned.request().policy(), groups, false, grown)
                .choose(guest, null)
            instanceof NodePlacement.Chosen chosen
        ? chosen.node()
        : null;
  }

  /** Finds the guest for which a user proposes a node. */
  static GuestLine toPlace(GuestOverview overview, AccessRights rights, int vmid) {
    return overview.listed(rights).stream()
        .filter(one -> one.vmid() == vmid && mayPlace(rights, vmid, !one.planned()))
        .findFirst()
        .orElseThrow(() ->
            new AccessRefused(
                false,
                "There is no guest "
                    + vmid
                    + ", or you don't have permission to choose its node. Nothing was proposed."));
  }

  /** Returns the fields that put a guest on the requested node. */
  static List<String> placed(GuestOverview overview, EntryEditRequest request) {
    List<String> fields = request.fields();
    if (overview.memory().keySet().stream()
        .noneMatch(node -> fields.equals(List.of("node=" + node)))) {
      throw new AccessRefused(false, "There is no such node. Nothing was proposed.");
    }
    boolean exists = overview.view().planned().inventory().guest(request.vmid()) != null;
    return exists ? List.of(fields.getFirst(), "node_policy=pin") : fields;
  }
}
