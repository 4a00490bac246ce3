package pivm.engine.orders.apply;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.connect.OwnLogin;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.restore.DeviceNodes;
import pivm.engine.kinds.guest.restore.RestoreOptions;
import pivm.engine.kinds.guest.restore.UnfinishedRestore;
import pivm.engine.manifests.Workspace;
import pivm.engine.memory.Duty;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Run;
import pivm.engine.model.inside.UnconfirmedValues;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.orders.assistant.AssistantGate;
import pivm.engine.orders.assistant.AssistantPolicy;
import pivm.engine.plan.ClusterParts;
import pivm.engine.plan.FolderBase;
import pivm.engine.plan.LastLeftovers;
import pivm.engine.plan.PlanApprovals;
import pivm.engine.plan.RequestPlanner;
import pivm.engine.plan.books.AnswerStore;
import pivm.engine.plan.books.GitSource;
import pivm.engine.plan.books.TakenApprovals;
import pivm.engine.plan.edit.ManifestEdits;
import pivm.engine.plan.pipeline.RunIdentities;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecords;
import pivm.engine.plan.stored.ScheduleOutlook;
import pivm.engine.plan.stored.WindowRestarts;
import pivm.engine.rails.AccessSteps;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Question;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.review.PersonalSteps;
import pivm.engine.rails.review.Rails;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.request.Request;
import pivm.engine.run.RunCause;
import pivm.engine.run.history.History;
import pivm.engine.run.progress.RunResult;
import pivm.engine.store.Store;

/**
 * Applies a request: completes an interrupted run, plans, asks the user, runs the plan, and plans
 * again to verify the result.
 */
