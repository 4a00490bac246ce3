package pivm.cli.plan;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.DryRunEnded;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.manager.ApplyClient;
import pivm.engine.manager.ApplyOutcome;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.DelayedEffects;
import pivm.engine.manager.LoginNeed;
import pivm.engine.manager.PlanDecision;
import pivm.engine.manager.PreparedPlan;
import pivm.engine.manager.connection.OwnLogin;
import pivm.engine.manager.order.RunObserver;
import pivm.engine.manager.order.ScheduledPlans;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.outage.ReplicaStart;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.progress.RunProgress;
import pivm.engine.progress.RunSummary;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.backup.WithoutBackup;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.report.PrintableText;
import pivm.engine.report.SameReasons;
import pivm.engine.report.plan.PlanReport;
import pivm.engine.report.plan.PlanText;
import pivm.engine.request.Request;
import pivm.engine.run.RunResumer;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.run.progress.RunEventForm;
import pivm.engine.run.progress.RunResult;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;

/**
 * Runs an apply in the terminal: shows the plan, asks for approval, shows the run's progress, and
 * prints the result.
 */
public final class ApplyFlow implements ApplyClient {
  private static final String QUESTION = "Apply this?";

  private final CommandCall call;
  private final ClusterManager manager;
  private final Request request;
  private final PrivilegeOffer privileges;
  private @Nullable String awaited;
  private @Nullable AccessApproval approval;
  private @Nullable KeepFlow keep;
  private Consumer<@Nullable PlanningResult> check = _ -> {};
  private boolean unchecked;
  private boolean resumes;
  private volatile boolean stepFailed;
  private boolean confirms = true;
  private boolean shows = true;
  private boolean printsResult = true;
  private boolean asks = true;
  private boolean waits = true;
  private boolean someLeftOut;
  private boolean partial;
  private boolean speltOut;
  private boolean offered;
  private boolean asTyped;

  /** True if the person knows what the plan is about, so that it needs no summary. */
  private boolean brief;

  /** The result of a small run, which shares a line with its verification. */
  private String unsaid = "";

  private boolean begun;

  /** True once the person has said whether some guests were replaced. */
  private boolean identified;

  private @Nullable PlanningResult drafted;
  private PlanDecision.@Nullable Run agreed;
  private @Nullable OpenQuestions unanswered;
  private @Nullable ApplyOutcome ended;
  private ExitCode left = ExitCode.DONE;
  private @Nullable PlanReport approvedPlan;
  private @Nullable RunSummary summary;
  private Set<Integer> off = Set.of();

  public ApplyFlow(CommandCall call, ClusterManager manager, Request request) {
    this.call = call;
    this.manager = manager;
    this.request = request;
    this.privileges = new PrivilegeOffer(call, manager);
  }

  /** Declares the options shared by all commands that make changes. */
  public static CommandOptions declare(CommandOptions options) {
    return options
        .dryRun()
        .values("--confirm", "ID", "approve a change by giving the id that an earlier run printed")
        .flag(
            Prompt.BACKUP_FIRST, "automatically back up guests and disks before they are destroyed")
        .flag(
            WithoutBackup.OPTION,
            "make no safety backup in this run; needs a person's approval for each guest")
        .flag(
            "-y --yes",
            "don't ask about changes that need no approval; required without a terminal")
        .flag(
            "--skip-blocked",
            "skip blocked changes without asking; exits with 5 if any were skipped")
        .flag("--no-wait", "give up if another run is in progress, instead of waiting for it")
        .flag("--atomic", "apply all changes or none")
        .value("--parallel", "N", "number of steps to run in parallel on a node (default 4)")
        .flag("--commands", "also print the equivalent Proxmox commands")
        .connection();
  }

  /** Plans a request and applies it. */
  public static ExitCode apply(CommandCall call, Request request) throws InterruptedException {
    try (ClusterManager manager = call.manager()) {
      return new ApplyFlow(call, manager, request).apply();
    }
  }

  /** Restricts the apply so that it only runs the plan with this id. */
  public ApplyFlow of(@Nullable String plan) {
    awaited = plan;
    return this;
  }

  /**
   * Runs a check, which may throw, whenever another run can have come in between, and on each plan.
   */
  ApplyFlow checking(Consumer<@Nullable PlanningResult> stillWanted) {
    check = stillWanted;
    return this;
  }

