package pivm.engine.manager.assistant;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.manager.PlanRecord;
import pivm.engine.manager.PlanRecord.Needs;
import pivm.engine.manager.PlanRecords;
import pivm.engine.manager.PreparedPlan;
import pivm.engine.manager.assistant.AssistantPolicy.Mode;
import pivm.engine.manager.order.AssistantChanges;
import pivm.engine.manager.order.AssistantRequests;
import pivm.engine.manager.order.LaterStart;
import pivm.engine.manager.order.PlanDraft;
import pivm.engine.manager.order.RequestedChanges;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.rails.Rail;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.proxmox.json.Json;

/**
 * The approval that a plan needs before it can be applied.
 *
 * @param why a sentence; may be empty
 * @param inPlan true if the reason is a blocked change, which the plan itself shows
 */
public record ApprovalNeed(Needs needs, String why, boolean inPlan) {
  private static final String FEATURES = "options.features";

  /**
   * The fields of a new guest that an assistant may set without approval. The remaining fields
   * grant permanent permissions, run commands, or give access to the guest.
   */
  private static final Set<String> OF_NEW =
      Set.of(
          "type",
          "hostname",
          "template",
          "memory",
          "swap",
          "cores",
          "sockets",
          "storage",
          "state",
          "node",
          "net0",
          "cloud_init.enable",
          "cloud_init.ipconfig0",
          FEATURES,
          "options.onboot",
          "options.tags",
          "options.description");

  /**
   * The fields of an existing guest that an assistant may set without approval. This excludes
   * fields that could make the guest unreachable, and irreversible changes such as enlarging a
   * disk.
   */
  private static final Set<String> OF_EXISTING =
      Set.of(
          "memory",
          "swap",
          "cores",
          "sockets",
          "state",
          "options.onboot",
          "options.tags",
          "options.description");

  /**
   * The tasks that only need a person's approval if a safety rail asks for it. All others always
   * need approval.
   */
  private static final Set<String> USUAL_TASKS =
      Set.of(
          "update",
          "start",
          "shut_down",
          "restart",
          "move",
          "snapshot",
          "roll_back",
          "fetch_images",
          "revert_network",
          "undo");

  /** The total size of new disks, in GiB, that a plan may create without approval. */
  private static final int MOST_DISK = 100;

  private static final Pattern SIZE = Pattern.compile("storage=[^:]*:(\\d{1,9}).*");

  /** Fields that grant permanent permissions, run commands in guests, or give access to guests. */
  private static final Pattern PERMISSION_FIELD =
      Pattern.compile(
          "(restart|snapshot|setup|health|health_checks?|others|ignore|ssh_keys|password"
              + "|cloud_init[.](sshkeys|password|cicustom|user)"
              + "|options[.](hookscript|args|lxc|protection))([.=].*)?");

  public ApprovalNeed(Needs needs, String why) {
    this(needs, why, false);
  }

  public static ApprovalNeed of(
      PlanDraft draft, PlanRecord planRecord, PlanRecords records, Instant now) {
    PreparedPlan prepared = draft.prepared();
    AssistantPolicy policy = AssistantPolicy.of(records.store());
    String outside = outside(policy, draft);
    if (outside != null) {
      return new ApprovalNeed(Needs.RIGHT, outside);
    }
    ApprovalNeed blocked = prepared == null ? null : blocked(prepared);
    if (blocked != null) {
      return blocked;
    }
    if (policy.mode() == Mode.OBSERVE) {
      return new ApprovalNeed(Needs.RIGHT, "Assistants only have read access here.");
    }
    if (policy.stopped()) {
      return new ApprovalNeed(
          Needs.PERSON,
          "A person has stopped all assistants. They stay stopped until a person allows them to continue.");
    }
    boolean asks = asks(draft);
    if (planRecord.approved()) {
      return asks
          ? new ApprovalNeed(Needs.PERSON, "The plan would now destroy more than was approved.")
          : new ApprovalNeed(Needs.NOTHING, "");
    }
    // An answer given for another plan, or on another day, doesn't count for this plan.
    asks |= prepared != null && !reviewed(prepared).usedAnswers().isEmpty();
    String why =
        person(policy, planRecord, prepared == null ? null : prepared.planned(), records, now);
    return asks || why != null
        ? new ApprovalNeed(Needs.PERSON, why == null ? "" : why)
        : new ApprovalNeed(Needs.NOTHING, "");
  }

  private static boolean asks(PlanDraft draft) {
    PreparedPlan prepared = draft.prepared();
    return prepared != null
        && !LaterStart.adapts(draft.resolved())
        && !reviewed(prepared).openConfirmations().isEmpty();
  }

  /**
   * Returns true if the plan would now destroy more than a person approved, so that a new approval
   * is needed.
   */
  public static boolean exceedsApproval(PlanDraft draft, PlanRecord planRecord) {
    return planRecord.approved() && asks(draft);
  }

  /**
   * Returns the reason why an assistant may not apply the plan even with approval; null if an
   * approval would be enough.
   */
  public static @Nullable String outside(AssistantPolicy policy, PlanDraft draft) {
    PreparedPlan prepared = draft.prepared();
    return outside(policy, draft.resolved(), prepared == null ? null : prepared.planned());
  }

  public static @Nullable String outside(
      AssistantPolicy policy, Json.Obj resolved, @Nullable PlanningResult planned) {
    String violation = policy.limits().outside(resolved, planned);
    return violation == null
        ? null
        : violation + ", and assistants are limited to " + policy.limits().words() + " here.";
  }

  private static ReviewedPlan reviewed(PreparedPlan prepared) {
    return prepared.planned().reviewed();
  }

