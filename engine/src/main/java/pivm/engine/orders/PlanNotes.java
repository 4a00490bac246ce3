package pivm.engine.orders;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.Query;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.collection.DeclaredContent;
import pivm.engine.kinds.datacenter.system.SystemRows;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.action.Action;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.operation.HostOperation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.orders.assistant.ApprovalNeed;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.RollbackHolds;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.plan.stored.LaterStart;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.ScheduleOutlook;
import pivm.engine.rails.Actor;
import pivm.engine.rails.move.MovedData;
import pivm.engine.rails.review.Rails;
import pivm.engine.report.PrintableText;
import pivm.engine.request.Request;

/** Describes consequences of an assistant's plan that aren't apparent from the list of changes. */
public final class PlanNotes {
  /** What follows an approval of changes that need the approver's login. */
  public static final String AT_ONCE =
      "Changes to access are applied at once, with your own login.";

  private static final int MOST_WARNINGS = 10;

  /** Returns the notes, which are the same for the assistant and for the person who approves. */
  public static List<String> of(OrderDraft draft) {
    return of(draft, PrintableText::line);
  }

  /**
   * @param clean applied to the notes that contain guests' names or values
   */
  public static List<String> of(OrderDraft draft, UnaryOperator<String> clean) {
    List<String> lines = new ArrayList<>(draft.schedules().of(draft));
    Stream.concat(draft.newWarnings().stream(), localDisksUnderHa(draft.prepared()))
        .limit(MOST_WARNINGS)
        .forEach(one -> lines.add("warning: " + clean.apply(one)));
    if (draft.order().request() == null) {
      UnmetChanges.of(draft).forEach(one -> lines.add(clean.apply(one)));
    }
    if (draft.isDeferred()) {
      lines.add(
          "It is planned once the guest exists, and only runs if it needs no further approval.");
    }
    PreparedPlan prepared = draft.prepared();
    if (prepared != null) {
      if (draft.follows() && prepared.planned().plan().isEmpty()) {
        lines.add("That is the state now. It is done if the earlier parts make it necessary.");
      }
      if (draft.follows() && draft.order().is(Action.BRING_BACK_NODE)) {
        lines.add("Running containers restart on their way back.");
      }
      if (prepared.planned().request().actor() instanceof Actor.Assistant) {
        Optional.ofNullable(ApprovalNeed.endedHold(draft.order(), prepared.planned()))
            .ifPresent(lines::add);
      }
      lines.addAll(reboots(prepared.planned().plan().steps()));
      lines.addAll(
          replacedTexts(
              prepared.planned().plan(),
              new DeclaredResources(draft.manifests()),
              draft.manager()));
      if (prepared.renewal() instanceof RollbackHolds holds) {
        lines.addAll(holds.outlook(prepared.planned()));
      }
      if (prepared.request() instanceof Request.Maintenance emptied
          && draft.order().is(Action.EMPTY_NODE)) {
        lines.add(emptied.node() + " itself keeps running.");
      }
    }
    LaterStart later = draft.order().start();
    if (later != null) {
      lines.addAll(ScheduledPlans.notes(draft, later));
    }
    lines.addAll(new ScheduledPlans(draft.manager().context().store()).others(draft));
    return lines;
  }

  /**
   * Warns of the nodes' files whose present texts the manifest folder doesn't have. An assistant
   * can't have read them, and the folder's diff doesn't show what they lose.
   *
   * @param before the manifests without the plan's edits
   */
  public static List<String> replacedTexts(
      Plan plan, DeclaredResources before, ClusterSession manager) {
    var folder = before.systems(manager.context().shell());
    return plan.changes().stream()
        .filter(change ->
            change.kind().equals(SystemRows.FILES.kind()) && plan.hasStep(change::includes))
        .filter(change ->
            change.fields().stream()
                .anyMatch(field ->
                    field.path().equals(DeclaredContent.VERSION)
                        && field.from() != null
                        && !field.isKept()
                        && folder.bytes(field.from()) == null))
        .map(change ->
            "warning: this replaces all of "
                + PrintableText.line(change.subject())
                + ", whose present text isn't in the manifest folder. To see what it loses, a person adds --diff to pivm approve; to keep it, they first run: pivm import node-files")
        .toList();
  }

  /** Explains how the plan is started once it has been approved. */
  public static String onceApproved(Workspace workspace, PlanRecord plan) {
    return plan.order().start() == null
        ? "The assistant can apply the plan once within the next 7 days."
        : ScheduleOutlook.outlook(workspace, plan);
  }

  /**
   * Returns what a plan sets or permits for good, each with its object. Approval pages list these
   * by name.
   */
  public static List<String> permanent(PlanDraft draft) {
    List<String> all = new ArrayList<>();
    for (OrderDraft one : draft.orders()) {
      all.addAll(ApprovalNeed.permissions(one.order()));
      PreparedPlan prepared = one.prepared();
      if (one.order().request() != null && prepared != null) {
        Rails.permissions(prepared.planned().request())
            .forEach(permission -> all.add(permission.subject() + ": " + permission.question()));
      }
    }
    return all;
  }

  /**
   * Lists which of the upgraded nodes will reboot; returns an empty list if the plan upgrades no
   * nodes.
   */
  private static List<String> reboots(List<Step> steps) {
    var notRebooted = new TreeSet<String>();
    var rebooted = new TreeSet<String>();
    boolean always = false;
    for (Step step : steps) {
      if (step.operation() instanceof HostOperation.Upgrade) {
        notRebooted.add(step.node());
      } else if (step.operation() instanceof HostOperation.Reboot reboot) {
        rebooted.add(step.node());
        always |= reboot.always();
      }
    }
    notRebooted.removeAll(rebooted);
    List<String> lines = new ArrayList<>();
    if (!rebooted.isEmpty()) {
      lines.add(
          "Nodes reboot one at a time"
              + (always ? ": " : ", if their upgrade requires it: ")
              + String.join(", ", rebooted)
              + ".");
    }
    if (!notRebooted.isEmpty()) {
      lines.add(
          (rebooted.isEmpty()
                  ? "No node reboots"
                  : "No reboot of " + String.join(", ", notRebooted))
              + ", so a new kernel won't take effect until the next reboot.");
    }
    return lines;
  }

  /** Proxmox accepts such a guest for HA, but fails to start it on another node. */
  private static Stream<String> localDisksUnderHa(@Nullable PreparedPlan prepared) {
    if (prepared == null) {
      return Stream.empty();
    }
    Inventory seen = prepared.planned().inventory();
    return prepared.planned().plan().changes().stream()
        .filter(change ->
            change.fields().stream()
                .anyMatch(field -> field.path().equals("ha.state") && field.from() == null))
        .map(Change::vmid)
        .filter(Objects::nonNull)
        .map(seen::guest)
        .filter(Objects::nonNull)
        .filter(guest -> !new MovedData(guest, guest.node(), seen).copied().isEmpty())
        .map(guest ->
            guest.subject()
                + " has disks on the local storage "
                + String.join(", ", new MovedData(guest, guest.node(), seen).copied().keySet())
                + ", so HA can only start it on another node if they are replicated there");
  }

  private PlanNotes() {}

  public static Query<List<String>> replacedTexts(Plan plan) {
    return (cluster, _) -> replacedTexts(plan, cluster.declared(), cluster);
  }
}
