package pivm.engine.plan.stored;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Run;
import pivm.engine.model.plan.StepIds;
import pivm.engine.plan.stored.PlanRecord.Grant;
import pivm.engine.plan.stored.PlanRecord.Progress;
import pivm.engine.plan.stored.PlanRecord.State;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Verdict;
import pivm.engine.request.Request;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/**
 * Stores a cluster's plans, newest last, and moves them from state to state. Each move is atomic,
 * so of several processes only one starts a plan.
 */
public record PlanRecords(Store store) {

  /** The plans of commands, the page, timers and git. All nodes share this document. */
  private static final String SHARED = "plans";

  /** The plans of assistants' tools, which can be large and edit this machine's manifests. */
  private static final String LOCAL = "assistant-plans";

  /** Limits the plans of assistants' tools. If there are too many, the oldest are dropped. */
  private static final int MOST = 100;

  private static final int SHORTEST = 6;

  private static String document(PlanRecord plan) {
    return plan.asked().request() == null ? LOCAL : SHARED;
  }

  /**
   * Stores a plan. If the same plan is stored and still open, that one and its approval are kept.
   */
  public PlanRecord keep(PlanRecord plan) {
    store.change(
        document(plan),
        before -> {
          // Plans stay as they are stored, since a later version may have written them.
          var plans = new ArrayList<Json.Obj>();
          boolean known = false;
          for (Json.Obj form : before.objects()) {
            boolean same = form.text("id", "").equals(plan.id());
            // Whoever approves a plan that a timer asked about doesn't mean an assistant that has
            // looked at it.
            boolean stays =
                isOpen(form)
                    || (plan.isOnlyShown()
                        && plan.actor() instanceof Actor.Assistant
                        && !(Actor.parse(form.text("by", "")) instanceof Actor.Assistant));
            if (!isExpired(form, plan.at()) && (!same || stays)) {
              known |= same;
              plans.add(form);
            }
          }
          if (!known) {
            plans.replaceAll(
                form -> isOpen(form) ? changed(form, older -> replaced(older, plan)) : form);
            plans.add(PlanForm.write(plan));
          }
          while (document(plan).equals(LOCAL) && plans.size() > MOST) {
            // New plans must not push out one that a person has approved and that still waits.
            plans.remove(
                plans.stream()
                    .filter(form -> !isOpen(form) || form.text("person", "").isEmpty())
                    .findFirst()
                    .orElse(plans.getFirst()));
          }
          return Json.array(plans);
        });
    return plan.isOnlyShown() ? plan : current(plan);
  }

  /** Stores a command's plan as one that waits for a person. */
  public PlanRecord ask(PlanRecord shown) {
    return keep(shown.tracked(PlanRecord.Needs.PERSON));
  }

  private static boolean isOpen(Json.Obj form) {
    return State.OPEN.name().equals(form.text("state"));
  }

  private static boolean isExpired(Json.Obj form, Instant now) {
    return Instant.parse(form.text("at", "")).plus(Answer.VALID).isBefore(now)
        && read(form).allMatch(plan -> plan.isExpired(now));
  }

  private static PlanRecord replaced(PlanRecord older, PlanRecord newer) {
    return PlanTopic.isReplaced(older, newer)
        ? older.with(
            older.progress().to(State.STALE, "", "It was replaced by plan " + newer.id() + "."))
        : older;
  }

  /**
   * Returns nothing for a plan that this version can't read, so that it doesn't hide the others.
   */
  private static Stream<PlanRecord> read(Json.Obj form) {
    try {
      return Stream.of(PlanForm.read(form));
    } catch (IllegalArgumentException unknown) {
      return Stream.empty();
    }
  }

  private Stream<Json.Obj> forms() {
    return Stream.of(SHARED, LOCAL).flatMap(name -> store.read(name).objects().stream());
  }

  /** Returns the plans that are more than a command's output: those that have a state. */
  public List<PlanRecord> all() {
    return forms()
        .filter(form -> form.has("state"))
        .flatMap(PlanRecords::read)
        .sorted(Comparator.comparing(PlanRecord::at))
        .toList();
  }

  public List<PlanRecord> assistantPlans() {
    return all().stream().filter(PlanRecord::ofAssistant).toList();
  }

  /**
   * Returns the plans that people approve or cancel by id: those of assistants, and those with a
   * start time.
   */
  public List<PlanRecord> reviewable() {
    return all().stream()
        .filter(plan ->
            plan.ofAssistant()
                || (plan.order().isScheduled()
                    && ScheduledMaintenance.of(plan) == null
                    && !WindowRestarts.includes(plan)))
        .toList();
  }

