package pivm.engine.plan;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.observe.UserPermissions;
import pivm.engine.plan.books.AnswerStore;
import pivm.engine.plan.books.TakenApprovals;
import pivm.engine.plan.pipeline.Pipeline;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.plan.stored.Order;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecords;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.AppUpdateApproval;
import pivm.engine.rails.Question;
import pivm.engine.rails.review.PersonalSteps;
import pivm.engine.rails.review.Rails;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.request.Request;
import pivm.engine.run.progress.RunResult;
import pivm.proxmox.config.SecretText;

/**
 * Handles users' answers to the questions about a plan, whichever interface they come from. It
 * stores the questions, records approvals and declines, and passes these answers to the review.
 * When the run starts, it marks the approvals as used.
 */
public final class PlanApprovals {
  private final PipelineContext context;
  private final Workspace workspace;
  private final AnswerStore store;
  private final List<String> ids;
  private boolean used;

  /** The stored approvals that the run in progress relies on. */
  private List<Answer> taken = List.of();

  /** What was left out when a person stopped the run in progress. */
  private volatile List<Answer> stoppedWith = List.of();

  /** The approvals as they were when last read. */
  private List<Answer> read = List.of();

  public PlanApprovals(PipelineContext context, Workspace workspace) {
    this(context, workspace, new AnswerStore(context.store()), List.of());
  }

  /**
   * @param workspace the workspace that the plans are made in
   * @param ids the IDs of the questions that are answered by this call
   */
  public PlanApprovals(
      PipelineContext context, Workspace workspace, AnswerStore store, List<String> ids) {
    this.context = context;
    this.workspace = workspace;
    this.store = store;
    this.ids = List.copyOf(ids);
  }

  /**
   * Stores a plan and its questions, so that users can approve the plan or answer a question by
   * giving its id.
   *
   * @throws java.io.UncheckedIOException if the store is not writable
   */
  public void keep(PreparedPlan prepared) {
    PlanningResult planned = prepared.planned();
    if (planned.plan().steps().isEmpty()) {
      return;
    }
    Instant now = context.time().now();
    Order order = Order.of(prepared.request());
    List<Question> open = planned.reviewed().openConfirmations();
    GuestActionPlanner.Commanding action = prepared.request().commanding();
    // A command may hold a secret, so it is only stored for somebody to approve.
    if (action == null || !(open.isEmpty() || SecretText.isInFile(action.command().text()))) {
      new PlanRecords(context.store())
          .keep(
              PlanRecord.of(
                  planned.plan().id(), order, List.of(order), workspace, context.actor(), "", now));
    }
    if (!open.isEmpty()) {
      store.asked(open, now);
    }
  }

  /**
   * Approves a plan exactly as it was shown; the approval applies to the plan's next run. If the
   * plan relies on standing approvals in the manifests, this approval covers them too.
   *
   * @param answers must include the questions for which a guest's name is typed; all others are
   *     approved by this call
   * @throws IllegalArgumentException if the actor is not a person, or such an answer is missing
   */
  public void approve(PreparedPlan shown, List<Answer> answers) {
    PersonalSteps personal = shown.planned().reviewed().personal();
    approve(
        shown.planned().questions().stream()
            .filter(one -> one.isAboutWholePlan() || !personal.runsAtOnce(one))
            .toList(),
        answers,
        context.time().now());
    approvePermissions(shown.planned(), context.actor());
  }

  /**
   * Does the part of {@link #approve(PreparedPlan, List)} that remains if a stored plan keeps the
   * approvals to itself: earlier declines are replaced, and the manifests' permissions are
   * approved.
   */
  public void approveReserved(PreparedPlan shown, Actor person) {
    List<Question> approved = shown.planned().questions();
    store.remove(one ->
        one.isRefusal()
            && approved.stream()
                .anyMatch(asked ->
                    one.question().changes().isEmpty()
                        ? one.question().sameQuestion(asked)
                        : one.question().isWithin(asked.changes())));
    share();
    approvePermissions(shown.planned(), person);
  }

  /**
   * Lets timers repeat the update commands that a person is about to run.
   *
   * @param script true if nobody reads the plan. A commit's command has needed an answer even then
   */
  public void approveCommands(PlanningResult running, boolean script) {
    Instant now = context.time().now();
    List<Answer> standing = new ArrayList<>();
    for (Step step : running.reviewed().runnable()) {
      AppUpdateApproval app = AppUpdateApproval.of(step, running.request());
      if (context.actor() instanceof Actor.Human
          && app != null
          && !app.approved()
          && (!script || app.command().ofCommit())) {
        standing.add(Answer.standing(app.permission(), context.actor(), now));
      }
    }
    if (!standing.isEmpty()) {
      store.answer(standing, now);
    }
  }

