package pivm.cli.plan;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.model.outage.ReplicaStart;
import pivm.engine.orders.Manager;
import pivm.engine.orders.apply.PlanDecision;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.report.PrintableText;
import pivm.engine.report.SameReasons;
import pivm.engine.report.plan.PlanReport;
import pivm.engine.report.plan.PlanText;
import pivm.engine.request.Request;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.run.progress.RunEventForm;
import pivm.engine.run.progress.RunResult;
import pivm.proxmox.TimeSource;

/** Shows an apply's plan in the terminal, and asks the questions about it. */
final class PlanDialog {
  private static final String QUESTION = "Apply this?";

  private final CommandCall call;
  private final Manager manager;
  private final Request request;
  private final ApplyManner manner;
  private boolean asTyped;
  private boolean brief;
  private boolean someLeftOut;
  private @Nullable OpenQuestions unanswered;
  private ExitCode left = ExitCode.DONE;

  PlanDialog(CommandCall call, Manager manager, Request request, ApplyManner manner) {
    this.call = call;
    this.manager = manager;
    this.request = request;
    this.manner = manner;
  }

  /** Returns the exit code for the last plan, in case it doesn't run. */
  ExitCode exit() {
    return left;
  }

  /** True if the plan does just what the person has typed. */
  boolean isAsTyped() {
    return asTyped;
  }

  /** True if the person knows what the plan is about, so that it needs no summary. */
  boolean isBrief() {
    return brief;
  }

  boolean leftSomeOut() {
    return someLeftOut;
  }

  /** Shows a plan that won't run. */
  void preview(PreparedPlan prepared) throws InterruptedException {
    if (request instanceof Request.Maintenance) {
      remarks(prepared);
    }
    if (manner.keep == null) {
      PlanPrinter.show(call, prepared);
    } else {
      manner.keep.preview(prepared.planned());
    }
    UndoPrinter.show(call, manager.workspace(), prepared);
    left = ApplyExitCodes.ofPlan(prepared.planned()).orElse(ExitCode.DONE);
  }

  /** Returns the answers that the typed values imply, if they leave nothing else to ask. */
  List<Answer> impliedAnswers(PlanningResult planned) {
    List<Answer> implied =
        isReadByPerson() && manner.speltOut ? PlanWeight.impliedAnswers(planned) : List.of();
    return !implied.isEmpty()
            && PlanWeight.of(request, planned.answering(implied), true) == PlanWeight.AS_TYPED
        ? implied
        : List.of();
  }

  /** Shows a plan before it is decided on. */
  void show(PreparedPlan prepared) {
    PlanningResult planned = prepared.planned();
    boolean person = isReadByPerson();
    asTyped =
        person
            && !planned.reviewed().runnable().isEmpty()
            && PlanWeight.of(request, planned, manner.speltOut) == PlanWeight.AS_TYPED;
    brief =
        person
            && manner.shows
            && !planned.report().isEmpty()
            && (manner.speltOut
                || !(request instanceof Request.Reconcile || request instanceof Request.Undo));
    remarks(prepared);
    if (brief) {
      call.output().text(PlanText.brief(planned.report(), call.output().screen()));
      PlanPrinter.leftovers(call, prepared);
    } else if (manner.offered && planned.report().inSync()) {
      call.output().line(PlanPrinter.NO_EFFECT);
    } else if (manner.shows
        && (!call.output().json()
            || ApplyExitCodes.ofPlan(planned).isPresent()
            || lacksYes(planned)
            || isHeldUp(planned))) {
      if (manner.keep == null) {
        PlanPrinter.show(call, prepared);
      } else {
        manner.keep.screen().show(planned, null);
      }
    }
    UndoPrinter.show(call, manager.workspace(), prepared);
  }

