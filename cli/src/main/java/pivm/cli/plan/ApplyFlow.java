package pivm.cli.plan;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.DryRunEnded;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.OwnLogin;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.orders.Decision;
import pivm.engine.orders.EditRun;
import pivm.engine.orders.KeepSnapshots;
import pivm.engine.orders.Manager;
import pivm.engine.orders.RunObserver;
import pivm.engine.orders.ScheduledPlans;
import pivm.engine.orders.apply.ApplyClient;
import pivm.engine.orders.apply.LoginNeed;
import pivm.engine.orders.apply.PlanDecision;
import pivm.engine.orders.edit.ManifestCopy;
import pivm.engine.plan.DryRuns;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.request.Request;
import pivm.engine.run.RunResumer;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.progress.RunResult;
import pivm.proxmox.ProxmoxException;

/**
 * Runs an apply in the terminal: {@link PlanDialog} shows the plan and asks, and {@link RunPrinter}
 * follows the run.
 */
public final class ApplyFlow implements ApplyClient {
  private final CommandCall call;
  private final Manager manager;
  private final Request request;
  private final ApplyManner manner = new ApplyManner();
  private final PrivilegeOffer privileges;
  private final PlanDialog dialog;
  private final RunPrinter printer;
  private @Nullable String awaited;
  private @Nullable AccessApproval approval;
  private Consumer<@Nullable PlanningResult> check = _ -> {};
  private boolean unchecked;
  private boolean confirms = true;
  private boolean waits = true;
  private boolean begun;

  /** True once the person has said whether some guests were replaced. */
  private boolean identified;

  /** True if the last plan was given up, because an answer has made it out of date. */
  private boolean outdated;

  private @Nullable PlanningResult drafted;
  private @Nullable EditRun edit;
  private PlanDecision.@Nullable Run agreed;
  private List<String> declined = List.of();
  private @Nullable ApplyOutcome ended;
  private Set<Integer> off = Set.of();

  public ApplyFlow(CommandCall call, Manager manager, Request request) {
    this.call = call;
    this.manager = manager;
    this.request = request;
    this.privileges = new PrivilegeOffer(call, manager);
    this.dialog = new PlanDialog(call, manager, request, manner);
    this.printer = new RunPrinter(call, request, manner, dialog);
  }

  /**
   * Declares the options shared by all commands that make changes; see {@link CommandOptions#run}.
   */
  public static CommandOptions declare(CommandOptions options, String... important) {
    return options.run(important).connection();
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
    manner.shows = false;
    return this;
  }

  /** Skips the confirmation question for a plan that needs no approval, as {@code --yes} does. */
  public ApplyFlow unasked() {
    manner.asks = false;
    return this;
  }

  /** Says that the person has just typed the values that the request applies. */
  public ApplyFlow speltOut() {
    manner.speltOut = true;
    return this;
  }

  /** Says that the person has typed the values, but hasn't asked to apply them. */
  ApplyFlow offered() {
    manner.offered = true;
    return speltOut();
  }

  /**
   * Shows the plan for manifests that aren't written yet, and asks. The answers count for the run
   * if its plan is the same.
   *
   * @return false if it isn't to run; {@link #shown} then has the exit code
   */
  public boolean agreesTo(ManifestCopy draft) throws InterruptedException {
    manager.checkApplicable(request);
    try (Manager other = manager.with(draft.workspace())) {
      return agreesTo(other);
    }
  }

  /**
   * Stores what the person has declined in {@link #agreesTo}. Call this before the manifests get
   * the edit, or a timer could apply it in between.
   */
  void keepRefusal() {
    if (drafted != null && !declined.isEmpty()) {
      manager.carryOut(new Decision.DeclineSteps(drafted.reviewed(), declined));
    }
  }

  private boolean agreesTo(Manager draft) throws InterruptedException {
    outdated = false;
    PreparedPlan prepared = draft.plan(request, call.parsed().confirmations());
    if (prepared.planned().report().isEmpty()) {
      return true;
    }
    PlanDecision decision = decide(prepared);
    drafted = prepared.planned();
    declined = decision.declined();
    if (decision instanceof PlanDecision.Run run) {
      agreed = run;
      return true;
    }
    if (identified) {
      identified = false;
      return agreesTo(draft);
    }
    new WithoutBackupHint(call, request, false).print(prepared.planned(), null);
    return plansAgain(prepared) && agreesTo(draft);
  }

  /** Has an edit declared for the run. */
  public ApplyFlow declaring(EditRun pending) {
    edit = pending;
    return this;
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
    manner.partial = othersDiffer;
    return this;
  }

