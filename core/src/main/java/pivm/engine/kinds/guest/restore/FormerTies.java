package pivm.engine.kinds.guest.restore;

import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.GuestAttachment;

/**
 * The sources for everything that ties a guest to its cluster, beyond its configuration.
 *
 * @param reader reads the attachments of an existing guest
 * @param unfinished an earlier attempt to replace the guest; null if there is none
 * @param rawLines reads the raw LXC lines of an existing guest, which inventories may lack
 */
public record FormerTies(
    Function<ObservedGuest, GuestAttachment.Found> reader,
    @Nullable UnfinishedRestore unfinished,
    Function<ObservedGuest, List<String>> rawLines) {

  public static final FormerTies NONE =
      new FormerTies(_ -> GuestAttachment.Found.NONE, null, _ -> List.of());

  /** Returns the pool that the guest is in, or was in before the earlier attempt. */
  @Nullable String pool(@Nullable ObservedGuest old) {
    String pool = old == null ? null : old.pool();
    return pool == null && unfinished != null ? unfinished.pool() : pool;
  }
}
