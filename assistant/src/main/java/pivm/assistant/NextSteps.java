package pivm.assistant;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import pivm.engine.manager.Proposal;
import pivm.engine.manager.Request;
import pivm.engine.report.NameList;
import pivm.engine.workspace.Workspace;
import pivm.gitops.plan.PlanDraft;
import pivm.gitops.plan.ScheduleNotes;
import pivm.proxmox.json.Json;

/** Follow-up information and next steps for the user after a plan. */
record NextSteps(Workspace site) {
  private static final int MOST_NAMED = 12;
  private static final Set<String> EVERYTHING =
      Set.of("all", "all_nodes", "all_containers", "all_vms");

  /** Returns the lines for a plan that isn't applied yet; usually empty. */
  List<String> planned(PlanDraft draft) {
    Json.Obj resolved = draft.resolved();
    List<String> lines = new ArrayList<>();
    String task = resolved.text("task", "");
    if (task.equals("restore")) {
      lines.add(
          "To keep the guest unchanged and restore the backup as a separate copy, use"
              + " restore_copy.");
    }
    if (task.equals("update")
        && resolved.list("targets").stream()
            .anyMatch(one -> EVERYTHING.contains(String.valueOf(one.asText())))) {
      lines.add(
          "It starts when it is applied. For a later time: the user approves it now, and you apply it then (within 7 days, if the plan is unchanged)."
              + " Or let the timers update containers and nodes: plan_change schedule, such as Sat 22:00, in container_updates (now "
              + UntrustedText.value(draft.containerUpdates().schedule())
              + ") and host_updates (now "
              + UntrustedText.value(draft.hostUpdates().schedule())
              + ").");
      if (resolved.list("targets").contains(Json.of("all"))
          && draft.containerUpdates().vms().isEmpty()) {
        lines.add(
            "For the VMs, make a second plan instead of changing that setting: plan_task update, all_vms.");
      }
    }
    Proposal proposal = draft.proposal();
    if (proposal != null
        && proposal.request() instanceof Request.Maintenance emptied
        && task.equals("empty_node")) {
      List<String> stopped =
          proposal.planned().inventory().guests().values().stream()
              .filter(guest -> guest.node().equals(emptied.node()) && !guest.running())
              .map(GuestListTool::named)
              .toList();
      lines.add(
          stopped.isEmpty()
              ? "It has no stopped guests."
              : "Stopped there: " + NameList.some(stopped, MOST_NAMED) + ".");
    }
    lines.addAll(new ScheduleNotes(site).effects(draft));
    lines.addAll(always(resolved));
    return lines;
  }

  /** Returns the lines for a plan that is done; usually empty. */
  List<String> done(Json.Obj resolved) {
    List<String> lines = new ArrayList<>();
    if (resolved.text("task", "").equals("restore")) {
      lines.add("The guest was left stopped. To start it: plan_task start " + guest(resolved));
    }
    lines.addAll(always(resolved));
    return lines;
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
              "Stopped guests stay on the node (use plan_task move to move them). It is out"
                  + " of service until plan_task bring_back_node, which moves the other guests"
                  + " back.");
      default -> {}
    }
    resolved.get("changes").objects().stream()
        .map(change -> change.text("kind", ""))
        .distinct()
        .forEach(kind -> lines.addAll(new ScheduleNotes(site).timer(kind)));
    return lines;
  }

  private static String guest(Json.Obj resolved) {
    List<Json> targets = resolved.list("targets");
    String first = targets.size() == 1 ? String.valueOf(targets.getFirst().asText()) : "";
    return first.matches("[\\w.-]{1,32}") ? first : "GUEST";
  }
}
