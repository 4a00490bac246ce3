package pivm.engine.orders;

import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.OwnLogin;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.orders.apply.ApplyClient;
import pivm.engine.orders.apply.LoginNeed;
import pivm.engine.orders.apply.PlanDecision;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.plan.stored.PlanEffect;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.review.ReviewedPlan;
import pivm.engine.report.PrintableText;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.progress.RunEvent;

/** Restricts a run to what its order was checked for, and records how far the run gets. */
final class WatchedRun implements ApplyClient {

  private final RunObserver observer;
  private @Nullable OrderDraft checked;
  private @Nullable OwnLogin login;
  private Actor.@Nullable Human person;
  private volatile String waitsFor = "";
  private final Set<String> inProgress = ConcurrentHashMap.newKeySet();
  private volatile String run = "";
  private final AtomicInteger done = new AtomicInteger();

  private volatile int total;
  private volatile boolean touched;
  private volatile String left = "";

  WatchedRun(RunObserver observer) {
    this.observer = observer;
  }

  /**
   * @param approver null if the approver isn't present
   */
  void restrictTo(OrderDraft draft, PlanRecord plan, @Nullable OwnLogin approver) {
    person = plan.approved() ? new Actor.Human(plan.approver()) : null;
    checked = draft;
    login = approver;
  }

  @Override
  public @Nullable OwnLogin login(LoginNeed need) {
    return login;
  }

  @Override
  public Actor.@Nullable Human approver() {
    return person;
  }

  PlanRuns.Status status() {
    return new PlanRuns.Status(done.get(), total, waitsFor);
  }

  /** Returns true if something was done, or may have been done because a response was lost. */
  boolean touched() {
    return touched || !inProgress.isEmpty();
  }

  /** Returns the name of the run in the history; empty if it hasn't started. */
  String run() {
    return run;
  }

  /** Returns the reason why the run didn't start; empty if it did start. */
  String left() {
    return left;
  }

  @Override
  public PlanDecision decide(PreparedPlan prepared) {
    ReviewedPlan reviewed = prepared.planned().reviewed();

    total = reviewed.runnable().size();
    boolean nothing = reviewed.stopped() || reviewed.runnable().isEmpty();
    OrderDraft draft = Objects.requireNonNull(checked);
    if (!PlanEffect.of(prepared, draft.depth()).beyond(draft.effect()).isEmpty()) {
      left = "The plan has changed: plan again.";
    } else if (!draft.adapts() && !reviewed.openConfirmations().isEmpty()) {
      left = "The plan would now destroy more than was approved.";

    } else if (nothing && !prepared.planned().plan().steps().isEmpty()) {
      left =
          "The whole plan is blocked now"
              + reviewed.verdicts().stream()
                  .filter(one -> one.isBlocked() || one.result() == Verdict.Result.CONFIRM)
                  .findFirst()
                  .map(one -> ": " + PrintableText.line(one.message()))
                  .orElse("")
              + ".";
    }
    return left.isEmpty() ? new PlanDecision.Run() : new PlanDecision.Cancel();
  }

  @Override
  public void begins(PreparedPlan approved) {
    observer.plans().accept(approved);
  }

  @Override
  public ProgressListener follow(StopSignal stop) {
    observer.stop().forwardTo(stop);

    return new ProgressListener(
        event -> {
          waitsFor = event instanceof RunEvent.Waiting wait && run.isEmpty() ? wait.reason() : "";
          if (event instanceof RunEvent.RunStarted start) {
            run = start.run();
          } else if (event instanceof RunEvent.StepStarted step) {
            inProgress.add(step.step());

          } else if (event instanceof RunEvent.StepEnded end) {
            touched |= end.result().done() || end.result().status() == StepStatus.UNSETTLED;
            inProgress.remove(end.result().step());
            if (end.result().done()) {
              done.incrementAndGet();
            }
          }
          observer.events().accept(event);
        },
        () -> waitsFor = "");
  }

  @Override
  public boolean isLoggedIn() {
    return login != null;
  }
}