  /** Ignores {@code --confirm}, whose ids an earlier run of the same command has used up. */
  public ApplyFlow withoutConfirmations() {
    confirms = false;
    return this;
  }

  /** Doesn't print the plan, because a plan with the same changes was just shown. */
  public ApplyFlow alreadyShown() {
    shows = false;
    return this;
  }

  /** Skips the confirmation question for a plan that needs no approval, as {@code --yes} does. */
  public ApplyFlow unasked() {
    asks = false;
    return this;
  }

  /** Says that the person has just typed the values that the request applies. */
  public ApplyFlow speltOut() {
    speltOut = true;
    return this;
  }

  /** Says that the person has typed the values, but hasn't asked to apply them. */
  ApplyFlow offered() {
    offered = true;
    return speltOut();
  }

  /**
   * Shows the plan for manifests that aren't written yet, and asks. The answers count for the run
   * if its plan is the same.
   *
   * @return false if it isn't to run; {@link #shown} then has the exit code
   */
  boolean agreesTo(ClusterManager draft) throws InterruptedException {
    PreparedPlan prepared = draft.plan(request, call.parsed().confirmations());
    if (PlanPrinter.report(prepared.planned()).isEmpty()) {
      return true;
    }
    if (decide(prepared) instanceof PlanDecision.Run run) {
      drafted = prepared.planned();
      agreed = run;
      return true;
    }
    if (identified) {
      identified = false;
      return agreesTo(draft);
    }
    new WithoutBackupHint(call, request).print(prepared.planned(), null);
    return left == ExitCode.NOT_PERMITTED
        && privileges.make(prepared.planned().reviewed())
        && agreesTo(draft);
  }

  /** True once a run may have changed something. */
  boolean hasBegun() {
    return begun;
  }

  /** Applies the changes to access that a person has just approved, without asking again. */
  ApplyFlow after(AccessApproval given) {
    approval = given;
    return this;
  }

  /** Doesn't claim that nothing differs if the caller knows of differences outside the request. */
  ApplyFlow partial(boolean othersDiffer) {
    partial = othersDiffer;
    return this;
  }

  /** Also shows the changes that were made in Proxmox, and writes them to the manifests. */
  ApplyFlow keeping(@Nullable KeepFlow changes) {
    keep = changes;
    return this;
  }

  /** Gives up if another run is in progress, as {@code --no-wait} does. */
  public ApplyFlow impatient() {
    waits = false;
    return this;
  }

  /** Doesn't print the result of a successful run, because the calling command prints its own. */
  public ApplyFlow silentOnSuccess() {
    printsResult = false;
    return this;
  }

  /** Shows the plan and changes nothing. */
  public PreparedPlan show() throws InterruptedException {
    PreparedPlan prepared = manager.plan(request, call.parsed().confirmations());
    checkAwaited(prepared);
    PlanCommand.keep(call, manager, prepared);
    if (request instanceof Request.Maintenance) {
      remarks(prepared);
    }
    if (keep == null) {
      PlanPrinter.show(call, prepared);
    } else {
      keep.preview(prepared.planned());
    }
    UndoPrinter.show(call, manager.workspace(), prepared);
    left = ApplyExitCodes.ofPlan(prepared.planned()).orElse(ExitCode.DONE);
    return prepared;
  }

  /** Returns the exit code for the plan that was shown last. */
  public ExitCode shown() {
    return left;
  }

  /** Returns the manifest changes that accompany the plan. */
  List<EntryEdit> edits() {
    return ended == null ? List.of() : ended.prepared().edits(ended.run());
  }

  /** Returns the result, along with the plan that the decision was based on. */
  public ApplyOutcome outcome() {
    return Objects.requireNonNull(ended, "the outcome was requested before the apply ended");
  }

