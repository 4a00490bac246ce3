package pivm.engine.orders.records;

import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.Instruction;
import pivm.engine.plan.books.ClusterBooks;
import pivm.engine.rails.Actor;

/**
 * Ends guests' holds, which only a person can do. The front end checks its user's permissions.
 *
 * @param vmids null for all
 */
public record ReleaseGuests(@Nullable Set<Integer> vmids)
    implements Instruction.Brief<ClusterBooks.Release> {
  @Override
  public ClusterBooks.Release carryOut(ClusterManager manager) {
    if (!(manager.caller().actor() instanceof Actor.Human)) {
      throw new PivmException(
          ExitCode.NOT_PERMITTED, "Only a person can release a guest from its hold.");
    }
    ClusterBooks books = manager.books();
    ClusterBooks.Release release =
        books.releaseIf(one -> vmids == null || vmids.contains(one.vmid()));
    books.explain(release.reach(), "the release");
    return release;
  }
}
