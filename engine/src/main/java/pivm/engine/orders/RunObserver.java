package pivm.engine.orders;

import java.util.function.Consumer;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.progress.RunEvent;

/** Connects the run of a plan to the program that started it, which can follow and stop the run. */
public record RunObserver(
    StopSignal stop, Consumer<RunEvent> events, Consumer<PreparedPlan> plans) {
  public RunObserver(StopSignal stop, Consumer<RunEvent> events) {
    this(stop, events, _ -> {});
  }

  public RunObserver(StopSignal stop) {
    this(stop, _ -> {});
  }

  public static RunObserver none() {
    return new RunObserver(new StopSignal());
  }
}