  public ExitCode apply() throws InterruptedException {
    if (call.isDryRun()) {
      show();
      throw new DryRunEnded(left);
    }
    ExitCode exit = applied();
    if (identified && outcome().run() == null) {
      exit = applied();
    }
    while (exit == ExitCode.NOT_PERMITTED
        && outcome().run() == null
        && privileges.make(outcome().prepared().planned().reviewed())) {
      exit = applied();
    }
    if (exit == ExitCode.DONE && begun && request instanceof Request.Reconcile) {
      new CopyExpiry(call, manager).noteNewSnapshots(outcome().prepared().planned());
    }
    new WayBackOffer(call, manager).make(outcome(), off);
    RunResult run = outcome().run();
    if (manager.context().actor() instanceof Actor.Timer
        && request instanceof Request.Reconcile
        && (run == null || !run.interrupted())) {
      startDuePlans();
    }
    return exit;
  }

  /** The plans report their own results, so they don't affect the timer's. */
  private void startDuePlans() throws InterruptedException {
    var stop = new StopSignal();
    try (var _ = InterruptHandler.asking(stop, () -> {})) {
      new ScheduledPlans(manager.context().store()).runDue(manager, new RunObserver(stop));
    } catch (PivmException | ProxmoxException | UncheckedIOException later) {
      call.printProgress("warning: a scheduled plan can't start yet: " + later.getMessage());
    }
  }

  private ExitCode applied() throws InterruptedException {
    ApplyOutcome outcome =
        manager.apply(request, confirms ? call.parsed().confirmations() : List.of(), this);
    ended = outcome;
    RunResult run = outcome.run();
    if (unanswered != null) {
      unanswered.printHint(outcome);
    }
    if (manager.context().actor() instanceof Actor.Timer) {
      TimerNotices.send(call, outcome, summary, stepFailed);
    }
    new WithoutBackupHint(call, request).print(outcome.prepared().planned(), run);
    if (run == null) {
      return left;
    }
    List<ExitCode> ends = new ArrayList<>(List.of(ApplyExitCodes.ofRun(run)));
    ends.add(someLeftOut ? ExitCode.PARTLY_DONE : ExitCode.DONE);
    ends.add(
        outcome.prepared().planned().plan().coverage().completeForApply()
            ? ExitCode.DONE
            : ExitCode.PARTLY_DONE);
    PlanningResult now = keep == null ? outcome.left() : keep.after(outcome, run);
    partial |= keep != null && keep.leavesSome();
    if (request instanceof Request.Undo && !resumes && !off.isEmpty()) {
      ends.add(ExitCode.PARTLY_DONE);
    } else if (now != null && approval == null) {
      ends.add(verify(now, run));
      String reboot = HeldBack.untilReboot(now);
      if (!reboot.isEmpty()) {
        call.printProgress(reboot);
      }
    } else if (approval == null && outcome.prepared().planned().reviewed().blocked()) {
      // What is blocked may have no steps, which would count as not done.
      ends.add(ExitCode.PARTLY_DONE);
    }
    if (!unsaid.isEmpty()) {
      print("");
    }
    return ExitCode.of(ends);
  }

  @Override
  public void settled(List<RunResumer.Report> reports) {
    unchecked = reports.stream().anyMatch(report -> !report.settled());
    for (RunResumer.Report report : reports) {
      for (RunResumer.Finding finding : report.findings()) {
        call.printProgress(
            "Checked interrupted run "
                + report.run()
                + ": "
                + finding.step()
                + " "
                + finding.decision()
                + " ("
                + finding.evidence()
                + ")");
        finding.remarks().forEach(remark -> call.printProgress("  " + remark));
      }
    }
    check.accept(null);
  }

  @Override
  public @Nullable OwnLogin login(LoginNeed need) {
    return approval == null ? privileges.login(need) : approval.login();
  }

  @Override
  public PlanDecision decide(PreparedPlan prepared) {
    return keep == null ? decideOn(prepared) : keep.decide(prepared, this::decideOn);
  }

