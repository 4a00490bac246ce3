package pivm.engine.plan.result;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.plan.ClusterSession;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Hold;

/**
 * Guests that a person has changed so that they no longer match git. The agent leaves them alone
 * until the change is merged.
 *
 * @param entries empty if none of the guests is declared
 * @param done {@code shut down}, {@code moved to pve-2}
 */
public record HeldUntilMerged(List<DesiredGuest> entries, String done) {

  /** Puts the given guests on hold if they are declared. */
  public static HeldUntilMerged hold(
      ClusterSession manager, Actor by, Hold.Cause cause, String done, SortedSet<Integer> guests) {
    // An empty selection would mean all guests.
    List<DesiredGuest> entries =
        guests.isEmpty() ? List.of() : manager.declared().guests().only(guests).guests();
    Instant now = manager.context().time().now();
    Map<Integer, Hold> known = entries.isEmpty() ? Map.of() : manager.books().holds();
    List<Hold> holds = new ArrayList<>();
    for (DesiredGuest entry : entries) {
      // Keep the hold for an earlier, unmerged change, so that merging this change doesn't revert
      // the earlier one.
      Hold before = known.get(entry.vmid());
      boolean holdsMore =
          before != null
              && before.outlastsActions()
              && before.until() == null
              && before.isActive(entry, now);
      if (!holdsMore) {
        holds.add(
            new Hold(entry.vmid(), now, cause, done + " by " + by.label(), Hold.entry(entry)));
      }
    }
    manager.books().hold(holds);
    return new HeldUntilMerged(entries, done);
  }

  /** {@code lxc 100 web-1, vm 101 db-1}. */
  public String subjects() {
    return String.join(", ", entries.stream().map(DesiredGuest::subject).toList());
  }

  /** The title of the proposal. */
  public String title() {
    return subjects() + " " + done;
  }
}