  private void approvePermissions(PlanningResult planned, Actor person) {
    Instant now = context.time().now();
    List<Answer> known = store.answers();
    // A permission would remove its steps from the question about a guest's data, and the
    // approval that was just stored would no longer match that question.
    List<String> losing =
        planned.questions().stream().filter(Question::takesName).map(Question::subject).toList();
    List<Question> permissions =
        Rails.permissions(planned.request()).stream()
            .filter(one -> !losing.contains(one.subject()))
            .toList();
    List<Question> missing =
        permissions.stream()
            .filter(one -> known.stream().noneMatch(old -> old.answers(one)))
            .toList();
    List<Answer> standingApprovals =
        permissions.stream()
            .filter(one -> missing.stream().anyMatch(one::sameQuestion))
            .map(one -> Answer.standing(one, person, now))
            .toList();
    if (!standingApprovals.isEmpty()) {
      store.answer(standingApprovals, now);
    }
  }

  /**
   * Approves questions in advance. Every approval is recorded here, including those for the next
   * maintenance window.
   *
   * @param answers must cover at least the questions that require typing a guest's name; each
   *     answer can waive the backup or wait for the window
   * @param at the time from which the approval is valid
   * @throws IllegalArgumentException if the actor is not a person, or such an answer is missing
   */
  public void approve(Collection<Question> questions, List<Answer> answers, Instant at) {
    store.answer(
        approvals(questions, answers, context.actor(), at).stream().map(this::lasting).toList(),
        at);
    share();
  }

  /** The next maintenance window may be weeks away. */
  private Answer lasting(Answer approval) {
    RailPolicy.MaintenanceWindow window = context.policy().maintenanceWindow();
    if (window == null || !approval.inWindow()) {
      return approval;
    }
    Instant opens = context.window().opens();
    return opens == null ? approval : approval.lastingUntil(opens.plus(window.duration()));
  }

  /** Returns the approvals that {@link #approve(Collection, List, Instant)} would store. */
  public static List<Answer> approvals(
      Collection<Question> questions, List<Answer> answers, Actor person, Instant at) {
    Question missing = Answer.firstUntyped(questions, answers);
    if (missing != null) {
      throw new IllegalArgumentException(missing.name() + " must be typed to approve this");
    }
    List<Answer> approvals = new ArrayList<>();
    for (Question question : questions) {
      List<Answer> own = answers.stream().filter(one -> one.answers(question)).toList();
      Answer approval =
          Answer.approval(question, person, at).withBackup(own.stream().allMatch(Answer::backup));
      approvals.add(own.stream().anyMatch(Answer::inWindow) ? approval.forWindow() : approval);
    }
    return approvals;
  }

  /**
   * Allows PIVM to remove any part of these guests that isn't listed in their entries, now and in
   * future runs.
   *
   * @throws IllegalArgumentException if the actor is not a person
   */
  public void approveOmissions(SortedSet<Integer> vmids) {
    if (!(context.actor() instanceof Actor.Human)) {
      throw new IllegalArgumentException(
          context.actor().label()
              + " cannot approve removing parts of a guest that aren't listed in its entry: only a person can");
    }
    context.base().change(next -> next.complete(vmids));
  }

  /**
   * Declines all questions of a plan; if it has none, all of its changes.
   *
   * @throws IllegalArgumentException if the actor is not a person
   */
  public List<Answer> decline(PreparedPlan shown) {
    ReviewedPlan reviewed = shown.planned().reviewed();
    return reviewed.choices().isEmpty()
        ? decline(reviewed, reviewed.possibleSteps().stream().map(Step::id).toList())
        : decline(reviewed.choices());
  }

  /** Declines the changes that some steps are part of, if another run could make them. */
  public List<Answer> decline(ReviewedPlan shown, Collection<String> steps) {
    return decline(binding(shown.questionsAbout(steps)));
  }

  /**
   * Declines questions. No run makes their changes until a person approves them.
   *
   * @throws IllegalArgumentException if the actor is not a person
   */
  public List<Answer> decline(Collection<Question> questions) {
    Instant now = context.time().now();
    return refuse(
        questions.stream().map(one -> Answer.decline(one, context.actor(), now)).toList());
  }