  /** Also shows the changes that were made in Proxmox, and writes them to the manifests. */
  ApplyFlow keeping(@Nullable KeepFlow changes) {
    manner.keep = changes;
    return this;
  }

  /** Gives up if another run is in progress, as {@code --no-wait} does. */
  public ApplyFlow impatient() {
    waits = false;
    return this;
  }

  /** Doesn't print the result of a successful run, because the calling command prints its own. */
  public ApplyFlow silentOnSuccess() {
    manner.printsResult = false;
    return this;
  }

  /** True if an option, a setting or a manifest only allows the plan to be shown. */
  public boolean isDryRun() {
    return call.isDryRun() || DryRuns.areRequired(request, manager.workspace(), manager.declared());
  }

  /** Shows the plan and changes nothing. */
  public PreparedPlan show() throws InterruptedException {
    PreparedPlan prepared = manager.plan(request, call.parsed().confirmations());
    checkAwaited(prepared);
    PlanCommand.keep(call, manager, prepared);
    dialog.preview(prepared);
    return prepared;
  }

  /** Returns the exit code for the plan that was shown last. */
  public ExitCode shown() {
    return dialog.exit();
  }

  /** Returns the result, along with the plan that the decision was based on. */
  public ApplyOutcome outcome() {
    return Objects.requireNonNull(ended, "the outcome was requested before the apply ended");
  }

  public ExitCode apply() throws InterruptedException {
    if (call.isDryRun()) {
      show();
      throw new DryRunEnded(dialog.exit());
    }
    ExitCode exit = applied();
    while (outcome().run() == null && plansAgain(outcome().prepared())) {
      exit = applied();
    }
    new ProposalPrinter(call).show(outcome().finished());
    if (exit == ExitCode.DONE && begun && request instanceof Request.Reconcile) {
      new CopyExpiry(call, manager).noteNewSnapshots(outcome().prepared().planned());
    }
    new WayBackOffer(call, manager).make(outcome(), off);
    RunResult run = outcome().run();
    if (manager.caller().actor() instanceof Actor.Timer
        && request instanceof Request.Reconcile
        && (run == null || !run.interrupted())) {
      doScheduledWork();
    }
    return exit;
  }

  /** Snapshots and plans report their own results, so they don't affect the timer's. */
  private void doScheduledWork() throws InterruptedException {
    var stop = new StopSignal();
    try (var _ = InterruptHandler.asking(stop, () -> {})) {
      manager.carryOut(KeepSnapshots.after(request, outcome(), stop));
      manager.carryOut(ScheduledPlans.runningDue(new RunObserver(stop)));
    } catch (PivmException | ProxmoxException | IOException | UncheckedIOException later) {
      call.printProgress("warning: a scheduled plan can't start yet: " + later.getMessage());
    }
  }

