package pivm.engine.manager;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import pivm.engine.manager.PlanRecord.State;
import pivm.engine.model.plan.StepIds;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Verdict;
import pivm.engine.run.history.JournalRecord;
import pivm.engine.run.history.Run;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/**
 * Stores a cluster's plans, newest last, in two documents. A request plan comes from the {@link
 * Request} of a user, a timer or git; it has no state, and {@link PlanApprovals} handles the
 * answers to its questions. An assistant's plan has a state, and is approved or declined as a
 * whole. All methods that change a plan's state apply to assistants' plans.
 */
public record PlanRecords(Store store) {
  private static final String REQUEST_PLANS = "plans";
  private static final String ASSISTANT_PLANS = "assistant-plans";
  private static final Duration VALID = Duration.ofDays(7);

  /** Limits the number of stored plans. If there are too many, the oldest are dropped. */
  private static final int MOST = 100;

  private static final int SHORTEST = 6;

  /**
   * The start times of the plans that ran without needing approval. These times are stored
   * separately from the plans, so that PIVM can detect when an assistant is stuck in a loop.
   */
  private static final String BEGUN = "assistant-begun";

  /** Times at which proposals were opened in git. */
  private static final String PROPOSED = "assistant-proposed";

  /**
   * Proposals are limited because a person has to review each one, and they all stay in the
   * repository.
   */
  private static final int MOST_PROPOSED = 20;

  private static final Duration RATE_WINDOW = Duration.ofHours(1);

  /**
   * Stores a plan that was made by a user, a timer or git. An earlier plan with the same id is
   * replaced, and expired plans are deleted.
   */
  void keepRequestPlan(PlanRecord plan, Instant now) {
    store.change(
        REQUEST_PLANS,
        before -> {
          // The other plans aren't decoded: every pivm plan comes here, and members that a later
          // version wrote must be preserved.
          var plans = new ArrayList<Json>();
          for (Json.Obj one : before.objects()) {
            boolean expired = Instant.parse(one.text("at", "")).plus(VALID).isBefore(now);
            if (!one.text("id", "").equals(plan.id()) && !expired) {
              plans.add(one);
            }
          }
          plans.add(plan.form());
          return Json.array(plans);
        });
  }

  /** Finds any plan by its id or an unambiguous prefix of the id; null if not found. */
  public @Nullable PlanRecord find(String id) {
    PlanRecord ofAssistant = findAssistantPlan(id);
    return ofAssistant == null ? findRequestPlan(id) : ofAssistant;
  }

  /** Only the matching plan is decoded, so that a damaged plan doesn't hide the others. */
  @Nullable PlanRecord findRequestPlan(String id) {
    List<Json.Obj> found =
        store.read(REQUEST_PLANS).objects().stream()
            .filter(one -> one.text("id", "").startsWith(id))
            .toList();
    return found.size() == 1 ? PlanRecord.of(found.getFirst()) : null;
  }

  public List<PlanRecord> assistantPlans() {
    return decode(store.read(ASSISTANT_PLANS));
  }

  private static List<PlanRecord> decode(Json document) {
    return document.objects().stream().map(PlanRecord::of).toList();
  }

  /**
   * Finds an assistant's plan by its id, an unambiguous prefix of the id, or the id of its run;
   * null if not found.
   */
  public @Nullable PlanRecord findAssistantPlan(String id) {
    if (id.length() < SHORTEST) {
      return null;
    }
    List<PlanRecord> found =
        assistantPlans().stream()
            .filter(one -> one.id().startsWith(id) || one.run().equals(id))
            .toList();
    return found.size() == 1 ? found.getFirst() : null;
  }

  /**
   * Marks a plan and its approval as expired, because the plan's effect has changed.
   *
   * @return true if the plan was still open; a plan that was started in the meantime continues
   */
  public boolean expire(String id, String why) {
    return changeOpen(id, one -> true, one -> one.with(State.STALE, "", why));
  }

  /**
   * Stores an assistant's plan. If the same plan is already stored, the stored plan and its
   * approval are kept.
   *
   * @param replaced selects open plans that the new one includes completely
   */
  public PlanRecord keepAssistantPlan(
      PlanRecord plan, Predicate<PlanRecord> replaced, Instant now) {
    store.change(
        ASSISTANT_PLANS,
        before -> {
          var remaining = new ArrayList<PlanRecord>();
          for (PlanRecord one : decode(before)) {
            boolean over = one.at().plus(VALID).isBefore(now) && one.state() != State.RUNNING;
            boolean again = one.id().equals(plan.id()) && one.state() != State.OPEN;
            if (!over && !again) {
              remaining.add(one);
            }
          }
          if (remaining.stream().noneMatch(one -> one.id().equals(plan.id()))) {
            remaining.replaceAll(one ->
                replaced.test(one)
                    ? one.with(State.STALE, "", "It was replaced by plan " + plan.id() + ".")
                    : one);
            remaining.add(plan);
          }
          while (remaining.size() > MOST) {
            // New plans must not push out one that a person has approved and that still waits.
            remaining.remove(
                remaining.stream()
                    .filter(one -> one.state() != State.OPEN || !one.approved())
                    .findFirst()
                    .orElse(remaining.getFirst()));
          }
          return Json.array(remaining.stream().map(PlanRecord::form).toList());
        });
    PlanRecord known = findAssistantPlan(plan.id());
    return known == null ? plan : known;
  }