  /**
   * Keeps questions open, so that their changes wait even when no rail asks any more.
   *
   * @throws IllegalArgumentException if the actor is not a person
   */
  public void leaveOut(Collection<Question> questions) {
    leaveOut(questions, context.actor());
  }

  private List<Answer> leaveOut(Collection<Question> questions, Actor person) {
    Instant now = context.time().now();
    return refuse(
        binding(questions).stream().map(one -> Answer.leftOut(one, person, now)).toList());
  }

  private static List<Question> binding(Collection<Question> questions) {
    return questions.stream().filter(one -> !one.changes().isEmpty()).toList();
  }

  private List<Answer> refuse(List<Answer> refusals) {
    if (!refusals.isEmpty()) {
      store.answer(refusals, context.time().now());
      share();
    }
    return refusals;
  }

  private void share() {
    context.books().explain(context.books().shareRefusals(), "the answer");
  }

  /**
   * Takes answers back. What was approved then waits for a person; what was refused doesn't.
   *
   * @throws PivmException if anybody but a person takes a refusal back
   */
  public void withdraw(Collection<Answer> answers) {
    boolean person = context.actor() instanceof Actor.Human;
    if (!person && answers.stream().anyMatch(Answer::isRefusal)) {
      throw new PivmException(
          ExitCode.UNCONFIRMED, "Nothing was withdrawn: only a person can take a refusal back.");
    }
    if (person) {
      leaveOut(answers.stream().filter(Answer::isApproval).map(Answer::question).toList());
    }
    remove(answers);
  }

  private void remove(Collection<Answer> answers) {
    Set<String> keys = answers.stream().map(Answer::key).collect(Collectors.toSet());
    store.remove(one -> keys.contains(one.key()));
    share();
  }

  /** Keeps other runs from taking up the rest of a run, as soon as a person stops it. */
  public void stopped(ReviewedPlan running, Set<String> done, Actor person) {
    List<String> rest =
        running.runnable().stream().map(Step::id).filter(id -> !done.contains(id)).toList();
    stoppedWith = leaveOut(running.questionsAbout(rest), person);
  }

  /**
   * Replaces what {@link #stopped} has left out with what the run has really left.
   *
   * @param off the guests that ran before, and must not stay off
   */
  public void leftByStop(ReviewedPlan ran, RunResult result, ReviewedPlan left, Set<Integer> off) {
    List<Answer> before = stoppedWith;
    if (before.isEmpty()) {
      return;
    }
    Set<String> units =
        ran.runnable().stream()
            .filter(step -> !result.done().contains(step.id()) && !off.contains(step.vmid()))
            .map(Step::unit)
            .collect(Collectors.toSet());
    List<String> rest =
        left.plan().steps().stream()
            .filter(step -> units.contains(step.unit()))
            .map(Step::id)
            .toList();
    List<Answer> after =
        leaveOut(left.questionsAbout(rest), new Actor.Human(before.getFirst().by()));
    remove(
        before.stream()
            .filter(one -> after.stream().map(Answer::key).noneMatch(one.key()::equals))
            .toList());
  }

  /**
   * Ends the refusals whose changes the manifests no longer ask for. Only a person's apply of
   * everything tells, and only on the machine that they were given on: others may be behind.
   */
  public void forgetOutdated(Request request, PlanningResult now) {
    List<Answer> refusals = store.refusals();
    if (!refusals.isEmpty()
        && context.actor() instanceof Actor.Human
        && request instanceof Request.Reconcile all
        && all.guests().isEmpty()
        && !all.isPartial()
        && all.resources().containsAll(ResourceKinds.applied())
        && now.plan().obstacles().isEmpty()
        && now.plan().coverage().complete()) {
      Set<String> asked = now.reviewed().changes();
      store.remove(one ->
          refusals.contains(one)
              && isCompared(one.question(), all)
              && Collections.disjoint(one.question().changes(), asked));
    }
    context.books().shareRefusals();
  }

  /** A refusal from another machine has no steps. */
  private static boolean isCompared(Question refused, Request.Reconcile request) {
    String kind = refused.about().address().kind();
    return !refused.steps().isEmpty()
        && !refused.changes().isEmpty()
        && ResourceKinds.planned().stream()
            .noneMatch(
                one -> one.object().word().equals(kind) && !request.resources().contains(one));
  }

