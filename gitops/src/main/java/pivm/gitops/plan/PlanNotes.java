package pivm.gitops.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import pivm.engine.manager.Proposal;
import pivm.engine.manager.Request;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.HostOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.report.NameList;
import pivm.engine.report.PrintableText;
import pivm.proxmox.json.Json;

/** Describes consequences of an assistant's plan that aren't apparent from the list of changes. */
public final class PlanNotes {
  private static final int MOST_NAMED = 12;

  /** Returns the notes, which are the same for the assistant and for the person who approves. */
  public static List<String> of(PlanDraft draft) {
    List<String> lines = new ArrayList<>(new ScheduleNotes(draft.site()).of(draft));
    Proposal proposal = draft.proposal();
    if (proposal != null) {
      lines.addAll(reboots(proposal.planned().plan().steps()));
      if (proposal.request() instanceof Request.Maintenance emptied
          && draft.resolved().text("task", "").equals("empty_node")) {
        lines.add(staying(emptied.node(), proposal.planned().inventory()));
      }
    }
    LaterStart later = LaterStart.of(draft.resolved());
    if (later != null) {
      lines.addAll(later.instructions(draft));
    }
    return lines;
  }

  /** Explains how the plan is started once it has been approved. */
  public static String onceApproved(Json.Obj resolved) {
    return LaterStart.of(resolved) == null
        ? "The assistant can apply the plan once within the next 7 days."
        : "The update only starts if you also run the systemd-run command that is shown with the plan.";
  }

  /**
   * Lists which of the upgraded nodes will reboot; returns an empty list if the plan upgrades no
   * nodes.
   */
  private static List<String> reboots(List<Step> steps) {
    var kept = new TreeSet<String>();
    var rebooted = new TreeSet<String>();
    boolean always = false;
    for (Step step : steps) {
      if (step.operation() instanceof HostOperation.Upgrade) {
        kept.add(step.node());
      } else if (step.operation() instanceof HostOperation.Reboot reboot) {
        rebooted.add(step.node());
        always |= reboot.always();
      }
    }
    kept.removeAll(rebooted);
    List<String> lines = new ArrayList<>();
    if (!rebooted.isEmpty()) {
      lines.add(
          "Nodes reboot one at a time"
              + (always ? ": " : ", if their upgrade requires it: ")
              + String.join(", ", rebooted)
              + ".");
    }
    if (!kept.isEmpty()) {
      lines.add(
          (rebooted.isEmpty() ? "No node reboots" : "No reboot of " + String.join(", ", kept))
              + ", so a new kernel won't take effect until the next reboot.");
    }
    return lines;
  }

  private static String staying(String node, Inventory seen) {
    List<String> stopped =
        seen.guests().values().stream()
            .filter(guest -> guest.node().equals(node) && !guest.running())
            .map(ObservedGuest::subject)
            .toList();
    return node
        + " itself keeps running."
        + (stopped.isEmpty()
            ? ""
            : " Stopped guests stay on it: "
                + PrintableText.line(NameList.some(stopped, MOST_NAMED))
                + ".");
  }

  private PlanNotes() {}
}