  /**
   * Approves a plan exactly as it was shown. If a different plan has since been given the same id,
   * that plan isn't approved.
   *
   * @return false if the plan has been withdrawn, replaced or started since it was shown
   * @throws IllegalArgumentException if the actor is not a person
   */
  public boolean approve(PlanRecord shown, Actor actor) {
    if (!(actor instanceof Actor.Human person)) {
      throw new IllegalArgumentException("only a person can approve a plan");
    }
    return changeOpen(
        shown.id(),
        one -> one.resolved().equals(shown.resolved()),
        one -> one.approvedBy(person.user()));
  }

  /**
   * Declines a plan that isn't approved yet.
   *
   * @return true if it could still be declined
   * @throws IllegalArgumentException if the actor is not a person
   */
  public boolean decline(String id, Actor actor) {
    if (!(actor instanceof Actor.Human person)) {
      throw new IllegalArgumentException("only a person can decline a plan");
    }
    return changeOpen(
        id,
        one -> !one.approved(),
        one -> one.with(State.DECLINED, "", person.user() + " has declined it."));
  }

  /** Records which kind of approval a plan needed when it was last checked. */
  public void recordNeeds(String id, PlanRecord.Needs needs) {
    changeOpen(id, one -> one.needs() != needs, one -> one.withNeeds(needs));
  }

  /** For each run of an assistant's plan, returns the person who approved the plan. */
  public Map<String, String> approvers() {
    var approvers = new TreeMap<String, String>();
    assistantPlans().stream()
        .filter(one -> one.approved() && !one.run().isEmpty())
        .forEach(one -> approvers.put(one.run(), one.approver()));
    return approvers;
  }

  /**
   * Returns the people who approved an assistant's plan or answered a question for its run.
   *
   * @param vmid limits the questions to those about this guest; 0 for all
   */
  public List<String> approvers(Run run, int vmid) {
    var people = new LinkedHashSet<String>();
    String approver = approvers().get(run.id());
    if (approver != null) {
      people.add(approver);
    }
    JournalRecord.RunStarted start = run.started();
    StepIds ids = run.stepIds();
    for (Verdict verdict : start == null ? List.<Verdict>of() : start.verdicts()) {
      boolean relevant =
          vmid == 0 || verdict.step() == null || ids.of(verdict.step()).vmid() == vmid;
      if (relevant && verdict.approver() != null && !verdict.isDeclined()) {
        people.add(verdict.approver());
      }
    }
    return List.copyOf(people);
  }

  /** Withdraws an approval; the plan then needs a person's approval again. */
  public void withdrawApproval(String id) {
    changeOpen(id, one -> true, one -> one.approvedBy(""));
  }

  /**
   * Marks a plan as running. If there are several concurrent callers, only one succeeds, so that
   * nothing is done twice. The call also fails if the same plan has since been requested again,
   * because the approval was for the first request.
   *
   * @param reviewed the plan as it was when it needed no further approval
   * @param most the number of plans that may start in an hour without a person's approval
   */
  public boolean begin(PlanRecord reviewed, int most, Instant now) {
    return (reviewed.approved() || counted(BEGUN, most, now))
        && changeOpen(reviewed.id(), reviewed::equals, one -> one.with(State.RUNNING, "", ""));
  }

  /** Counts a proposal; returns false if the limit for this hour is reached. */
  public boolean proposes(Instant now) {
    return counted(PROPOSED, MOST_PROPOSED, now);
  }

  private boolean counted(String counter, int most, Instant now) {
    var room = new AtomicBoolean();
    store.change(
        counter,
        before -> {
          var recent = new ArrayList<>(recentTimes(before, now));
          room.set(recent.size() < most);
          if (room.get()) {
            recent.add(now);
          }
          return RecordCodec.COMMON.json(recent);
        });
    return room.get();
  }

  private static List<Instant> recentTimes(Json times, Instant now) {
    return times.elements().stream()
        .map(one -> Instant.parse(String.valueOf(one.asText())))
        .filter(time -> time.isAfter(now.minus(RATE_WINDOW)))
        .toList();
  }

  /** Returns how many plans were started in the last hour without approval. */
  public int unattended(Instant now) {
    return recentTimes(store.read(BEGUN), now).size();
  }

  /**
   * Stores the result of a run. If the same plan has been requested again in the meantime, the new
   * request stays open.
   *
   * @return true if the plan was still running
   */
  public boolean end(PlanRecord begun, State state, String run, String resultText) {
    return changeIf(
        begun.id(),
        one -> one.state() == State.RUNNING && one.at().equals(begun.at()),
        one -> one.with(state, run, resultText));
  }

  /** Updates a plan if it is still open; otherwise returns false. */
  private boolean changeOpen(
      String id, Predicate<PlanRecord> which, UnaryOperator<PlanRecord> change) {
    return changeIf(id, one -> one.state() == State.OPEN && which.test(one), change);
  }

  private boolean changeIf(
      String id, Predicate<PlanRecord> which, UnaryOperator<PlanRecord> change) {
    var changed = new AtomicBoolean();
    change(
        id,
        one -> {
          changed.set(which.test(one));
          return changed.get() ? change.apply(one) : one;
        });
    return changed.get();
  }

  private void change(String id, UnaryOperator<PlanRecord> change) {
    store.change(
        ASSISTANT_PLANS,
        before ->
            Json.array(
                decode(before).stream()
                    .map(one -> one.id().equals(id) ? change.apply(one) : one)
                    .map(PlanRecord::form)
                    .toList()));
  }
}