  private PlanDecision decideOn(PreparedPlan prepared) {
    if (approval != null) {
      return approval.decide(prepared.planned());
    }
    if (agreed != null && drafted != null) {
      PlanDecision.Run renewed = agreed.renewed(drafted, prepared.planned());
      agreed = null;
      if (renewed != null) {
        return renewed;
      }
      planChanged();
    }
    check.accept(prepared.planned());
    checkAwaited(prepared);
    if (!identified && new IdentityQuestions(call, manager).ask(prepared.planned())) {
      identified = true;
      return leave(ExitCode.UNCONFIRMED);
    }
    PlanningResult planned = prepared.planned();
    if (request instanceof Request.Reconcile && !speltOut && privileges.atStart(planned)) {
      return leave(ExitCode.NOT_PERMITTED);
    }
    if (backsUpFirst() && !planned.reviewed().openConfirmations().isEmpty()) {
      PlanningResult backedUp = PlanPrinter.withBackups(planned);
      ReviewedPlan rest = backedUp.reviewed();
      // Nobody is asked to approve what its impossible backup would then block.
      if (rest.blocked() && rest.runnable().isEmpty() && rest.openConfirmations().isEmpty()) {
        return decideOn(prepared.with(backedUp));
      }
    }
    boolean person =
        new Prompt(call).present()
            && manager.context().actor() instanceof Actor.Human
            && !resumes
            && call.output().terminal()
            && !call.output().markdown()
            && !call.parsed().has("--commands");
    List<Answer> implied = person && speltOut ? PlanWeight.impliedAnswers(planned) : List.of();
    if (!implied.isEmpty()
        && PlanWeight.of(request, planned.answering(implied), true) == PlanWeight.AS_TYPED) {
      PlanDecision rest = decideOn(prepared.with(planned.answering(implied)));
      return rest instanceof PlanDecision.Run
          ? new PlanDecision.Run(implied, new TreeSet<>())
          : rest;
    }
    asTyped =
        person
            && !planned.reviewed().runnable().isEmpty()
            && PlanWeight.of(request, planned, speltOut) == PlanWeight.AS_TYPED;
    brief =
        person
            && shows
            && !PlanPrinter.report(planned).isEmpty()
            && (speltOut
                || !(request instanceof Request.Reconcile || request instanceof Request.Undo));
    remarks(prepared);
    if (brief) {
      call.output().text(PlanText.brief(PlanPrinter.report(planned), call.output().screen()));
    } else if (offered && PlanPrinter.report(planned).inSync()) {
      call.output().line(PlanPrinter.NO_EFFECT);
    } else if (shows
        && (!call.output().json()
            || ApplyExitCodes.ofPlan(planned).isPresent()
            || lacksYes(planned)
            || isHeldUp(planned))) {
      if (keep == null) {
        PlanPrinter.show(call, prepared);
      } else {
        keep.screen().show(planned, null);
      }
    }
    UndoPrinter.show(call, manager.workspace(), prepared);
    ReviewedPlan reviewed = planned.reviewed();
    if (PlanPrinter.report(planned).isEmpty()) {
      return !prepared.editsManifests() || new Prompt(call).confirmBriefly("Change the manifest?")
          ? nothingToDo(planned)
          : leave(ExitCode.UNCONFIRMED);
    }
    if (reviewed.isReadOnly()) {
      call.printReason(
          "\nNothing was changed: this token is read-only.\nNext: run it again with"
              + " PIVM_TOKEN set to the read-write token");
      return leave(ExitCode.NOT_PERMITTED);
    }
    boolean nothing = reviewed.runnable().isEmpty() && reviewed.openConfirmations().isEmpty();
    if (reviewed.stopped() || nothing) {
      return blocked(planned, "Nothing was changed: everything is blocked or waiting.");
    }
    boolean atomic = request.atomic() || call.parsed().has("--atomic");
    if (atomic && reviewed.blocked()) {
      return blocked(planned, "Nothing was changed, because part of the plan is blocked.");
    }
    if (atomic && reviewed.measuresAny()) {
      call.printReason(
          "\nNothing was changed, because only a run can tell whether all guests fit.");
      return leave(ExitCode.BLOCKED);
    }
    if (!reviewed.openConfirmations().isEmpty() && privileges.keepReplication(planned)) {
      return leave(ExitCode.NOT_PERMITTED);
    }
    return reviewed.openConfirmations().isEmpty() ? start(planned) : ask(planned, atomic);
  }

  /**
   * For node maintenance, the remarks show where each guest will be moved, so they are printed as
   * regular output.
   */
  private void remarks(PreparedPlan prepared) {
    if (!(request instanceof Request.Maintenance) || call.output().json()) {
      SameReasons.ofLines(prepared.settled()).forEach(one -> call.printProgress(one + "."));
      return;
    }
    prepared.settled().forEach(one -> call.output().line(PrintableText.line(one) + "."));
    if (!brief) {
      call.output().line("");
    }
  }