  /** Decides on a plan that is empty or can't run; null for any other. */
  @Nullable PlanDecision unlessRunnable(PreparedPlan prepared) {
    PlanningResult planned = prepared.planned();
    ReviewedPlan reviewed = planned.reviewed();
    if (planned.report().isEmpty()) {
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
    boolean atomic = isAtomic();
    if (atomic && reviewed.blocked()) {
      return blocked(planned, "Nothing was changed, because part of the plan is blocked.");
    }
    if (atomic && reviewed.measuresAny()) {
      call.printReason(
          "\nNothing was changed, because only a run can tell whether all guests fit.");
      return leave(ExitCode.BLOCKED);
    }
    return null;
  }

  PlanDecision ask(PlanningResult planned) {
    return planned.reviewed().openConfirmations().isEmpty()
        ? askOnce(planned)
        : askEach(planned, isAtomic());
  }

  boolean asksPerson(PreparedPlan prepared) {
    boolean confirmed = call.parsed().has("--yes") || (!manner.asks && !prepared.editsManifests());
    return new Prompt(call).present()
        && !(confirmed && prepared.planned().reviewed().openConfirmations().isEmpty());
  }

  void planChanged() {
    call.printProgress(
        "\nThe cluster or a manifest was changed in the meantime, so the plan has changed.");
    manner.shows = true;
    someLeftOut = false;
    unanswered = null;
  }

  /** Says how to approve what a run without a terminal has left. */
  void printOpenQuestions(ApplyOutcome outcome) throws InterruptedException {
    if (unanswered != null) {
      unanswered.printHint(outcome);
    }
  }

  private boolean isReadByPerson() {
    return isAnsweredByPerson()
        && !manner.resumes
        && call.output().terminal()
        && !call.output().markdown()
        && !call.parsed().has("--commands");
  }

  private boolean isAtomic() {
    return request.atomic() || call.parsed().has("--atomic");
  }

  /**
   * For node maintenance, the remarks show where each guest will be moved, so they are printed as
   * regular output.
   */
  void remarks(PreparedPlan prepared) {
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

  PlanDecision leave(ExitCode exit) {
    left = exit;
    return new PlanDecision.Cancel();
  }

  /** Ends without a yes. If a person was asked, that is their no. */
  private PlanDecision decline(PlanningResult planned) {
    PlanDecision nothing = leave(ExitCode.UNCONFIRMED);
    return isAnsweredByPerson() ? PlanDecision.Cancel.declining(planned) : nothing;
  }

  private boolean isAnsweredByPerson() {
    return new Prompt(call).present() && manager.caller().actor() instanceof Actor.Human;
  }

  void printEmptyRun() {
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
    if (manner.keep == null || manner.keep.screen().kept().toWrite().isEmpty()) {
      next(planned);
    }
    left = PlanPrinter.left(planned);
    return new PlanDecision.Run();
  }

  void next(PlanningResult planned) {
    String next = PlanPrinter.next(planned);
    // A blocked command takes its edit back, so the manifest has nothing to correct.
    if (!next.isEmpty() && !(manner.speltOut && next.equals(PlanPrinter.CHANGE_MANIFEST))) {
      call.printProgress(next);
    }
  }

  /** None of the changes needs its own approval, so one question covers the whole plan. */
  private PlanDecision askOnce(PlanningResult planned) {
    var prompt = new Prompt(call).afterBriefPlan(brief);
    if (manner.offered && asTyped && !EditOffer.isAccepted(call)) {
      return decline(planned);
    }
    if (planned.answered() || !manner.asks || asTyped) {
      return new PlanDecision.Run();
    }
    if (prompt.present() && !call.parsed().has("--yes")) {
      prompt.showRootEffects(planned);
    }
    boolean asksRest = planned.reviewed().blocked() && prompt.present() && !skipsBlocked();
    boolean confirmed =
        asksRest
            ? prompt.yes(PlanPrinter.applyTheRest(planned))
            : PlanWeight.of(request, planned, manner.speltOut) == PlanWeight.SERIOUS
                ? prompt.confirmPlan(QUESTION)
                : (manner.keep == null || brief)
                    ? prompt.confirmBriefly(QUESTION)
                    : manner.keep.confirm(QUESTION);
    return confirmed ? new PlanDecision.Run() : decline(planned);
  }

  /** True if the plan won't run, because nobody can be asked. */
  private boolean lacksYes(PlanningResult planned) {
    return manner.asks
        && !planned.answered()
        && !planned.reviewed().runnable().isEmpty()
        && !call.parsed().has("--yes")
        && !new Prompt(call).present();
  }

  /** True if there is work, but none of it can run, so that only the plan tells why. */
  private static boolean isHeldUp(PlanningResult planned) {
    PlanReport report = planned.report();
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
  private PlanDecision askEach(PlanningResult planned, boolean atomic) {
    ReviewedPlan reviewed = planned.reviewed();
    Actor actor = manager.caller().actor();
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
      return decline(planned);
    }
    if (call.parsed().has("--yes")
        && request instanceof Request.Reconcile apply
        && !apply.guests().isEmpty()
        && reviewed.asksOnlyRefused()) {
      // Whoever names a guest takes back the refusal of its change.
      return new PlanDecision.Run(
          reviewed.openConfirmations().stream().map(Answer::now).toList(), new TreeSet<>());
    }
    Instant opens = planned.request().window().open() ? null : planned.request().window().opens();
    List<Answer> answers =
        request instanceof Request.Clean
            ? prompt.confirmDeletions(planned)
            : prompt.confirm(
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
    boolean some =
        !chosen.given().isEmpty() || (!reviewed.runnable().isEmpty() && !prompt.declined());
    String left = String.join(", ", declined) + (declined.size() == 1 ? " is" : " are");
    String held = HeldBack.by(chosen.leftOut(), planned);
    if (atomic || !some || !prompt.yes(left + " left alone" + held + ". Apply the rest?")) {
      call.printReason("Declined. Nothing was changed.");
      return decline(planned);
    }
    return HeldBack.withChangedQuestions(chosen, planned, call);
  }
}
