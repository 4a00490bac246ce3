package pivm.engine.kinds.guest.restore;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.access.AccessHolder;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.GuestAttachment;

/**
 * The sources for everything that ties a guest to its cluster, beyond its configuration.
 *
 * @param reader reads the attachments of an existing guest
 * @param unfinished an earlier attempt to replace the guest; null if there is none
 * @param owesStart true if a request has left the guest off, or was going to start it
 * @param rawLines reads the raw LXC lines of an existing guest, which inventories may lack
 * @param account the user or token that does the work; null if it is unknown
 * @param servers finds out which of the storages' servers are a running guest
 */
public record FormerTies(
    Function<ObservedGuest, GuestAttachment.Found> reader,
    @Nullable UnfinishedRestore unfinished,
    boolean owesStart,
    Function<ObservedGuest, List<String>> rawLines,
    @Nullable String account,
    BiFunction<ObservedGuest, Inventory, Set<String>> servers) {

  public static final FormerTies NONE =
      new FormerTies(
          _ -> GuestAttachment.Found.NONE, null, false, _ -> List.of(), null, (_, _) -> Set.of());

  /** Returns dependencies that also know the addresses which a guest's configuration lacks. */
  Dependencies dependencies(ObservedGuest guest, Inventory inventory) {
    var configured = Dependencies.of(inventory);
    return guest.running()
            && inventory.storages().values().stream()
                .anyMatch(one -> !configured.hostsOf(one).isEmpty())
        ? new Dependencies(inventory, Map.of(guest.vmid(), servers.apply(guest, inventory)))
        : configured;
  }

  /** True for an access rule of the account that does the work, or of that token's user. */
  boolean isOwn(GuestAttachment one) {
    return account != null
        && one.kind() == GuestAttachment.Kind.ACCESS_RULE
        && (one.id().equals(account) || one.id().equals(AccessHolder.account(account).user()));
  }

  /** Returns the pool that the guest is in, or was in before the earlier attempt. */
  @Nullable String pool(@Nullable ObservedGuest old) {
    String pool = old == null ? null : old.pool();
    return pool == null && unfinished != null ? unfinished.pool() : pool;
  }

  /** Returns a copy for a guest whose entry takes it out of HA. */
  FormerTies withoutHa() {
    String ha = GuestAttachment.Kind.HA_RESOURCE.step();
    return new FormerTies(
        reader.andThen(found ->
            new GuestAttachment.Found(
                found.all().stream().filter(one -> !one.kind().step().equals(ha)).toList(),
                found.unread())),
        unfinished,
        owesStart,
        rawLines,
        account,
        servers);
  }
}
