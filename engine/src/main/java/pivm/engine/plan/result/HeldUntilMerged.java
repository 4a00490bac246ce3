package pivm.engine.plan.result;

import java.util.List;
import pivm.engine.model.manifest.DesiredGuest;

/**
 * Guests that a person has changed so that they no longer match git. The agent leaves them alone
 * until the change is merged.
 *
 * @param entries empty if none of the guests is declared
 * @param done {@code shut down}, {@code moved to pve-2}
 */
public record HeldUntilMerged(List<DesiredGuest> entries, String done) {

  /** {@code lxc 100 web-1, vm 101 db-1}. */
  public String subjects() {
    return String.join(", ", entries.stream().map(DesiredGuest::subject).toList());
  }

  /** The title of the proposal. */
  public String title() {
    return subjects() + " " + done;
  }
}
