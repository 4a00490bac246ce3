package pivm.engine.orders.apply;

import java.util.List;
import java.util.SortedSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.OwnLogin;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.rails.Actor;
import pivm.engine.run.RunResumer;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.workers.command.CommandClient;

/**
 * The client on whose behalf a plan is applied. It shows the plan, asks the user for approval and
 * follows the run.
 */
public interface ApplyClient {

  /** Reports the results of steps that an earlier run had left in progress. */
  default void settled(List<RunResumer.Report> reports) {}

  /** Shows a plan, and asks its questions if a person is present. */
  PlanDecision decide(PreparedPlan prepared) throws InterruptedException;

  /**
   * True if {@link #decide} may wait for a person. Other runs go ahead in the meantime. If one of
   * them changes the plan, {@link #planChanged} and {@link #decide} are called again.
   */
  default boolean asksPerson(PreparedPlan prepared) {
    return false;
  }

  /**
   * Returns the login of the person who has just decided on changes to access; null if there is
   * none.
   */
  default @Nullable OwnLogin login(LoginNeed need) {
    return need.connected();
  }

  /** True if the approver has logged in already. That login then sends all changes to access. */
  default boolean isLoggedIn() {
    return false;
  }

  /** True if nobody reads the plan, although the run is in a person's name, as in a cron job. */
  default boolean isScript() {
    return false;
  }

  /** Shows a plan that an assistant may not apply; the reason follows as an error. */
  default void refused(PreparedPlan prepared) {}

  /** Reports that another run has changed the plan since it was decided on. */
  default void planChanged() {}

  /** False to give up if another run is in progress, instead of waiting for it. */
  default boolean waits() {
    return true;
  }

  /**
   * Called when the run has its turn, before anything is used up or recorded. The client can still
   * end it by throwing an exception.
   */
  default void hasTurn() throws InterruptedException {}

  /** Called with the approved plan right before it is run. */
  default void begins(PreparedPlan approved) {}

  /**
   * Starts following the progress of a run.
   *
   * @param stop stops the run
   */
  ProgressListener follow(StopSignal stop);

  /** Follows the progress of a run until it is closed. */
  record ProgressListener(Consumer<RunEvent> events, Runnable closing) implements AutoCloseable {
    public void on(RunEvent event) {
      events.accept(event);
    }

    @Override
    public void close() {
      closing.run();
    }
  }

  /** Returns what gets the results of commands in guests; null if nobody waits for them. */
  default @Nullable CommandClient commands() {
    return null;
  }

  /** Returns the person who has approved a stored plan; null if there is none. */
  default Actor.@Nullable Human approver() {
    return null;
  }

  /** Names the guests of a run that ran before, and that it or an earlier run has left off. */
  default void leftOff(SortedSet<Integer> vmids, RunResult run) {}
}
