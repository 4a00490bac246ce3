package pivm.assistant;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import pivm.engine.answers.MaintenanceQueries;
import pivm.engine.model.action.Action;
import pivm.engine.model.plan.UndoRemainder;
import pivm.engine.orders.OrderDraft;
import pivm.engine.orders.PlanNotes;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.plan.stored.Order;
import pivm.engine.plan.stored.PlanRecord.Needs;
import pivm.engine.plan.stored.Task;
import pivm.engine.procedures.maintenance.MaintenanceForecast;
import pivm.engine.rails.move.StayingGuests;
import pivm.engine.request.Request;
import pivm.proxmox.ProxmoxException;

/** Builds the notes and suggested next steps that are shown after a plan. */
record NextSteps(ToolContext context) {

  private static final Set<String> EVERYTHING =
      Set.of("all", "all_nodes", "all_containers", "all_vms");

  /** Returns the notes to show before a plan is applied; usually empty. */
  List<String> planned(OrderDraft draft, Needs needs) {
    Order order = draft.order();
    List<String> lines = new ArrayList<>();
    if (order.is(Action.RESTORE)) {
      lines.add(
          "To keep the guest unchanged and restore the backup as a separate copy, use"
              + " restore_copy.");
    }
    PreparedPlan prepared = draft.prepared();
    if (prepared != null
        && prepared.request() instanceof Request.UpdateAll
        && !prepared.settled().isEmpty()) {
      lines.add(
          "To include the running VMs this time only, plan again with the targets all and all_vms.");
    }
    lines.addAll(PlanNotes.of(draft, note -> UntrustedText.sentence(note, context.seen())));
    Task task = order.task();
    if (task != null
        && task.action() == Action.UPDATE
        && order.start() == null
        && task.targets().stream().anyMatch(EVERYTHING::contains)) {
      lines.add("It starts when it is applied. To start it later, plan it with at.");
    }
    if (needs != Needs.RETRY && needs != Needs.RIGHT) {
      lines.addAll(wayBack(order));
    }
    return lines;
  }

  /** Returns the notes to show after a plan has been applied; usually empty. */
  List<String> done(List<Order> orders) throws InterruptedException {
    List<String> lines = new ArrayList<>();
    for (Order order : orders) {
      Task task = order.task();
      if (task != null && task.action() == Action.EMPTY_NODE) {
        lines.addAll(switchingOff(task.nodes().getFirst()));
      }
      lines.addAll(context.schedules().timers(order.kinds()));
      lines.addAll(wayBack(order));
    }
    return lines;
  }

  /** Names the task that reverses what an undo can't; empty if there is none. */
  static String reversalHint(UndoRemainder remainder) {
    String node = remainder.outOfService();
    return node != null
        ? "; to bring it and its guests back: plan_task bring_back_node " + node
        : "";
  }

  /** Says whether an emptied node can be switched off now, and if not, why. */
  private List<String> switchingOff(String node) throws InterruptedException {
    try {
      MaintenanceForecast now =
          context
              .manager()
              .ask(
                  new MaintenanceQueries.Forecast(
                      new Request.Maintenance(node, false, "", StayingGuests.NONE, false)));
      return now.out() == null
          ? List.of()
          : now.sentences().stream()
              .map(line -> UntrustedText.sentence(line, now.inventory()) + ".")
              .toList();
    } catch (ProxmoxException unreadable) {
      return List.of("Whether it can be switched off could not be checked.");
    }
  }

  private static List<String> wayBack(Order order) {
    Task task = order.task();
    if (task == null) {
      return List.of();
    }
    String first = task.targets().size() == 1 ? task.targets().getFirst() : "";
    String way =
        task.action()
            .wayBack(
                first.matches("[\\w.-]{1,32}") ? first : "GUEST",
                UntrustedText.value(task.detail()));
    return way.isEmpty() ? List.of() : List.of(way);
  }
}