  private PlanDecision blocked(PlanningResult planned, String sentence) {
    call.printReason((brief ? "" : "\n") + sentence);
    next(planned);
    if (request instanceof Request.Act(var vmids, GuestActionPlanner.Start _, _)) {
      vmids.stream()
          .flatMap(vmid -> Stream.ofNullable(planned.inventory().guest(vmid)))
          .filter(one -> !ReplicaStart.steps(one, planned.inventory()).isEmpty())
          .findFirst()
          .ifPresent(one ->
              call.printProgress(
                  "Next: pivm guest show "
                      + one.vmid()
                      + "     has the steps to start its replica"));
    }
    return leave(ApplyExitCodes.ofPlan(planned).orElse(ExitCode.PARTLY_DONE));
  }

  private void checkAwaited(PreparedPlan prepared) {
    String id = prepared.planned().plan().id();
    if (awaited != null && !awaited.equals(id)) {
      throw new pivm.engine.PivmException(
          ExitCode.FAILED,
          List.of(
              "The saved plan "
                  + awaited
                  + " is out of date: manifests or guests have changed, and the current plan is "
                  + id
                  + ". Nothing was changed.",
              "To plan again: pivm plan"),
          null);
    }
  }

  private PlanDecision leave(ExitCode exit) {
    left = exit;
    return new PlanDecision.Cancel();
  }

  /** For a resume, which starts the guests that are still off afterwards. */
  ApplyFlow resuming() {
    resumes = true;
    return this;
  }

  @Override
  public void leftOff(SortedSet<Integer> vmids, RunResult run) {
    off = vmids;
    for (int vmid : vmids) {
      if (run.succeeded() && !resumes) {
        call.printReason(
            "warning: guest "
                + vmid
                + " is still off after an earlier run. To start it: pivm resume");
      } else if (!run.succeeded()
          && request instanceof Request.Act(_, GuestActionPlanner.Start _, _)) {
        call.printReason(
            "Guest " + vmid + " is off since an earlier run; to go back: pivm undo " + vmid);
      }
    }
  }

  /** Reports that an interrupted run has left nothing to do. */
  ExitCode nothingLeft() {
    printEmptyRun();
    if (unchecked) {
      call.printReason("An interrupted run can't be checked yet. Try again later: pivm resume");
      return ExitCode.PARTLY_DONE;
    }
    call.printProgress(
        "No interrupted run has anything left to do. To see the differences: pivm plan");
    return ExitCode.DONE;
  }

  private void printEmptyRun() {
    if (call.output().json()) {
      RunResult nothing = new RunResult("", List.of(), false, false);
      call.output()
          .json(
              RunEventForm.write(
                  new RunEvent.RunEnded(TimeSource.system().now(), nothing, Duration.ZERO)));
    }
  }

  private PlanDecision nothingToDo(PlanningResult planned) {
    printEmptyRun();
    if (keep == null || keep.screen().toWrite().isEmpty()) {
      next(planned);
    }
    left = PlanPrinter.left(planned);
    return new PlanDecision.Run();
  }

  private void next(PlanningResult planned) {
    String next = PlanPrinter.next(planned);
    // A blocked command takes its edit back, so the manifest has nothing to correct.
    if (!next.isEmpty() && !(speltOut && next.equals(PlanPrinter.CHANGE_MANIFEST))) {
      call.printProgress(next);
    }
  }

  /** None of the changes needs its own approval, so one question covers the whole plan. */
  private PlanDecision start(PlanningResult planned) {
    var prompt = new Prompt(call).afterBriefPlan(brief);
    if (offered && asTyped && !EditOffer.isAccepted(call)) {
      return leave(ExitCode.UNCONFIRMED);
    }
    if (planned.answered() || !asks || asTyped) {
      return new PlanDecision.Run();
    }
    if (prompt.present() && !call.parsed().has("--yes")) {
      prompt.showRootEffects(planned);
    }
    boolean asksRest = planned.reviewed().blocked() && prompt.present() && !skipsBlocked();
    boolean confirmed =
        asksRest
            ? prompt.yes(PlanPrinter.applyTheRest(planned))
            : PlanWeight.of(request, planned, speltOut) == PlanWeight.SERIOUS
                ? prompt.confirmPlan(QUESTION)
                : (keep == null || brief)
                    ? prompt.confirmBriefly(QUESTION)
                    : keep.confirm(QUESTION);
    return confirmed ? new PlanDecision.Run() : leave(ExitCode.UNCONFIRMED);
  }