  /** Finds a plan by its id or an unambiguous prefix of the id; null if not found. */
  public @Nullable PlanRecord find(String id) {
    List<Json.Obj> found = forms().filter(one -> one.text("id", "").startsWith(id)).toList();
    return found.size() == 1 ? PlanForm.read(found.getFirst()) : null;
  }

  /** Returns a plan as it is stored now. */
  public PlanRecord current(PlanRecord plan) {
    return Objects.requireNonNullElse(find(plan.id()), plan);
  }

  /**
   * Finds an assistant's plan by its id, an unambiguous prefix of the id, or the id of its run;
   * null if not found.
   */
  public @Nullable PlanRecord findAssistantPlan(String id) {
    return among(assistantPlans(), id);
  }

  /** Like {@link #findAssistantPlan}, but among all {@link #reviewable} plans. */
  public @Nullable PlanRecord findReviewable(String id) {
    return among(reviewable(), id);
  }

  private static @Nullable PlanRecord among(List<PlanRecord> plans, String id) {
    List<PlanRecord> found =
        plans.stream()
            .filter(one -> one.id().startsWith(id) || one.progress().runs().contains(id))
            .toList();
    return id.length() >= SHORTEST && found.size() == 1 ? found.getFirst() : null;
  }

  /**
   * Ends a plan and its approval without a run.
   *
   * @return true if the plan was still open; a plan that was started in the meantime continues
   */
  public boolean expire(PlanRecord plan, String why) {
    return changeOpen(plan, _ -> true, now -> now.to(State.STALE, "", why));
  }

  /** Ends a plan whose time has passed, and keeps the reason for its delay. */
  public boolean miss(PlanRecord plan, String why) {
    return expire(
        plan, plan.progress().done() > 0 ? why : (why + "\n" + plan.resultText()).strip());
  }

  /**
   * Approves a plan exactly as it was shown. If a different plan has since been given the same id,
   * that plan isn't approved.
   *
   * @return false if the plan has been withdrawn, replaced or started since it was shown
   * @throws IllegalArgumentException if the actor is not a person
   */
  public boolean approve(PlanRecord shown, Actor actor, List<Grant> grants) {
    String person = person(actor, "approve");
    return changeOpen(
        shown,
        one ->
            one.orders().equals(shown.orders()) && one.progress().done() == shown.progress().done(),
        now -> now.approvedBy(person, grants));
  }

  /**
   * Declines a plan that isn't approved yet.
   *
   * @return true if it could still be declined
   * @throws IllegalArgumentException if the actor is not a person
   */
  public boolean decline(PlanRecord plan, Actor actor) {
    String person = person(actor, "decline");
    return changeOpen(
        plan,
        one -> !one.approved(),
        now -> now.to(State.DECLINED, "", person + " has declined it."));
  }

  private static String person(Actor actor, String verb) {
    if (!(actor instanceof Actor.Human(String user))) {
      throw new IllegalArgumentException("only a person can " + verb + " a plan");
    }
    return user;
  }

  /** Records which kind of approval a plan needed when it was last checked. */
  public void recordNeeds(PlanRecord plan, PlanRecord.Needs needs) {
    changeOpen(plan, _ -> true, now -> now.needing(needs));
  }

  /** Records why a plan that is due can't start yet. */
  public void recordDelay(PlanRecord plan, String why) {
    changeOpen(
        plan,
        one -> one.run().isEmpty() && one.progress().done() == 0,
        now -> now.to(State.OPEN, "", why));
  }

  /** Opens a running plan's last order again, for those of its guests that it couldn't reach. */
  public void reopen(PlanRecord begun, Collection<Integer> guests, String run, String resultText) {
    change(
        begun,
        one -> one.state() == State.RUNNING,
        now ->
            keeping(now, guests.stream().map(String::valueOf).toList()::contains)
                .to(State.OPEN, run, resultText));
  }

  /** Limits the approval of the next order to some of its objects. */
  private static Progress keeping(Progress now, Predicate<String> objects) {
    Grant grant = now.grant();
    var left = new TreeMap<>(grant.effect().objects());
    left.keySet().removeIf(objects.negate());
    var grants = new ArrayList<>(now.grants());
    grants.set(now.done(), new Grant(new PlanEffect(left), grant.answers()));
    return now.approvedBy(now.approver(), grants);
  }

  /** Takes objects out of the approval of a command's plan, because their work is done. */
  public void narrow(PlanRecord plan, Collection<String> done) {
    changeOpen(
        plan,
        PlanRecord::approved,
        now ->
            done.containsAll(now.grant().effect().objects().keySet())
                ? now.to(State.STALE, "", "Another run has made its changes.")
                : keeping(now, object -> !done.contains(object)));
  }

