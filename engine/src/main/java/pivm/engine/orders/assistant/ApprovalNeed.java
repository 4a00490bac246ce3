package pivm.engine.orders.assistant;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.RequestRecord;
import pivm.engine.memory.Run;
import pivm.engine.model.action.Action;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.orders.assistant.AssistantPolicy.Mode;
import pivm.engine.orders.edit.OpenSecret;
import pivm.engine.plan.ActionRequests;
import pivm.engine.plan.record.RequestRecords;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.plan.stored.Edit;
import pivm.engine.plan.stored.Order;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecord.Needs;
import pivm.engine.plan.stored.PlanRecords;
import pivm.engine.plan.stored.Task;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Hold;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.request.Request;

/**
 * The approval that a plan needs before it can be applied.
 *
 * @param why a sentence; may be empty
 */
public record ApprovalNeed(Needs needs, String why, Cause cause) {
  /** The reasons that callers treat in their own way. */
  public enum Cause {
    IN_PLAN,
    MORE_THAN_APPROVED,
    OWN_LOGIN,
    OPEN_SECRET,
    WITH_APPROVER,
    OTHER
  }

  /** How long the run of a person who has approved changes to access may take to begin. */
  private static final Duration HANDOVER = Duration.ofMinutes(1);

  /** Fields that grant permanent permissions, run commands in guests, or give access to guests. */
  private static final Pattern PERMISSION_FIELD =
      Pattern.compile(
          "(restart|image_updates|snapshot|setup|update|health|health_checks?|others|ignore|ssh_keys|password"
              + "|cloud_init[.](sshkeys|password|cicustom|user|[a-z]+_data)|hook|lxc"
              + "|options[.](hookscript|args|lxc|protection))([.=].*)?");

  public ApprovalNeed(Needs needs, String why) {
    this(needs, why, Cause.OTHER);
  }

  /** True if the reason is a blocked change, which the plan itself shows. */
  public boolean inPlan() {
    return cause == Cause.IN_PLAN;
  }

  /** Returns what keeps assistants from changing anything at all; null if nothing does. */
  static @Nullable ApprovalNeed ofAnyChange(AssistantPolicy policy) {
    if (policy.mode() == Mode.OBSERVE) {
      return new ApprovalNeed(Needs.RIGHT, "Assistants only have read access here.");
    }
    return policy.stopped()
        ? new ApprovalNeed(
            Needs.PERSON,
            "A person has stopped all assistants. They stay stopped until a person allows them to continue. The command for that: pivm assistant resume")
        : null;
  }

  /**
   * Judges one order of a plan.
   *
   * @param prepared null if there is no plan for the cluster
   * @param asks true if the order can't run without answers that it doesn't have
   * @param next false if other orders run first, which may remove what blocks this one
   */
  public static ApprovalNeed of(
      Order order,
      @Nullable PreparedPlan prepared,
      PlanRecord plan,
      boolean asks,
      boolean next,
      PlanRecords records,
      Instant now) {
    AssistantPolicy policy = AssistantPolicy.of(records.store());
    boolean assistant = plan.actor() instanceof Actor.Assistant;
    String outside =
        assistant ? outside(policy, order, prepared == null ? null : prepared.planned()) : null;
    if (outside != null) {
      return new ApprovalNeed(Needs.RIGHT, outside);
    }
    ApprovalNeed refused = prepared == null || !next ? null : blocked(prepared);
    if (refused == null && assistant) {
      refused = ofAnyChange(policy);
    }
    if (refused != null) {
      return refused;
    }
    if (prepared != null && reviewed(prepared).needsOwnLogin()) {
      if (order.start() != null) {
        return new ApprovalNeed(
            Needs.RETRY,
            "This change can't have a start time: it is sent with the approver's own login, which isn't stored.");
      }
      if (!plan.approved()) {
        return new ApprovalNeed(
            Needs.PERSON,
            (reviewed(prepared).personal().root().isEmpty() ? "It changes access" : "It needs root")
                + ", so it is applied as soon as a person approves it, with that person's own login.",
            Cause.OWN_LOGIN);
      }
      if (asks && isBeingHandedOver(prepared, records, now)) {
        return new ApprovalNeed(
            Needs.PERSON,
            "The person who approved it is applying it, with their own login.",
            Cause.WITH_APPROVER);
      }
    }
    if (plan.approved()) {
      return asks && prepared != null
          ? new ApprovalNeed(
              Needs.PERSON,
              "The plan is not what it was when it was approved." + uncovered(prepared),
              Cause.MORE_THAN_APPROVED)
          : new ApprovalNeed(Needs.NOTHING, "");
    }
    // An answer given for another plan, or on another day, doesn't count for this plan.
    boolean questions =
        prepared != null
            && !(reviewed(prepared).usedAnswers().isEmpty()
                && reviewed(prepared).openConfirmations().isEmpty());
    String why = person(policy, order, prepared, records, now);
    return questions || why != null
        ? new ApprovalNeed(Needs.PERSON, why == null ? "" : why)
        : new ApprovalNeed(Needs.NOTHING, "");
  }

