package pivm.assistant;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import pivm.engine.manager.PreparedPlan;
import pivm.engine.manager.Request;
import pivm.engine.manager.order.LaterStart;
import pivm.engine.manager.order.PlanDraft;
import pivm.engine.manager.order.PlanNotes;
import pivm.engine.manager.order.ScheduleNotes;
import pivm.engine.model.plan.UndoRemainder;
import pivm.engine.procedures.maintenance.MaintenanceForecast;
import pivm.engine.rails.move.StayingGuests;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/** Builds the notes and suggested next steps that are shown after a plan. */
record NextSteps(ToolContext context) {

  private static final Set<String> EVERYTHING =
      Set.of("all", "all_nodes", "all_containers", "all_vms");

  /** Returns the notes to show before a plan is applied; usually empty. */
  List<String> planned(PlanDraft draft) {
    Json.Obj resolved = draft.resolved();
    List<String> lines = new ArrayList<>();
    String task = resolved.text("task", "");
    if (task.equals("restore")) {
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
    if (task.equals("update")
        && LaterStart.of(resolved) == null
        && resolved.list("targets").stream()
            .anyMatch(one -> EVERYTHING.contains(String.valueOf(one.asText())))) {
      lines.add("It starts when it is applied. To start it later, plan it with at.");
    }
    lines.addAll(always(resolved));
    return lines;
  }

  /** Returns the notes to show after a plan has been applied; usually empty. */
  List<String> done(Json.Obj resolved) throws InterruptedException {
    List<String> lines = new ArrayList<>();
    if (resolved.text("task", "").equals("empty_node")) {
      lines.addAll(switchingOff(resolved));
    }
    lines.addAll(context.schedules().timers(ScheduleNotes.kinds(resolved)));
    lines.addAll(always(resolved));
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
  private List<String> switchingOff(Json.Obj resolved) throws InterruptedException {
    String node =
        String.valueOf(resolved.list("targets").getFirst().asText()).replaceFirst("^node:", "");
    try {
      MaintenanceForecast now =
          context
              .manager()
              .maintenance()
              .forecast(new Request.Maintenance(node, false, "", StayingGuests.NONE, false));
      return now.out() == null
          ? List.of()
          : now.sentences().stream()
              .map(line -> UntrustedText.sentence(line, now.inventory()) + ".")
              .toList();
    } catch (ProxmoxException unreadable) {
      return List.of("Whether it can be switched off could not be checked.");
    }
  }

  private List<String> always(Json.Obj resolved) {
    List<String> lines = new ArrayList<>();
    String name = UntrustedText.value(resolved.text("name", ""));
    switch (resolved.text("task", "")) {
      case "snapshot" ->
          lines.add(
              "To roll back and lose all later changes: plan_task roll_back, to "
                  + name
                  + "; or in a shell: pivm rollback "
                  + guest(resolved)
                  + " --to "
                  + name);
      case "empty_node" ->
          lines.add(
              "It is out of service until plan_task bring_back_node, which moves the guests back.");
      default -> {}
    }
    return lines;
  }

  private static String guest(Json.Obj resolved) {
    List<Json> targets = resolved.list("targets");
    String first = targets.size() == 1 ? String.valueOf(targets.getFirst().asText()) : "";
    return first.matches("[\\w.-]{1,32}") ? first : "GUEST";
  }
}
