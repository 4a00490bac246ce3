package pivm.engine.orders.assistant;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Step;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.plan.stored.Fulfilment;
import pivm.engine.plan.stored.Order;
import pivm.engine.plan.stored.PlanEffect;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecord.Grant;
import pivm.engine.plan.stored.PlanRecord.Needs;
import pivm.engine.plan.stored.PlanRecord.State;
import pivm.engine.plan.stored.PlanRecords;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.rails.rule.SelfProtectionRail;
import pivm.engine.request.Request;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.progress.RunResult;
import pivm.engine.store.Store;
import pivm.proxmox.ProxmoxException;

/**
 * Holds one run to the assistants' mode, limits and emergency stop. Every run passes through here,
 * so it makes no difference whether an assistant uses its tools, its shell, or edits an entry for a
 * timer to apply.
 */
public final class AssistantGate {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final Duration CLUSTER_POLL_INTERVAL = Duration.ofSeconds(2);

  /** The emergency stop doesn't record who has pressed it. */
  private static final Actor.Human EMERGENCY_STOP = new Actor.Human("the emergency stop");

  /** A person has to review each proposal, and they all stay in the repository. */
  private static final int PROPOSALS_AN_HOUR = 20;

  private final PipelineContext context;
  private final Workspace workspace;
  private final PlanRecords records;

  /** True for a stored plan, whose run has checked and used its approval already. */
  private final boolean stored;

  private boolean script;
  private @Nullable PlanRecord begun;

  /** A plan whose steps have succeeded, until the cluster is compared with it. */
  private @Nullable PlanRecord uncompared;

  public AssistantGate(PipelineContext context, Workspace workspace, boolean stored) {
    this.context = context;
    this.workspace = workspace;
    this.records = new PlanRecords(context.store());
    this.stored = stored;
  }

  private boolean isAssistant() {
    return context.actor() instanceof Actor.Assistant;
  }

  /**
   * Refuses an assistant that may not change anything now.
   *
   * @throws PivmException in the mode {@code observe}, and after the emergency stop
   */
  public static void check(AssistantPolicy policy) {
    ApprovalNeed need = ApprovalNeed.ofAnyChange(policy);
    if (need != null) {
      throw refusal(need, "");
    }
  }

  /**
   * Counts an assistant's proposal for a git repository.
   *
   * @param planned the plan after a merge; null if only manifests change
   * @throws PivmException if the proposal exceeds the assistants' limits
   */
  public static void propose(Store store, @Nullable PlanningResult planned, Instant now) {
    Order order = Order.of(Request.Reconcile.of(ResourceKinds.GUESTS));
    String outside = ApprovalNeed.outside(AssistantPolicy.of(store), order, planned);
    if (outside != null) {
      throw new PivmException(ExitCode.NOT_PERMITTED, outside);
    }
    if (!HourlyCount.proposals(store).add(PROPOSALS_AN_HOUR, now)) {
      throw new PivmException(
          ExitCode.NOT_PERMITTED,
          "Assistants have opened too many proposals in the last hour. They can open more later; the limit gives people time to review the existing proposals.");
    }
  }

  /** Refuses the run before it does anything, such as finishing an interrupted run. */
  public void enter() {
    if (isAssistant()) {
      check(AssistantPolicy.shared(context.store(), context.books()));
    }
  }

  /**
   * Variant for an apply.
   *
   * @param script true if nobody reads its plan, even if it runs in a person's name
   */
  public void enter(boolean script) {
    this.script = script;
    enter();
  }

  /** True if a run applies whatever the entries say. A script may name its own values. */
  private boolean isUnattended(Request request) {
    return request instanceof Request.Reconcile
        && (context.actor() instanceof Actor.Timer
            || (script && context.actor() instanceof Actor.Human && !request.isPartial()));
  }

  /** Returns the approvals that people have given for this assistant's commands. */
  public List<Answer> approvals() {
    return !isAssistant() || stored
        ? List.of()
        : approved(context.actor())
            .flatMap(plan -> plan.progress().grants().getFirst().answers().stream())
            .toList();
  }

  private Stream<PlanRecord> approved(Actor by) {
    return approved().filter(plan -> plan.isOf(by.label(), ""));
  }

  private Stream<PlanRecord> approved() {
    return records.assistantPlans().stream()
        .filter(
            plan -> plan.state() == State.OPEN && plan.approved() && plan.asked().request() != null)
        .filter(plan -> plan.order().start() == null && !plan.isExpired(context.time().now()));
  }

  /** Returns the approved plan that covers a command's plan, or else a new one. */
  private PlanRecord record(PreparedPlan prepared, Actor by) {
    PlanEffect effect = PlanEffect.of(prepared, PlanEffect.Depth.STEPS);
    Order order = Order.of(prepared.request());
    return approved(by)
        .filter(plan ->
            effect.objects().isEmpty()
                ? plan.asked().equals(order)
                : effect.beyond(granted(plan)).isEmpty())
        .findFirst()
        .orElse(fresh(prepared, by));
  }