  /** True if the plan won't run, because nobody can be asked. */
  private boolean lacksYes(PlanningResult planned) {
    return asks
        && !planned.answered()
        && !planned.reviewed().runnable().isEmpty()
        && !call.parsed().has("--yes")
        && !new Prompt(call).present();
  }

  /** True if there is work, but none of it can run, so that only the plan tells why. */
  private static boolean isHeldUp(PlanningResult planned) {
    PlanReport report = PlanPrinter.report(planned);
    return report.isEmpty()
        ? !report.gone().isEmpty() || !report.coverage().completeForApply()
        : planned.reviewed().stopped() || planned.reviewed().runnable().isEmpty();
  }

  private boolean skipsBlocked() {
    return call.parsed().has("--yes") || call.parsed().has("--skip-blocked");
  }

  /**
   * @param atomic true if nothing is done unless all questions are approved
   */
  private PlanDecision ask(PlanningResult planned, boolean atomic) {
    ReviewedPlan reviewed = planned.reviewed();
    Actor actor = manager.context().actor();
    var prompt = new Prompt(call).afterBriefPlan(brief);
    if (!prompt.present() || !(actor instanceof Actor.Human)) {
      boolean rest = call.parsed().has("--yes") && !atomic && !reviewed.runnable().isEmpty();
      if (rest && actor instanceof Actor.Human) {
        unanswered = new OpenQuestions(call, manager, request, planned);
      } else {
        prompt.printApprovalHint(planned, manager, rest);
      }
      return rest ? new PlanDecision.Run() : leave(ExitCode.UNCONFIRMED);
    }
    if (reviewed.blocked() && !skipsBlocked() && !prompt.yes(PlanPrinter.applyTheRest(planned))) {
      return leave(ExitCode.UNCONFIRMED);
    }
    Instant opens = planned.request().window().open() ? null : planned.request().window().opens();
    List<Answer> answers =
        prompt.confirm(
            planned,
            request instanceof Request.Reconcile,
            opens == null ? null : call.output().dates().next(opens));
    var chosen = new PlanDecision.Run(answers, Prompt.leftOut(answers, planned.plan()));
    someLeftOut = !chosen.leftOut().isEmpty();
    List<String> declined =
        answers.stream().filter(Answer::isDecline).map(one -> one.question().subject()).toList();
    if (declined.isEmpty()) {
      return chosen;
    }
    boolean some = !chosen.given().isEmpty() || !reviewed.runnable().isEmpty();
    String left = String.join(", ", declined) + (declined.size() == 1 ? " is" : " are");
    String held = HeldBack.by(chosen.leftOut(), planned);
    if (atomic || !some || !prompt.yes(left + " left alone" + held + ". Apply the rest?")) {
      call.printReason("Declined. Nothing was changed.");
      return leave(ExitCode.UNCONFIRMED);
    }
    return HeldBack.withChangedQuestions(chosen, planned, call);
  }

  @Override
  public boolean asksPerson(PreparedPlan prepared) {
    boolean confirmed = call.parsed().has("--yes") || (!asks && !prepared.editsManifests());
    return new Prompt(call).present()
        && !(confirmed && prepared.planned().reviewed().openConfirmations().isEmpty());
  }

  @Override
  public void refused(PreparedPlan prepared) {
    remarks(prepared);
    PlanPrinter.ofAssistant(call, prepared.planned());
  }

  @Override
  public void planChanged() {
    call.printProgress(
        "\nThe cluster or a manifest was changed in the meantime, so the plan has changed.");
    shows = true;
    someLeftOut = false;
    unanswered = null;
  }

  @Override
  public boolean waits() {
    return waits && !call.parsed().has("--no-wait");
  }

  @Override
  public boolean backsUpFirst() {
    return call.parsed().has(Prompt.BACKUP_FIRST)
        || (manager.owesBackup() && !call.parsed().has(WithoutBackup.OPTION));
  }