  /** The verdict of an open question says why an earlier answer doesn't count. */
  private static String uncovered(PreparedPlan prepared) {
    return reviewed(prepared).verdicts().stream()
        .filter(one -> one.result() == Verdict.Result.CONFIRM)
        .map(one -> " " + one.message() + ".")
        .findFirst()
        .orElse("");
  }

  private static boolean isBeingHandedOver(
      PreparedPlan prepared, PlanRecords records, Instant now) {
    List<Answer> approvals = prepared.planned().request().approvals();
    return approvals.stream().noneMatch(Answer::isInPerson)
        && (records.store().holder() != null
            || approvals.stream().anyMatch(one -> one.at().plus(HANDOVER).isAfter(now)));
  }

  /** Returns the need of the same order while a person has yet to type its secrets. */
  public ApprovalNeed withOpenSecrets(Order order, PlanRecord plan, PlanRecords records) {
    if (needs != Needs.NOTHING && needs != Needs.PERSON) {
      return this;
    }
    if (plan.approved() && records.store().holder() != null) {
      return new ApprovalNeed(
          Needs.PERSON, "The person who approved it is applying it.", Cause.WITH_APPROVER);
    }
    String fields =
        OpenSecret.in(order).stream()
            .map(OpenSecret::field)
            .distinct()
            .collect(Collectors.joining(", "));
    return new ApprovalNeed(
        Needs.PERSON,
        ((plan.approved() || cause == Cause.OWN_LOGIN ? "" : why)
                + " The user is asked for the secret ("
                + fields
                + ") when they approve, which applies the plan. Don't ask for it; any value that you sent was dropped.")
            .strip(),
        Cause.OPEN_SECRET);
  }

  /** True if the approval itself applies the plan. */
  public boolean isAppliedByApproval() {
    return cause == Cause.OWN_LOGIN || cause == Cause.OPEN_SECRET;
  }

  /** True if the approver's own run is about to apply the plan. */
  public boolean isWithApprover() {
    return cause == Cause.WITH_APPROVER;
  }

  /** Returns the need of a plan from those of its orders. */
  public static ApprovalNeed ofAll(List<ApprovalNeed> needs) {
    List<Needs> worstFirst =
        List.of(Needs.RIGHT, Needs.RETRY, Needs.WINDOW, Needs.PERSON, Needs.NOTHING);
    return Collections.min(needs, Comparator.comparingInt(one -> worstFirst.indexOf(one.needs())));
  }

  /** True if an approved plan needs a new approval. */
  public boolean exceedsApproval() {
    return cause == Cause.MORE_THAN_APPROVED;
  }