  /** Withdraws an approval; the plan then needs a person's approval again. */
  public void withdrawApproval(PlanRecord plan) {
    changeOpen(
        plan, _ -> true, now -> now.approvedBy("", now.done() == 0 ? List.of() : now.grants()));
  }

  /** For each run of a stored plan, returns the person who approved the plan. */
  public Map<String, String> approvers() {
    var approvers = new TreeMap<String, String>();
    for (PlanRecord plan : all()) {
      if (plan.approved()) {
        plan.progress().runs().forEach(run -> approvers.put(run, plan.approver()));
      }
    }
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

  /**
   * Marks a plan as running. If there are several concurrent callers, only one succeeds, so that
   * nothing is done twice. The call also fails if the same plan has since been requested again,
   * because the approval was for the first request.
   *
   * @param reviewed the plan as it was when it needed no further approval
   * @param grants what its orders may do
   */
  public boolean begin(PlanRecord reviewed, List<Grant> grants) {
    return changeOpen(
        reviewed,
        one ->
            one.at().equals(reviewed.at())
                && one.approver().equals(reviewed.approver())
                && one.progress().done() == reviewed.progress().done(),
        now -> now.approvedBy(now.approver(), grants).to(State.RUNNING, "", ""));
  }

  /**
   * Stores the result of a run. A plan with further orders is open again afterwards, and so is one
   * whose run didn't begin. If the same plan has been requested again in the meantime, the new
   * request stays as it is.
   *
   * @return true if the plan was still running
   */
  public boolean end(PlanRecord begun, State state, String run, String resultText) {
    return end(begun, state, run, resultText, Fulfilment.MET);
  }

  public boolean end(
      PlanRecord begun, State state, String run, String resultText, Fulfilment found) {
    boolean several = begun.orders().size() > 1 && state != State.OPEN;
    String text =
        several
            ? begun.order().words()
                + ":\n"
                + resultText
                + (state == State.DONE || state == State.RUNNING || begun.notBegun().isEmpty()
                    ? ""
                    : "\n" + begun.notBegun())
            : resultText;
    boolean more = state == State.DONE && !begun.isAtLastOrder();
    return change(
        begun,
        one -> one.state() == State.RUNNING && one.at().equals(begun.at()),
        now ->
            more
                ? now.with(found).to(State.OPEN, run, text).nextOrder()
                : (state == State.DONE ? now.with(found) : now).to(state, run, text));
  }

  /** Adds the comparison to a command's plan, which has ended before it. */
  public void compared(PlanRecord ended, String run, String told, Fulfilment fulfilment) {
    change(
        ended,
        one -> one.state() == State.DONE && one.run().equals(run),
        now -> now.compared(told, fulfilment));
  }

  /** Removes the plans for a request that were only a command's output. */
  public void forgetShown(Request request) {
    forms()
        .flatMap(PlanRecords::read)
        .filter(plan -> plan.isOnlyShown() && request.equals(plan.asked().request()))
        .toList()
        .forEach(this::remove);
  }

  /** Removes a plan unless it is running. */
  public boolean remove(PlanRecord plan) {
    var removed = new AtomicBoolean();
    store.change(
        document(plan),
        before -> {
          var plans = new ArrayList<>(before.objects());
          removed.set(
              plans.removeIf(form ->
                  plan.id().equals(form.text("id"))
                      && !State.RUNNING.name().equals(form.text("state"))));
          return Json.array(plans);
        });
    return removed.get();
  }

  private boolean changeOpen(
      PlanRecord plan, Predicate<PlanRecord> which, UnaryOperator<Progress> change) {
    return change(plan, one -> one.state() == State.OPEN && which.test(one), change);
  }

  private boolean change(
      PlanRecord plan, Predicate<PlanRecord> which, UnaryOperator<Progress> change) {
    var changed = new AtomicBoolean();
    UnaryOperator<PlanRecord> guarded =
        one -> {
          changed.set(which.test(one));
          return changed.get() ? one.with(change.apply(one.progress())) : one;
        };
    store.change(
        document(plan),
        before ->
            Json.array(
                before.objects(),
                form -> plan.id().equals(form.text("id")) ? changed(form, guarded) : form));
    return changed.get();
  }

  private static Json.Obj changed(Json.Obj form, UnaryOperator<PlanRecord> change) {
    return read(form)
        .map(before -> {
          PlanRecord after = change.apply(before);
          return after.equals(before) ? form : PlanForm.write(after);
        })
        .findFirst()
        .orElse(form);
  }
}