  /**
   * Returns the answers and holds that are taken into account when a plan is reviewed.
   *
   * @param named guests that the request itself names
   */
  Pipeline.ReviewInput with(SortedSet<Integer> named) {
    var given = new ArrayList<Answer>();
    // Once the confirmation ids are used, they don't apply to the follow-up plan that verifies the
    // result.
    for (String id : used ? List.<String>of() : ids) {
      Question asked = store.find(id);
      if (asked == null) {
        throw unknown(id);
      }
      given.add(Answer.byId(asked));
    }
    return new Pipeline.ReviewInput(given, approvals(), true, named);
  }

  /** Returns the approvals that apply to this call, including standing ones. */
  public List<Answer> approvals() {
    read = store.answers().stream().filter(one -> !one.isRefusal()).toList();
    if (context.policy().withoutBackup()) {
      // Whoever approved something earlier has counted on the backup.
      read = read.stream().filter(Answer::isStanding).toList();
    }
    return read;
  }

  /**
   * Approvals are not marked as used until just before the run starts. The run may not start for
   * hours, and users may change their minds in that time.
   */
  public void use(PlanningResult planned) {
    List<Answer> now = store.approvals();
    for (Question question : planned.reviewed().usedAnswers()) {
      if (read.stream()
          .anyMatch(one -> one.isApproval() && one.answers(question) && !now.contains(one))) {
        throw new PivmException(
            ExitCode.UNCONFIRMED,
            "The approval to " + question.question() + " has just been withdrawn, changed or used.",
            "Nothing was changed; run the command again.");
      }
    }
    for (String id : ids) {
      if (store.use(id) == null) {
        throw unknown(id);
      }
    }
    used = true;
    List<Question> answered = planned.reviewed().usedAnswers();
    taken =
        now.stream()
            .filter(one -> !store.isReserved(one) && answered.stream().anyMatch(one::answers))
            .toList();
    store.forget(answered);
    new TakenApprovals(context.store()).take(taken);
    if (store.answers().stream().anyMatch(one -> !one.question().changes().isEmpty())) {
      Set<String> made = planned.reviewed().runnableChanges();
      store.remove(one -> one.question().isWithin(made));
      context.books().shareRefusals();
    }
  }

  /** Gives back the approvals for work that the run never began. */
  public void ended(RunResult result) {
    if (!taken.isEmpty()) {
      new TakenApprovals(context.store()).giveBackUnused(result.ids(step -> !step.isLeftOut()));
    }
    taken = List.of();
  }

  /** Gives back none of the approvals, for a run that lets other runs take theirs. */
  public void useUp() {
    if (!taken.isEmpty()) {
      new TakenApprovals(context.store()).take(List.of());
    }
    taken = List.of();
  }

  private static PivmException unknown(String id) {
    return new PivmException(
        ExitCode.UNCONFIRMED,
        "There is no pending confirmation "
            + id
            + ": an id can only be used once, and expires after 15 minutes.",
        "Run the command without --confirm to get a new one.");
  }

  /**
   * Withdraws approvals given by users who have lost their permissions in Proxmox. Days may pass
   * between an approval and the run.
   *
   * @return true if any were withdrawn, which changes the plan
   */
  public boolean withdrawUnauthorized(PlanningResult planned) {
    var lost = new ArrayList<Question>();
    List<Question> answered = planned.reviewed().usedAnswers();
    for (Answer approval : planned.request().approvals()) {
      // Users with a shell on this machine need no Proxmox account.
      boolean account = approval.by().contains("@") && !approval.isInPerson();
      if (account && answered.stream().anyMatch(approval.question()::sameQuestion)) {
        String against = against(planned, approval);
        if (!against.isEmpty()) {
          lost.add(approval.question());
          workspace.remark(
              "No longer approved: "
                  + approval.question().question()
                  + ". "
                  + approval.by()
                  + " had approved it. "
                  + against);
        }
      }
    }
    store.forget(lost);
    return !lost.isEmpty();
  }

  private String against(PlanningResult planned, Answer approval) {
    AccessRights rights =
        UserPermissions.rights(context.proxmox(), approval.by(), context.time().now());
    return rights == null
        ? "That account can no longer log in, or PIVM isn't allowed to check the account; to allow that, grant Sys.Audit on /access."
        : PermissionCheck.of(planned.request(), rights)
            .against("They", PermissionCheck.steps(planned.plan(), approval.question()));
  }

  /** Plans a command that acts on the named guests, and reviews it with these answers. */
  PlanningResult planDirectly(
      Pipeline pipeline,
      DeclaredResources declared,
      SortedSet<Integer> named,
      BiFunction<Inventory, DesiredState, Plan> make)
      throws InterruptedException {
    return pipeline.planDirectly(declared.guests(), named, make, with(named));
  }
}