  private ExitCode applied() throws InterruptedException {
    outdated = false;
    ApplyOutcome outcome =
        manager.apply(edit, request, confirms ? call.parsed().confirmations() : List.of(), this);
    ended = outcome;
    RunResult run = outcome.run();
    dialog.printOpenQuestions(outcome);
    if (manager.caller().actor() instanceof Actor.Timer) {
      TimerNotices.send(call, outcome, printer.summary(), printer.hasFailedStep());
    }
    new WithoutBackupHint(call, request, edit != null && edit.isTakenBack())
        .print(outcome.prepared().planned(), run);
    if (run == null) {
      return dialog.exit();
    }
    List<ExitCode> ends = new ArrayList<>(List.of(ApplyExitCodes.ofRun(run)));
    ends.add(dialog.leftSomeOut() ? ExitCode.PARTLY_DONE : ExitCode.DONE);
    ends.add(outcome.plan().coverage().completeForApply() ? ExitCode.DONE : ExitCode.PARTLY_DONE);
    PlanningResult now = manner.keep == null ? outcome.left() : manner.keep.after(outcome, run);
    manner.partial |= manner.keep != null && manner.keep.leavesSome();
    if (request instanceof Request.Undo && !manner.resumes && !off.isEmpty()) {
      ends.add(ExitCode.PARTLY_DONE);
    } else if (now != null && approval == null) {
      ends.add(printer.verify(outcome, now, run));
      String reboot = HeldBack.untilReboot(now);
      if (!reboot.isEmpty()) {
        call.printProgress(reboot);
      }
    } else if (approval == null && outcome.prepared().planned().reviewed().blocked()) {
      // What is blocked may have no steps, which would count as not done.
      ends.add(ExitCode.PARTLY_DONE);
    }
    if (now == null) {
      printer.lacking(outcome);
    }
    printer.flush();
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
    return manner.keep == null ? decideOn(prepared) : manner.keep.decide(prepared, this::decideOn);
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
      return outdate(ExitCode.UNCONFIRMED);
    }
    PlanningResult planned = prepared.planned();
    if (request instanceof Request.Reconcile && !manner.speltOut && privileges.atStart(planned)) {
      return outdate(ExitCode.NOT_PERMITTED);
    }
    if (!new Prompt(call).present()
        && planned.request().actor() instanceof Actor.Human
        && !planned.reviewed().openConfirmations().isEmpty()) {
      PlanningResult backedUp = planned.withBackups();
      ReviewedPlan rest = backedUp.reviewed();
      // No id is given out for what its impossible backup would then block.
      if (rest.blocked() && rest.runnable().isEmpty() && rest.openConfirmations().isEmpty()) {
        return decideOn(prepared.with(backedUp));
      }
    }
    List<Answer> implied = dialog.impliedAnswers(planned);
    if (!implied.isEmpty()) {
      PlanDecision rest = decideOn(prepared.with(planned.answering(implied)));
      return rest instanceof PlanDecision.Run
          ? new PlanDecision.Run(implied, new TreeSet<>())
          : rest;
    }
    dialog.show(prepared);
    PlanDecision settled = dialog.unlessRunnable(prepared);
    if (settled != null) {
      // A timer would apply an edit that couldn't be compared, and so nobody has seen its plan.
      return edit != null && dialog.exit() != ExitCode.DONE && planned.report().waiting().isEmpty()
          ? new PlanDecision.Cancel()
          : settled;
    }
    if (!planned.reviewed().openConfirmations().isEmpty() && privileges.keepReplication(planned)) {
      return outdate(ExitCode.NOT_PERMITTED);
    }
    return dialog.ask(planned);
  }

  private PlanDecision outdate(ExitCode exit) {
    outdated = true;
    return dialog.leave(exit);
  }

  /**
   * True if a plan that didn't run is out of date, or root now adds the privileges that it lacks.
   */
  private boolean plansAgain(PreparedPlan unrun) {
    return outdated
        || (dialog.exit() == ExitCode.NOT_PERMITTED && privileges.make(unrun.planned().reviewed()));
  }

  private void checkAwaited(PreparedPlan prepared) {
    String id = prepared.planned().plan().id();
    if (awaited != null && !awaited.equals(id)) {
      throw new PivmException(
          ExitCode.FAILED,
          "The saved plan "
              + awaited
              + " is out of date: manifests or guests have changed, and the current plan is "
              + id
              + ". Nothing was changed.",
          "To plan again: pivm plan");
    }
  }

  /** For a resume, which starts the guests that are still off afterwards. */
  ApplyFlow resuming() {
    manner.resumes = true;
    return this;
  }

  @Override
  public void leftOff(SortedSet<Integer> vmids, RunResult run) {
    off = vmids;
    for (int vmid : vmids) {
      if (run.succeeded() && !manner.resumes) {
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
    dialog.printEmptyRun();
    if (unchecked) {
      call.printReason("An interrupted run can't be checked yet. Try again later: pivm resume");
      return ExitCode.PARTLY_DONE;
    }
    call.printProgress(
        "No interrupted run has anything left to do. To see the differences: pivm plan");
    return ExitCode.DONE;
  }

  @Override
  public boolean asksPerson(PreparedPlan prepared) {
    // A forgotten password prompt must not hold up other runs, least of all a UPS's shutdown.
    if (edit != null
        && new Prompt(call).present()
        && manager.ask(LoginNeed.of(prepared.planned())).exists()) {
      return true;
    }
    boolean answered =
        edit != null
            && agreed != null
            && drafted != null
            && agreed.renewed(drafted, prepared.planned()) != null;
    return !answered && dialog.asksPerson(prepared);
  }

  @Override
  public boolean isScript() {
    return !call.shell().terminal().in();
  }

  @Override
  public void refused(PreparedPlan prepared) {
    dialog.remarks(prepared);
    PlanPrinter.ofAnother(call, prepared.planned());
  }

  @Override
  public void planChanged() {
    dialog.planChanged();
  }

  @Override
  public boolean waits() {
    return waits && !call.parsed().has("--no-wait");
  }

  @Override
  public void begins(PreparedPlan answered) {
    printer.begins(answered);
  }

  @Override
  public ProgressListener follow(StopSignal stop) {
    begun = true;
    return printer.follow(stop);
  }

  @Override
  public boolean isLoggedIn() {
    return approval != null;
  }
}