  private PlanRecord fresh(PreparedPlan prepared, Actor by) {
    Order order = Order.of(prepared.request());
    return PlanRecord.of(
        prepared.planned().plan().id(),
        order,
        List.of(order),
        workspace,
        by,
        "",
        context.time().now());
  }

  private static PlanEffect granted(PlanRecord plan) {
    return plan.progress().grants().getFirst().effect();
  }

  private ApprovalNeed need(PreparedPlan prepared, PlanRecord plan) {
    boolean asks = !prepared.planned().reviewed().openConfirmations().isEmpty();
    return ApprovalNeed.of(
        Order.of(prepared.request()), prepared, plan, asks, true, records, context.time().now());
  }

  private static boolean changesNothing(PreparedPlan prepared) {
    return prepared.planned().plan().steps().isEmpty() && !prepared.editsManifests();
  }

  /**
   * Returns the error for an assistant's plan that may not run; null if the plan may run, or is
   * blocked anyway. A plan that needs a person is stored for approval.
   */
  public @Nullable PivmException refusal(PreparedPlan prepared) {
    if (!isAssistant() || stored || changesNothing(prepared)) {
      return null;
    }
    ApprovalNeed stopped = ApprovalNeed.ofAnyChange(AssistantPolicy.of(context.store()));
    if (stopped != null) {
      return refusal(stopped, "");
    }
    PlanRecord plan = record(prepared, context.actor());
    String lost =
        UserRights.lost(
            plan, rights -> rights.against(prepared), context.proxmox(), context.time().now());
    ApprovalNeed need = lost == null ? need(prepared, plan) : new ApprovalNeed(Needs.PERSON, lost);
    if (need.needs() == Needs.PERSON) {
      if (plan.approved()) {
        records.expire(plan, need.why());
      }
      return refusal(need, records.ask(fresh(prepared, context.actor())).id());
    }
    return need.needs() == Needs.RIGHT && !need.inPlan() ? refusal(need, "") : null;
  }

  private static PivmException refusal(ApprovalNeed need, String plan) {
    String why =
        plan.isEmpty()
            ? need.why()
            : ("this needs a person's approval: pivm approve " + plan + "\n" + need.why()).strip();
    return new PivmException(
        need.needs() == Needs.RIGHT ? ExitCode.NOT_PERMITTED : ExitCode.UNCONFIRMED,
        ("Nothing was changed" + (plan.isEmpty() ? ". " : ": ") + why).lines().toList(),
        null);
  }

  /**
   * Removes from an unattended plan the guests whose entries an assistant has edited, unless the
   * assistant could apply those edits without approval. An approval is only for its own command.
   */
  public PreparedPlan withoutUnapprovedEdits(PreparedPlan prepared) {
    if (!isUnattended(prepared.request())) {
      return prepared;
    }
    PreparedPlan rest = prepared;
    List<Step> steps = prepared.planned().plan().steps();
    var edits = new AssistantEdits(context.store());
    for (var edited : edits.open(prepared.planned().desired()).entrySet()) {
      Map<Boolean, List<String>> own =
          steps.stream()
              .collect(
                  Collectors.partitioningBy(
                      step -> step.vmid() == edited.getKey(),
                      Collectors.mapping(Step::id, Collectors.toList())));
      List<String> theirs = own.getOrDefault(true, List.of());
      PreparedPlan alone = prepared.without(own.getOrDefault(false, List.of()));
      boolean allowed =
          !changesNothing(alone)
              && need(alone, fresh(alone, edited.getValue())).needs() == Needs.NOTHING;
      if (!theirs.isEmpty() && !allowed) {
        String why =
            edited.getValue().displayName()
                + " has edited its entry. A person can review and apply it: pivm apply "
                + edited.getKey();
        workspace.remark("Guest " + edited.getKey() + " is left out, because " + why);
        Subject guest =
            Objects.requireNonNull(prepared.planned().desired().guest(edited.getKey())).asSubject();
        rest =
            rest.without(theirs)
                .blocking(
                    new Obstacle(guest, why, Advice.inline("", "pivm apply " + edited.getKey())));
      }
    }
    return rest;
  }

  /** Removes from a script's plan the guests that only a person may interrupt. */
  public PreparedPlan withoutVitalGuests(PreparedPlan prepared) {
    if (!isUnattended(prepared.request()) || !(context.actor() instanceof Actor.Human)) {
      return prepared;
    }
    ReviewedPlan reviewed = prepared.planned().reviewed();
    ReviewRequest request = prepared.planned().request();
    Set<String> decided = new HashSet<>(reviewed.blockedSteps());
    Stream.concat(reviewed.openConfirmations().stream(), reviewed.usedAnswers().stream())
        .forEach(question -> decided.addAll(question.steps()));
    PreparedPlan rest = prepared;
    for (var vital :
        SelfProtectionRail.needingPerson(request, step -> !decided.contains(step.id()))
            .entrySet()) {
      List<String> steps = request.plan().stepsOf(vital.getKey()).map(Step::id).toList();
      rest =
          rest.without(steps)
              .blocking(new Obstacle(request.asSubject(vital.getKey()), vital.getValue()));
    }
    return rest;
  }