public record RequestApplier(
    Workspace workspace,
    DeclaredResources declared,
    ClusterParts parts,
    RequestPlanner planner,
    Planner planning,
    AnswerStore answerStore,
    AssistantGate gate,
    RequestRecorder recorder,
    FolderCommits commits,
    FolderBase base,
    Consumer<Request> sourceCheck,
    Function<PlanningResult, LoginNeed> loginNeed,
    boolean hasTurn) {

  /** A plan that a person has looked at for longer is made again before it runs. */
  private static final Duration FRESH = Duration.ofSeconds(10);

  /** Plans a request, using the answers that are valid at the time of planning. */
  public interface Planner {
    PreparedPlan plan(Request request, Supplier<PlanApprovals> answers) throws InterruptedException;
  }

  /**
   * @param turn the result of {@link #turn}, which the caller closes
   */
  public ApplyOutcome apply(Request request, List<String> ids, ApplyClient client, Turn turn)
      throws InterruptedException {
    gate.enter(client.isScript());
    try {
      return request.urgent()
          ? urgently(request, client, turn)
          : inOrder(request, ids, client, turn);
    } finally {
      gate.leave(turn.hasStarted());
    }
  }

  /** False if a person has declined the steps, since nothing else may be written then. */
  private boolean sharesHoldsWithoutRun(ReviewedPlan reviewed) {
    Actor actor = parts.context().actor();
    boolean nothingToDecide =
        reviewed.runnable().isEmpty() && reviewed.openConfirmations().isEmpty();
    return !reviewed.isReadOnly()
        && (actor instanceof Actor.Timer || (actor instanceof Actor.Human && nothingToDecide));
  }

  private ApplyOutcome inOrder(Request request, List<String> ids, ApplyClient client, Turn turn)
      throws InterruptedException {
    var answers = new PlanApprovals(parts.context(), workspace, answerStore, ids);
    Decided decided = decided(request, client, turn, answers);
    PreparedPlan shown = decided.plan();
    if (!(decided.decision() instanceof PlanDecision.Run decision)) {
      if (sharesHoldsWithoutRun(shown.planned().reviewed())) {
        // A hold that only this machine knows may be the very reason why nothing runs.
        parts.context().books().share(shown.planned().request(), Set.of());
      }
      return new ApplyOutcome(shown, null, null);
    }
    PreparedPlan approved = signed(answered(shown, decision, answers), decided.login());
    turn.sendAccessWith(decided.login());
    if (request.commanding() != null) {
      return command(approved, answers, client, turn);
    }
    begin(request, approved, client);
    if (approved.planned().plan().steps().isEmpty()) {
      return endWithoutRun(request, shown, approved, answers);
    }
    answers.approveCommands(approved.planned(), client.isScript());
    Ran ran = runRecorded(request, approved, answers, turn);
    try {
      follow(request, shown, ran);
      return verified(request, ran, answers, client, turn);
    } catch (PivmException failure) {

      throw afterChanges(failure, ran.result());
    }
  }

  /**
   * A command owes nothing, since nothing may repeat it, and it takes over nothing that other
   * requests owe. It may not have the turn, so it leaves their health checks alone too.
   */
  private ApplyOutcome command(
      PreparedPlan approved, PlanApprovals answers, ApplyClient client, Turn turn)
      throws InterruptedException {
    if (approved.planned().plan().steps().isEmpty()) {
      return new ApplyOutcome(approved, null, null);
    }
    client.hasTurn();
    gate.begin(approved);
    if (parts.context().actor() instanceof Actor.Assistant && client.commands() != null) {
      AssistantPolicy.read(parts.context().store(), true);
    }
    RunResult result = run(turn, approved, answers, recorder.withoutDuties(approved));
    gate.end(approved, result);
    return new ApplyOutcome(approved, result, null);
  }

  private void begin(Request request, PreparedPlan approved, ApplyClient client)
      throws InterruptedException {
    if (!approved.planned().plan().steps().isEmpty()) {
      // The cluster may have begun to follow git while this run waited.
      sourceCheck.accept(request);
      client.hasTurn();
    }
    gate.begin(approved);
    commits.begin(request);
    if (!(request instanceof Request.Reconcile)) {
      base.watch();
    }
    new ActionHolds(parts.context().books()).update(approved, parts.context().store());
    recorder.keepStopped(approved);
  }

  private ApplyOutcome endWithoutRun(
      Request request, PreparedPlan shown, PreparedPlan approved, PlanApprovals answers)
      throws InterruptedException {
    if (request.isRepeatable()) {
      base.verified(approved, approved.planned());
      answers.forgetOutdated(request, shown.planned());
    }
    new ManifestEdits(workspace).follow(approved, null);
    closeUndo(approved);
    gate.end(approved, null);
    if (request instanceof Request.Resume(int vmid)) {
      parts.context().requests().endRestore(vmid, _ -> true);
    }
    switchedBack(shown, approved).after(request, null);
    parts
        .context()
        .requests()
        .check(parts.context().observer(), new RunIdentities(parts.context())::isAnother);
    return new ApplyOutcome(
        approved, null, null, List.of(), UnconfirmedValues.NONE, true, List.of());
  }

  private record Ran(PreparedPlan plan, RequestRecorder.Begun begun, RunResult result) {}

  private Ran runRecorded(Request request, PreparedPlan approved, PlanApprovals answers, Turn turn)
      throws InterruptedException {
    // The health checks take their time, and earlier runs must keep their work until this one
    // begins.
    RequestRecorder.Begun begun = recorder.begin(approved, declared, rollback().before(approved));
    var ran = new Ran(approved, begun, runHolding(turn, approved, answers, begun));
    List<Integer> replaced = begun.open().restored();
    PreparedPlan again =
        replaced.isEmpty() ? null : withoutDeviceNodes(replaced.getFirst(), ran.result());
    if (again != null) {
      workspace.remark(
          "The backup holds device nodes, which an unprivileged container can't have. Restoring it without them.");
      begun = recorder.begin(again, declared, List.of());
      ran = new Ran(again, begun, run(turn, again, unanswered(), begun.line()));
    }
    boolean succeeded = ran.result().succeeded();
    recorder.ended(begun.open(), ran.plan().planned(), ran.result());
    if (succeeded && !holds(request)) {
      recorder.succeeded(begun.open());
    }
    gate.end(ran.plan(), ran.result());
    if (succeeded && request instanceof Request.ChangeOnce change && change.holdsPassword()) {
      new PlanRecords(parts.context().store()).forgetShown(request);
    }
    return ran;
  }

  /** Lets entries and holds follow a run, before it is compared with them. */
  private void follow(Request request, PreparedPlan shown, Ran ran) {
    new ManifestEdits(workspace).follow(ran.plan(), ran.result());
    if (ran.result().succeeded()) {
      closeUndo(ran.plan());
    }
    switchedBack(shown, ran.plan()).after(request, ran.result());
  }

  /** Checks the guests' health, takes back what has broken one, plans again, and looks inside. */
  private ApplyOutcome verified(
      Request request, Ran ran, PlanApprovals answers, ApplyClient client, Turn turn)
      throws InterruptedException {
    PreparedPlan plan = ran.plan();
    List<Duty.Check> failed =
        rollback().after((back, line) -> run(turn, back, unanswered(), line), turn.hasRootLogin());
    base.applied(plan, ran.result(), failed);
    new LastLeftovers(parts.context().store())
        .after(plan.planned().plan().steps(), ran.result().done());
    SortedSet<Integer> off = recorder.leftOff(ran.begun());
    client.leftOff(off, ran.result());
    PlanningResult left = left(plan, answers);
    if (left != null) {
      answers.leftByStop(plan.planned().reviewed(), ran.result(), left.reviewed(), off);
      answers.forgetOutdated(request, left);
    }
    List<String> unverified =
        rollback().unverified(plan, ran.begun().open().duties(Duty.Check.class));
    ApplyOutcome outcome =
        new ApplyOutcome(
                plan, ran.result(), left, unverified, UnconfirmedValues.NONE, true, List.of())
            .withFailed(failed);
    return outcome.with(new InsideConfirmation(parts.context()).of(outcome));
  }

  private void closeUndo(PreparedPlan approved) {
    if (approved.request() instanceof Request.Undo undo) {
      new ActionHolds(parts.context().books())
          .releaseUndone(
              recorder.undone(undo, approved.planned()),
              approved,
              holds(undo) && parts.context().actor() instanceof Actor.Human);
    }
  }

  /** The git agent needs no holds, because it only applies what commits change. */
  private boolean holds(Request request) {
    return request.outdatesEntries() && GitSource.of(parts.context().store()) == null;
  }

  /** A run with holds only counts as finished once {@code Finishing} has updated the entries. */
  private RunResult runHolding(
      Turn turn, PreparedPlan approved, PlanApprovals answers, RequestRecorder.Begun begun)
      throws InterruptedException {
    if (!holds(approved.request())) {
      return run(turn, approved, answers, begun.line());
    }
    var holds = new ActionHolds(parts.context().books());
    Set<Integer> held = holds.begin(approved);
    try {
      RunResult result = run(turn, approved, answers, begun.line());
      held.removeAll(new ApplyOutcome(approved, result, null).unsettled());
      turn.whenFinished(() -> {
        holds.release(held);
        if (result.succeeded()) {
          recorder.succeeded(begun.open());
        }
      });
      return result;
    } finally {
      if (!turn.hasStarted()) {
        holds.release(held);
      }
    }
  }

  private record Decided(PreparedPlan plan, PlanDecision decision, @Nullable OwnLogin login) {}

  /**
   * Returns the login for the changes to access that a decision allows; null if they need none.
   *
   * @throws PivmException if they need one that the client doesn't have
   */
  private @Nullable OwnLogin login(
      PreparedPlan prepared, PlanDecision decision, ApplyClient client) {
    if (!(decision instanceof PlanDecision.Run run)
        || !loginNeed.apply(prepared.planned()).exists()) {
      return null;
    }
    PlanningResult chosen = prepared.planned().without(run.leftOut());
    chosen = run.given().isEmpty() ? chosen : chosen.answering(run.given());
    PersonalSteps personal = chosen.reviewed().personal();
    // The rights of whoever approved a move in advance have been checked already.
    Set<String> answeredNow =
        chosen.request().given().stream()
            .flatMap(one -> one.question().steps().stream())
            .collect(Collectors.toSet());
    if (chosen.reviewed().runnable().stream()
        .noneMatch(step ->
            AccessSteps.isWrite(step)
                ? personal.includes(step) || client.isLoggedIn()
                : personal.root().contains(step.id())
                    || (personal.includes(step) && answeredNow.contains(step.id())))) {
      return null;
    }
    LoginNeed need = loginNeed.apply(chosen.without(chosen.reviewed().unconfirmedSteps()));
    return need.checked(client.login(need));
  }

  /** Names the login's person as the approver, so that what narrows their access runs last. */
  private static PreparedPlan signed(PreparedPlan approved, @Nullable OwnLogin login) {
    if (login == null) {
      return approved;
    }
    PlanningResult planned = approved.planned();
    Stream<Answer> own =
        planned.reviewed().usedAnswers().stream()
            .filter(planned.reviewed().personal()::runsAtOnce)
            .map(one -> Answer.approval(one, login.person(), planned.request().now()).inPerson());
    ReviewRequest request =
        planned
            .request()
            .withApprovals(Stream.concat(own, planned.request().approvals().stream()).toList());
    return approved.with(planned.withReview(request, Rails.review(request)));
  }

  /**
   * Plans and asks without holding up other runs, then waits for the turn. If another run has come
   * in between, the request is planned again, and the decision only stands if the plan is the same.
   */
  private Decided decided(Request request, ApplyClient client, Turn turn, PlanApprovals answers)
      throws InterruptedException {
    Store store = parts.context().store();
    String runs = store.journalsVersion();
    // A plan that is made during another run would show that run's half-done work.
    boolean busy = store.holder() != null;
    // Only a command's plan shows whether it needs the turn.
    boolean command = request.commanding() != null;
    if (!command && (busy || isUnsettled(store))) {
      settled(turn, client);
      runs = store.journalsVersion();
      declared.forget();
    }
    PreparedPlan prepared = planned(request, answers);
    while (true) {
      answers.keep(prepared);
      admit(prepared, client);
      boolean asks = client.asksPerson(prepared);
      if (asks) {
        turn.pause();
      }
      Instant shown = parts.context().time().now();
      PlanDecision decision = client.decide(prepared);
      if (!decision.declined().isEmpty()) {
        answers.decline(prepared.planned().reviewed(), decision.declined());
      }
      OwnLogin login = login(prepared, decision, client);
      // A run on another machine leaves no journal here.
      // Nor does a scheduled snapshot, which may be in a rollback's way.
      boolean aged =
          parts.context().time().now().isAfter(shown.plus(FRESH))
              || (asks && request.rollbackTarget() != null);
      if (!(decision instanceof PlanDecision.Run run)) {
        return new Decided(prepared, decision, login);
      }
      boolean idle =
          command
              ? needsNoTurn(prepared.planned().reviewed())
              : prepared.planned().plan().steps().isEmpty();
      if (!idle || turn.hasEdit()) {
        turn.take();
      }
      if (idle) {
        return new Decided(prepared, decision, login);
      }
      boolean overtaken =
          !store.journalsVersion().equals(runs) || (command && (busy || isUnsettled(store)));
      if (overtaken) {
        settled(turn, client);
      }
      if (!turn.lockCluster() && !overtaken && !aged) {
        return new Decided(prepared, decision, login);
      }
      runs = store.journalsVersion();
      declared.forget();
      PreparedPlan again = planned(request, answers);
      PlanDecision.Run renewed = run.renewed(prepared.planned(), again.planned());
      if (renewed != null) {
        return new Decided(again, renewed, login);
      }
      client.planChanged();
      prepared = again;
    }
  }

  /** Commands alone change nothing that other runs rely on, and use up no approval. */
  private static boolean needsNoTurn(ReviewedPlan reviewed) {
    return reviewed.plan().steps().stream().allMatch(Step::isCommand)
        && reviewed.openConfirmations().isEmpty()
        && reviewed.usedAnswers().isEmpty();
  }

  private boolean isUnsettled(Store store) {
    return parts.context().requests().owesChecks()
        || !new History(store).unfinished().isEmpty()
        || !new TakenApprovals(store).all().isEmpty();
  }

  private PreparedPlan planned(Request request, PlanApprovals answers) throws InterruptedException {
    PreparedPlan prepared = planning.plan(request, () -> answers);
    return gate.withoutVitalGuests(
        gate.withoutUnapprovedEdits(
            answers.withdrawUnauthorized(prepared.planned())
                ? planning.plan(request, () -> answers)
                : prepared));
  }

  private void admit(PreparedPlan prepared, ApplyClient client) {
    PivmException refusal = gate.refusal(prepared);
    if (refusal != null) {
      client.refused(prepared);
      throw refusal;
    }
  }

  /**
   * Errors in manifests say that nothing was changed, because they are usually found before a run.
   */
  private static PivmException afterChanges(PivmException failure, RunResult result) {
    if (result.count(StepStatus.DONE) == 0) {
      return failure;
    }
    List<String> lines = new ArrayList<>();
    for (String line : failure.lines()) {
      String rest = line.replaceFirst("Nothing was changed[.:;]", "").strip();
      if (!rest.isEmpty()) {
        lines.add(rest);
      }
    }
    lines.add(
        "The cluster was changed before this error; pivm history "
            + Run.shortId(result.run())
            + " shows what was done.");
    return new PivmException(failure.exit(), lines, failure);
  }

  /**
   * Doesn't complete interrupted runs or check their guests' health, since both can take a long
   * time. The next run does both.
   */
  private ApplyOutcome urgently(Request request, ApplyClient client, Turn turn)
      throws InterruptedException {
    var answers =
        new PlanApprovals(
            parts.context(request),
            workspace,
            new AnswerStore(parts.context(request).store(), gate.approvals()),
            List.of());
    turn.take();
    PreparedPlan prepared = planning.plan(request, () -> answers);
    admit(prepared, client);
    if (!(client.decide(prepared) instanceof PlanDecision.Run)) {
      return new ApplyOutcome(prepared, null, null);
    }
    // A power cut can't wait for records that only concern assistants.
    boolean assistant = parts.context().actor() instanceof Actor.Assistant;
    if (assistant) {
      gate.begin(prepared);
    }
    RunResult result = run(turn, prepared, answers, null);
    gate.end(prepared, result);
    return new ApplyOutcome(prepared, result, null);
  }

  private PowerHoldRelease switchedBack(PreparedPlan shown, PreparedPlan approved) {
    SortedSet<Integer> leftOut = PreparedPlan.guests(shown.planned());
    leftOut.removeAll(PreparedPlan.guests(approved.planned()));
    return new PowerHoldRelease(parts.context().books(), approved.planned(), leftOut);
  }

  /**
   * Completes an interrupted run, and rolls back the guests that stopped working because of that
   * run.
   */
  public void settle(ApplyClient client) throws InterruptedException {
    gate.enter();
    try (Turn turn = turn(Request.Reconcile.of(ResourceKinds.GUESTS), client)) {
      settled(turn, client);
    }
  }

  private void settled(Turn turn, ApplyClient client) throws InterruptedException {
    client.settled(turn.settle());
    rollback().after((back, line) -> run(turn, back, unanswered(), line), false);
  }

  /** Applies the user's decision to the plan. */
  private PreparedPlan answered(
      PreparedPlan prepared, PlanDecision.Run decision, PlanApprovals answers) {
    if (!decision.forWindow().isEmpty()) {
      answers.approve(decision.forWindow(), decision.answers(), prepared.planned().request().now());
      schedule(prepared, decision.forWindow());
    }
    PreparedPlan chosen = prepared.without(decision.leftOut());
    return decision.given().isEmpty() && decision.forWindow().isEmpty()
        ? chosen
        : planner.answered(chosen, decision.given(), answers.approvals());
  }

  /** On a cluster that follows git, the agent applies the rest of a commit in the window. */
  private void schedule(PreparedPlan shown, List<Question> restarts) {
    Store store = parts.context().store();
    PlanRecord plan =
        GitSource.of(store) != null
            ? null
            : new WindowRestarts(store)
                .schedule(shown, restarts, workspace, parts.context().actor());
    if (plan != null) {
      workspace.remark("Approved for the window. " + ScheduleOutlook.outlook(workspace, plan));
    }
  }

  /**
   * Plans again to find out what remains to be done, and records the current state of the manifest
   * entries.
   */
  private @Nullable PlanningResult left(PreparedPlan applied, PlanApprovals answers)
      throws InterruptedException {
    if (!applied.request().isRepeatable()) {
      return null;
    }
    PlanningResult now = planning.plan(applied.request(), () -> answers).planned();
    base.verified(applied, now);
    return now;
  }

  private RunResult run(
      Turn turn,
      PreparedPlan approved,
      PlanApprovals answers,
      JournalRecord.@Nullable Requested line)
      throws InterruptedException {
    return turn.run(approved, answers, new RunCause(CausingCommit.of(approved), line));
  }

  public Turn turn(Request request, ApplyClient client) {
    return new Turn(
        parts.context(request, client.commands()).withLimits(parts.limits(request, declared)),
        client,
        request,
        gate,
        hasTurn);
  }

  private PlanApprovals unanswered() {
    return new PlanApprovals(parts.context(), workspace);
  }

  public HealthRollback rollback() {
    return new HealthRollback(parts.context(), planner, workspace, parts.power());
  }

  /**
   * Plans the second attempt at a restore that failed at device nodes; null if there is none that
   * may run without a question.
   */
  private @Nullable PreparedPlan withoutDeviceNodes(int vmid, RunResult result)
      throws InterruptedException {
    UnfinishedRestore open = parts.context().requests().restoreLeft(vmid);
    RestoreOptions options = open == null ? null : open.options();
    if (open == null
        || options == null
        || result.interrupted()
        || result.steps().stream()
            .noneMatch(step ->
                step.status() == StepStatus.FAILED && DeviceNodes.areOnlyFailure(step.log()))) {
      return null;
    }
    PreparedPlan again =
        planning.plan(
            new Request.Restore(open.source(), options.skippingFiles()), this::unanswered);
    ReviewedPlan reviewed = again.planned().reviewed();
    return reviewed.blocked() || !reviewed.openConfirmations().isEmpty() ? null : again;
  }
}
