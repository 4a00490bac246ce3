package pivm.engine.run;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Verdict;
import pivm.proxmox.Proxmox;

/** Checks a step against the safety rails just before it is sent. Thread-safe. */
public interface StepGuard {

  /**
   * Checks a step against the current state of the cluster. Resources for an accepted step (such as
   * memory on a node) stay reserved until {@link #ended}.
   *
   * @param node the node on which the step will run
   * @param guest the guest's current state; null if it doesn't exist
   * @return verdicts; the step isn't sent if one of them is blocking
   */
  List<Verdict> check(Step step, String node, @Nullable ObservedGuest guest);

  /**
   * Returns a step's guest as the review saw it, if that is too recent to be worth reading again;
   * otherwise null.
   */
  default @Nullable ObservedGuest justReviewed(Step step) {
    return null;
  }

  /** Makes the {@link #check}, and says why the step must not be sent; null if it may. */
  default @Nullable String refusal(Step step, String node, @Nullable ObservedGuest guest) {
    return check(step, node, guest).stream()
        .filter(Verdict::isBlocked)
        .map(verdict -> verdict.rail().word() + ": " + verdict.message())
        .findFirst()
        .orElse(null);
  }

  /** Returns the connection for a step's writes below {@code /access}; null if it may send none. */
  default @Nullable Proxmox accessSender(Step step) {
    return null;
  }

  /** Returns root's connection for a step that needs it; null for all others. */
  default @Nullable Proxmox rootSender(Step step) {
    return null;
  }

  /**
   * Compares the result of a successful step with what was predicted for it.
   *
   * @param remarks is told what couldn't be compared
   * @return the difference; null if none was found
   */
  default @Nullable String verify(Step step, Consumer<String> remarks) {
    return null;
  }

  /** Releases the resources of an accepted step. */
  void ended(Step step, boolean done);

  /**
   * Returns a guard that accepts every step. It is meant for runs whose plan was reviewed a moment
   * ago and has no further steps.
   */
  static StepGuard admitting() {
    return new StepGuard() {
      @Override
      public List<Verdict> check(Step step, String node, @Nullable ObservedGuest guest) {
        return List.of();
      }

      @Override
      public void ended(Step step, boolean done) {}
    };
  }
}