  @Override
  public void begins(PreparedPlan answered) {
    approvedPlan =
        PlanPrinter.report(
            keep == null ? answered.planned() : keep.screen().edits(answered.planned()));
  }

  @Override
  public ProgressListener follow(StopSignal stop) {
    begun = true;
    var run = new RunProgress(approvedPlan, call.output().dates());
    RunProgressView progress = RunProgressView.of(call, run);
    InterruptHandler interruption = InterruptHandler.asking(stop, progress::stopping);
    return new ProgressListener() {
      @Override
      public void on(RunEvent event) {
        progress.on(event);
        if (event instanceof RunEvent.RunEnded end) {
          if (request.outdatesEntries()) {
            interruption.awaitCommand();
          }
          RunSummary ended = run.summary(end);
          summary = ended;
          stepFailed |= ApplyExitCodes.ofRun(end.result()) == ExitCode.FAILED;
          if (!call.output().json() && (printsResult || !ApplyExitCodes.isFlawless(end.result()))) {
            String text = SummaryText.of(ended, call.output().screen());
            if (asTyped && request instanceof Request.Reconcile && ended.lines().isEmpty()) {
              unsaid = ended.answer();
            } else {
              call.output().text(brief ? text.stripLeading() : text);
            }
          }
        }
      }

      @Override
      public void close() {
        progress.close();
        interruption.close();
      }
    };
  }

  private ExitCode verify(PlanningResult now, RunResult result) {
    PlanReport report = PlanPrinter.report(now);
    if (report.inSync()) {
      if (!printsResult) {
        return ExitCode.DONE;
      }
      if (!outcome().unreverted().isEmpty()) {
        outcome().unreverted().forEach(broken -> print(broken + "."));
        return ExitCode.FAILED;
      }
      DelayedEffects delayed = DelayedEffects.of(outcome());
      print(
          !delayed.isEmpty()
              ? delayed.text()
              : result.count(StepStatus.FAILED) > 0
                  ? "The configuration is as asked, although a step failed."
                  : (keep == null ? "Verified: " : keep.verified())
                      + (partial || request.isPartial()
                          ? (brief && request instanceof Request.Reconcile && isReversible()
                              ? "in effect. To go back: pivm undo"
                              : "these changes are in effect.")
                          : report.reported().isEmpty() ? "no differences." : report.status()));
      if (!outcome().prepared().remains().isEmpty()) {
        print("What can't be undone is listed above.");
      }
      if (!delayed.restarts().isEmpty()) {
        call.printProgress(
            "Next: " + PlanPrinter.restart(delayed.restarts().first(), now.inventory()));
      }
      return ExitCode.DONE;
    }
    if (report.isEmpty()) {
      print(report.status() + " Nothing else in this plan differs.");
      next(now);
      return PlanPrinter.left(now);
    }
    long open =
        report.changes().stream()
            .filter(one -> one.action() != ChangeAction.PENDING)
            .filter(one -> one.action() != ChangeAction.REPORT && !one.isLeft())
            .count();
    int blocked = report.summary().blocked();
    String shows =
        request instanceof Request.Undo undo
            ? "pivm undo " + undo.run() + " --dry-run"
            : "pivm plan";
    if (open == 0 && blocked > 0) {
      print(
          CountedNouns.of(blocked, "change is", "changes are")
              + " blocked: "
              + shows
              + " shows why.");
      return ExitCode.PARTLY_DONE;
    }
    print(
        CountedNouns.of(open, "difference is left", "differences are left")
            + ": "
            + shows
            + (open == 1 ? " shows it" : " shows them")
            + ", and pivm history "
            + result.run()
            + " shows what was done.");
    return ExitCode.PARTLY_DONE;
  }

  private void print(String sentence) {
    if (!call.output().json()) {
      call.output().line((unsaid + " " + sentence).strip());
    }
    unsaid = "";
  }

  @Override
  public boolean isLoggedIn() {
    return approval != null;
  }

  private boolean isReversible() {
    return outcome().prepared().planned().plan().steps().stream()
        .map(Step::operation)
        .allMatch(one ->
            one instanceof Operation.Configure
                || one instanceof Operation.TakeSnapshot
                || one instanceof Operation.DeleteSnapshot);
  }
}