  /**
   * Returns the reason why the whole plan is blocked even with approval; null if at least part of
   * it can run.
   */
  private static @Nullable ApprovalNeed blocked(PreparedPlan prepared) {
    ReviewedPlan reviewed = reviewed(prepared);
    boolean nothing =
        reviewed.stopped()
            || (reviewed.runnable().isEmpty() && reviewed.openConfirmations().isEmpty());
    if (!nothing || prepared.planned().plan().isEmpty()) {
      return null;
    }
    var blocking = reviewed.verdicts().stream().filter(one -> one.isBlocked()).toList();
    if (reviewed.isReadOnly() || reviewed.notPermitted()) {
      return new ApprovalNeed(
          Needs.RIGHT,
          blocking.isEmpty()
              ? "This account doesn't have the Proxmox permissions that the plan needs."
              : blocking.getFirst().message() + ".",
          !blocking.isEmpty());
    }
    boolean window =
        !blocking.isEmpty() && blocking.stream().allMatch(one -> one.rail() == Rail.WINDOW);
    String why =
        blocking.isEmpty()
            ? prepared.planned().plan().obstacles().stream()
                .map(Obstacle::sentence)
                .collect(Collectors.joining(". "))
            : blocking.getFirst().message();
    return new ApprovalNeed(window ? Needs.WINDOW : Needs.RETRY, why + ".", true);
  }

  /**
   * Returns the reason why a person has to approve the plan even though no safety rail requires it;
   * null if there is no such reason.
   */
  private static @Nullable String person(
      AssistantPolicy policy,
      PlanRecord planRecord,
      @Nullable PlanningResult planned,
      PlanRecords records,
      Instant now) {
    if (policy.mode() != Mode.OPERATE) {
      List<String> permissions = permissions(planRecord.resolved());
      return permissions.isEmpty()
          ? ""
          : "It permanently sets: " + String.join(", ", permissions) + ".";
    }
    if (LaterStart.of(planRecord.resolved()) != null) {
      return "";
    }
    if (policy.hasRead()) {
      return "An assistant has read untrusted text.";
    }
    if (planned != null
        && planned.plan().changes().stream()
            .anyMatch(one -> !RequestedChanges.unrequested(planRecord.resolved(), one).isEmpty())) {
      return "The plan also reverts manual changes.";
    }
    if (planned != null && !planRecord.resolved().has("task") && takes(planned)) {
      return "The plan reduces a guest's memory or CPU count.";
    }
    String task = planRecord.resolved().text("task", "");
    if (!task.isEmpty() && !USUAL_TASKS.contains(task)) {
      return task + " needs a person's decision.";
    }
    String field = unusual(planRecord.resolved());
    if (field != null) {
      return field + " needs a person's decision.";
    }
    if (undoesPeople(planRecord.resolved(), records)) {
      return "The plan reverts a change that a person made or approved.";
    }
    int most = policy.limits().perHour();
    return records.unattended(now) >= most
        ? CountedNouns.of(most, "plan was", "plans were")
            + " already applied without approval in the last hour."
        : null;
  }

  /**
   * Returns true if the plan undoes a run. Runs that an assistant applied without approval don't
   * count.
   */
  private static boolean undoesPeople(Json.Obj resolved, PlanRecords records) {
    return resolved.text("task", "").equals("undo")
        && records.assistantPlans().stream()
            .filter(one -> !one.approved() && !one.run().isEmpty())
            .noneMatch(one -> AssistantRequests.targets(resolved).equals(List.of(one.run())));
  }

  /**
   * Returns the fields that have a permanent effect, each preceded by the object it belongs to:
   * {@code 106 restart=allowed}. Approval pages list them by name.
   */
  public static List<String> permissions(Json.Obj resolved) {
    List<String> found = new ArrayList<>();
    for (Json.Obj change : resolved.get("changes").objects()) {
      String kind = change.text("kind", "");
      String object = kind.equals("guest") ? change.text("id", "") : kind.replace('_', ' ');
      for (String word : AssistantChanges.words(change)) {
        if (PERMISSION_FIELD.matcher(word).matches()) {
          found.add(object + " " + word);
        }
      }
    }
    return found.stream().distinct().toList();
  }

  /** Returns the part of a request that needs a person's approval; null if there is none. */
  private static @Nullable String unusual(Json.Obj resolved) {
    long disks = 0;
    for (Json.Obj change : resolved.get("changes").objects()) {
      String action = change.text("action", "");
      if (!change.text("kind", "").equals("guest")) {
        return change.text("kind", "").replace('_', ' ');
      }
      if (action.equals("ignore")) {
        return "What git ignores";
      }
      if (action.equals("reset_to_git")) {
        return "A manual change";
      }
      Set<String> plain = action.equals("create") ? OF_NEW : OF_EXISTING;
      for (String word : AssistantChanges.words(change)) {
        String field = word.replaceFirst("=.*", "");
        // Other features would give the container access to the node.
        boolean opens = field.equals(FEATURES) && !word.equals(FEATURES + "=nesting=1");
        if (opens || !plain.contains(field)) {
          return field;
        }
        Matcher size = SIZE.matcher(word);
        disks += size.matches() ? Long.parseLong(size.group(1)) : 0;
      }
    }
    return disks > MOST_DISK ? "Disk space of " + disks + " GiB" : null;
  }

  /** Returns true if an existing guest gets less memory or fewer processors. */
  private static boolean takes(PlanningResult planned) {
    return planned.plan().changes().stream()
        .flatMap(change -> change.fields().stream())
        .filter(field -> field.path().matches("memory|swap|balloon|cores|sockets"))
        .anyMatch(field -> number(field.to()) < number(field.from()));
  }

  private static long number(@Nullable String value) {
    return value != null && value.matches("\\d{1,12}") ? Long.parseLong(value) : 0;
  }
}