  /**
   * Returns the reason why an assistant may not apply an order even with approval; null if an
   * approval would be enough.
   */
  public static @Nullable String outside(
      AssistantPolicy policy, Order order, @Nullable PlanningResult planned) {
    String violation = policy.limits().outside(order, planned);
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
          blocking.isEmpty() ? Cause.OTHER : Cause.IN_PLAN);
    }
    boolean window =
        !blocking.isEmpty() && blocking.stream().allMatch(one -> one.rail() == Rail.WINDOW);
    String why =
        blocking.isEmpty()
            ? prepared.planned().plan().obstacles().stream()
                .map(Obstacle::sentence)
                .collect(Collectors.joining(". "))
            : blocking.getFirst().message();
    return new ApprovalNeed(window ? Needs.WINDOW : Needs.RETRY, why + ".", Cause.IN_PLAN);
  }

  /**
   * Returns the reason why a person has to approve the plan even though no safety rail requires it;
   * null if there is no such reason.
   */
  private static @Nullable String person(
      AssistantPolicy policy,
      Order order,
      @Nullable PreparedPlan prepared,
      PlanRecords records,
      Instant now) {
    String released = prepared == null ? null : endedHold(order, prepared.planned());
    if (released != null) {
      return released;
    }
    if (policy.mode() != Mode.OPERATE) {
      List<String> permissions = permissions(order);
      return permissions.isEmpty()
          ? ""
          : "It permanently sets: " + String.join(", ", permissions) + ".";
    }
    if (order.start() != null) {
      return "";
    }
    if (policy.hasRead()) {
      return "An assistant has read untrusted text.";
    }
    Request request = prepared == null ? null : prepared.request();
    boolean declares =
        request instanceof Request.Reconcile || request instanceof Request.ChangeOnce;
    if (prepared != null && declares && takes(prepared.planned())) {
      return "The plan reduces a guest's memory or CPU count.";
    }
    if (prepared != null
        && prepared
            .planned()
            .plan()
            .hasStep(step -> step.operation() instanceof FirewallOperation)) {
      return "A change of the firewall needs a person's decision.";
    }
    Task task = order.task();
    String unusual =
        task != null
            ? (task.action().is(Action.Trait.ROUTINE) ? null : task.action().task())
            : prepared == null || order.request() == null
                ? RoutineFields.exceededBy(order.edits())
                : ActionRequests.routine(prepared.request()) != null
                    ? null
                    : declares
                        ? RoutineFields.exceededBy(prepared.planned().plan())
                        : order.words();
    if (unusual != null) {
      return unusual + " needs a person's decision.";
    }
    if (prepared != null
        && order.request() instanceof Request.Reconcile
        && prepared.planned().request().actor() instanceof Actor.Assistant) {
      String reset = new AssistantEdits(records.store()).firstOtherField(prepared.planned());
      if (reset != null) {
        return "The plan resets " + reset + ", which may be a manual change.";
      }
    }
    if (request instanceof Request.Undo undo && !wasUnapproved(undo.run(), records)) {
      return "The plan reverts a change that a person made or approved.";
    }
    int most = policy.limits().perHour();
    return HourlyCount.unapprovedRuns(records.store()).at(now) >= most
        ? CountedNouns.of(most, "plan was", "plans were")
            + " already applied without approval in the last hour."
        : null;
  }

  /**
   * An edit of an entry ends its guest's hold, but only a person may release a guest.
   *
   * @return a sentence; null if the plan doesn't rely on such an edit
   */
  public static @Nullable String endedHold(Order order, PlanningResult planned) {
    SortedSet<Integer> guests = PreparedPlan.guests(planned);
    order.edits().forEach(edit -> guests.addAll(edit.guests()));
    guests.removeIf(vmid -> {
      Hold hold = planned.request().holds().get(vmid);
      return hold == null || hold.until() != null || planned.request().activeHold(vmid) != null;
    });
    return guests.isEmpty()
        ? null
        : "No person has released the hold on "
            + guests.stream().map(String::valueOf).collect(Collectors.joining(", "))
            + "; an edit of the entry ends it.";
  }

  /** True if an assistant has made all that an undo reverts, without approval. */
  private static boolean wasUnapproved(String run, PlanRecords records) {
    RequestRecord record = RequestRecords.in(records.store()).of(run);
    List<String> own =
        records.assistantPlans().stream()
            .filter(one -> !one.approved())
            .flatMap(one -> one.progress().runs().stream())
            .toList();
    return record.observed() == null
        && !record.mayReachBack()
        && record.forward().stream().map(Run::id).allMatch(own::contains);
  }

  /**
   * Returns the fields that have a permanent effect, each preceded by the object it belongs to:
   * {@code 106 restart=allowed}. Approval pages list them by name.
   */
  public static List<String> permissions(Order order) {
    List<String> found = new ArrayList<>();
    for (Edit edit : order.edits()) {
      String object = edit.isOfGuests() ? edit.id() : edit.kindWords();
      for (String word : edit.set()) {
        if (PERMISSION_FIELD.matcher(word).matches() && !OpenSecret.isOpen(edit, word)) {
          found.add(object + " " + word);
        }
      }
    }
    return found.stream().distinct().toList();
  }

  /** Returns true if an existing guest gets less memory or fewer processors. */
  private static boolean takes(PlanningResult planned) {
    return planned.plan().changes().stream()
        .flatMap(change -> change.fields().stream())
        .filter(field -> field.effect() != ChangeEffect.REPORTED)
        .filter(field -> field.path().matches("memory|swap|balloon|cores|sockets"))
        .anyMatch(field -> number(field.to()) < number(field.from()));
  }

  static long number(@Nullable String value) {
    return value != null && value.matches("\\d{1,12}") ? Long.parseLong(value) : 0;
  }
}