  /**
   * Uses up what allows the run. Call this once the run has its turn.
   *
   * @throws PivmException if the run is no longer allowed
   */
  public void begin(PreparedPlan approved) {
    enter();
    PivmException refusal = refusal(approved);
    if (refusal != null) {
      throw refusal;
    }
    if (changesNothing(approved)) {
      return;
    }
    if (isUnattended(approved.request())
        && !Collections.disjoint(
            PreparedPlan.guests(approved.planned()),
            new AssistantEdits(context.store()).open(approved.planned().desired()).keySet())) {
      HourlyCount.unapprovedRuns(context.store()).add(Integer.MAX_VALUE, context.time().now());
    }
    if (isAssistant() && !stored) {
      PlanRecord found = record(approved, context.actor());
      PlanRecord plan =
          found.approved() ? found : records.current(records.keep(found.tracked(Needs.NOTHING)));
      if (!begin(records, plan, plan.progress().grants(), context.time().now())) {
        throw new PivmException(
            ExitCode.UNCONFIRMED,
            "Nothing was changed: the plan has just been withdrawn or started.");
      }
      begun = plan;
    }
  }

  /** Marks a stored plan as running, and counts it if no person has approved it. */
  public static boolean begin(
      PlanRecords records, PlanRecord plan, List<Grant> grants, Instant now) {
    int most = AssistantPolicy.of(records.store()).limits().perHour();
    return (plan.approved() || HourlyCount.unapprovedRuns(records.store()).add(most, now))
        && records.begin(plan, grants);
  }

  /**
   * Records the end of the run.
   *
   * @param result null if only manifests were changed
   */
  public void end(PreparedPlan approved, @Nullable RunResult result) {
    if (begun != null && (result == null || !result.neverBegan())) {
      boolean done = result == null || result.succeeded();
      uncompared = done && result != null && approved.request().isRepeatable() ? begun : null;
      records.end(
          begun,
          done ? State.DONE : State.FAILED,
          result == null ? "" : result.run(),
          "It was run in the assistant's shell.",
          uncompared == null ? Fulfilment.MET : Fulfilment.UNCHECKED);
      begun = null;
    }
    if (result == null || approved.request().urgent()) {
      return;
    }
    SortedSet<Integer> planned = PreparedPlan.guests(approved.planned());
    SortedSet<Integer> guests = new ApplyOutcome(approved, result, null).wellDone(planned);
    if (approved.request() instanceof Request.Reconcile all && all.fields() == null) {
      new AssistantEdits(context.store()).forget(guests, approved.planned().desired());
    }
    // Otherwise an assistant could do the same again later, on an approval that was meant for once.
    for (PlanRecord waiting : approved().toList()) {
      PlanEffect effect = PlanEffect.of(approved, PlanEffect.Depth.STEPS);
      var done = new TreeSet<>(effect.objects().keySet());
      done.removeAll(effect.beyond(granted(waiting)));
      done.removeIf(object ->
          object.matches("\\d+") ? !guests.contains(Integer.valueOf(object)) : !result.succeeded());
      if (!done.isEmpty()) {
        records.narrow(waiting, done);
      }
    }
  }

  /** Returns the plan that has ended before its health checks and its comparison, if any. */
  public @Nullable PlanRecord uncompared() {
    return uncompared;
  }

  /**
   * Ends a plan whose run has no result.
   *
   * @param started false if no step was sent, so that the approval is unused
   */
  public void leave(boolean started) {
    if (begun != null) {
      records.end(
          begun, started ? State.FAILED : State.OPEN, "", started ? "It ended with an error." : "");
    }
  }

  /**
   * Stops an assistant's run at the emergency stop, until the result is closed. That counts as a
   * person's stop, so no other run makes the rest.
   */
  public Store.Held watch(StopSignal stop) {
    if (!isAssistant()) {
      return () -> {};
    }
    Thread watch =
        Thread.ofVirtual()
            .name("emergency-stop")
            .start(() -> {
              try {
                awaitEmergencyStop();
              } catch (UncheckedIOException | PivmException unreadable) {
                // The run would no longer notice an emergency stop, so this counts as one.
              } catch (InterruptedException ended) {
                return;
              }
              stop.ask(EMERGENCY_STOP);
            });
    return watch::interrupt;
  }

  private void awaitEmergencyStop() throws InterruptedException {
    long asked = System.nanoTime();
    while (!AssistantPolicy.of(context.store()).stopped()) {
      if (System.nanoTime() - asked > CLUSTER_POLL_INTERVAL.toNanos()) {
        if (isStoppedElsewhere()) {
          return;
        }
        asked = System.nanoTime();
      }
      context.time().sleep(POLL_INTERVAL);
    }
  }

  private boolean isStoppedElsewhere() {
    try {
      return context.books().assistantsStopped();
    } catch (ProxmoxException away) {
      // The run can't send anything either, and may be waiting for a node to restart.
      return false;
    }
  }
}
