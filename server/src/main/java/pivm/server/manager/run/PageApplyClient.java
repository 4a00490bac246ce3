package pivm.server.manager.run;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.function.Supplier;
import pivm.engine.connect.OwnLogin;
import pivm.engine.orders.apply.ApplyClient;
import pivm.engine.orders.apply.LoginNeed;
import pivm.engine.orders.apply.PlanDecision;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.rails.Answer;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.progress.RunEvent;
import pivm.server.manager.plan.PlanSelection;

/**
 * Applies the changes that a user has selected on the web page.
 *
 * @param against called when the run starts; returns the reason why the user is no longer permitted
 *     to apply the selection, or empty if they still are
 * @param cancelled ends the wait for the turn
 * @param turn called when the run has its turn
 */
record PageApplyClient(
    PlanSelection choice,
    RunTracker tracker,
    Function<PlanningResult, String> against,
    StopSignal cancelled,
    Runnable turn,
    Supplier<OwnLogin> session)
    implements ApplyClient {

  @Override
  public OwnLogin login(LoginNeed need) {
    return session.get();
  }

  /** The user only approved what was shown. */
  @Override
  public PlanDecision decide(PreparedPlan prepared) {
    PlanningResult planned = prepared.planned();

    if (!choice.fits(planned)) {
      return refused("The plan for your selection changed before the run could start.");
    }
    SortedSet<String> leftOut = choice.leftOut(planned);
    PlanningResult chosen = planned.without(leftOut);
    List<Answer> given = choice.given(chosen);
    PlanningResult answered = chosen.answering(given);
    if (!answered.reviewed().openConfirmations().isEmpty()) {
      return refused("The plan would now destroy more data than you approved.");
    }
    String reason = against.apply(answered);
    List<Answer> answers = new ArrayList<>(given);
    answers.addAll(choice.forWindow(planned));

    return reason.isEmpty() ? new PlanDecision.Run(answers, leftOut) : refused(reason);
  }

  private PlanDecision refused(String why) {
    tracker.refused(why + " Nothing was done.");
    return new PlanDecision.Cancel();
  }

  @Override
  public void hasTurn() {
    turn.run();
  }

  @Override
  public void begins(PreparedPlan answered) {
    tracker.announce(answered.planned());
  }

  @Override
  public ProgressListener follow(StopSignal stop) {
    cancelled.forwardTo(stop);
    return new ProgressListener(
        event -> {
          // A run that only waits for its turn isn't the one that the page's button stops.
          if (!(event instanceof RunEvent.Waiting) || !tracker.isBusy()) {
            tracker.follows(stop);
          }
          tracker.on(event);
        },
        () -> {});
  }
}
