package pivm.engine.model.lockout;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.lockout.NeededConnection.Need;
import pivm.engine.model.reach.Bounds;
import pivm.engine.model.reach.ClusterNetwork;
import pivm.engine.model.reach.Endpoint;
import pivm.engine.model.reach.Host;
import pivm.engine.model.reach.Match;
import pivm.engine.model.reach.PacketSet;
import pivm.engine.model.reach.Packets;
import pivm.engine.model.reach.Reach;
import pivm.engine.model.reach.Trace;

/** Finds the needed connections that a change closes, or may close. Not thread-safe. */
public final class LostConnections {
  private final ClusterNetwork before;
  private final ClusterNetwork after;
  private final Map<Address, Boolean> changed = new HashMap<>();

  /**
   * @param connection with the addresses that its ends have afterwards
   * @param certain false if it may still pass
   */
  public record Loss(NeededConnection connection, boolean certain) {}

  public LostConnections(ClusterNetwork before, ClusterNetwork after) {
    this.before = before;
    this.after = after;
  }

  /** Leaves out what is closed already, and what only an unread firewall could close. */
  public Map<Need, List<Loss>> of(ConnectionUses uses) {
    var places = new Places(before, uses);
    var managers = new ManagerNeeds(places);
    var health = new HealthNeeds(before, managers.checkers(), host -> changes(host.subject()));
    return Stream.of(
            managers.all(),
            new NodeNeeds(places).all(after.inventory()),
            Stream.ofNullable(uses.entries()).flatMap(health::all))
        .flatMap(some -> some)
        .filter(one -> changes(one.from().host()) || changes(one.to().host()))
        .flatMap(one -> Stream.ofNullable(loss(one)))
        .collect(
            Collectors.groupingBy(
                one -> one.connection().need(), LinkedHashMap::new, Collectors.toList()));
  }

  private boolean changes(Subject subject) {
    return changed.computeIfAbsent(
        subject.address(),
        address -> {
          Host host = before.host(address);
          return host != null
              && (!host.equals(after.host(address))
                  || !before.translatesAs(after, host)
                  || host.endpoints().stream()
                      .anyMatch(one ->
                          Stream.of(true, false)
                              .anyMatch(inbound ->
                                  !before
                                      .chains(one, inbound)
                                      .equals(after.chains(one, inbound)))));
        });
  }

  private @Nullable Loss loss(NeededConnection old) {
    Endpoint from = afterwards(old.from());
    Endpoint to = afterwards(old.to());
    if (from == null || to == null) {
      return null;
    }
    var next = new NeededConnection(old.need(), from, to, old.protocol(), old.ports());
    Trace will = next.trace(after);
    if (will.reach() == Reach.OPEN || old.trace(before).reach() == Reach.CLOSED) {
      return null;
    }
    if (will.reach() == Reach.CLOSED) {
      return new Loss(next, true);
    }
    boolean known =
        from.address() != null
            && to.address() != null
            && Stream.of(will.leaving(), will.entering())
                .flatMap(side -> side.deciding().stream())
                .allMatch(Match::certain);
    return narrows(old, next, true) || narrows(old, next, false) ? new Loss(next, known) : null;
  }

  /** An answer that is unknown before and after only counts if it can have become worse. */
  private boolean narrows(NeededConnection old, NeededConnection next, boolean inbound) {
    Trace.Side was = side(old.trace(before), inbound);
    Trace.Side will = side(next.trace(after), inbound);
    if (will.reach() == Reach.OPEN
        || after.state().unread().containsKey(MissingRules.owner(will.endpoint()))) {
      return false;
    }
    if (was.reach() == Reach.OPEN
        || !Objects.equals(old.end(!inbound).address(), next.end(!inbound).address())) {
      return true;
    }
    Packets now = old.packets(before, inbound);
    Packets then = next.packets(after, inbound);
    Bounds<PacketSet> earlier = before.accepted(was.endpoint(), inbound);
    Bounds<PacketSet> later = after.accepted(will.endpoint(), inbound);
    PacketSet asked =
        PacketSet.of(
            new Packets(
                then.services(), then.sourcePorts(), then.own(), then.peers().and(now.peers())));
    return !asked.and(earlier.certain()).minus(later.certain()).isEmpty()
        || !asked.and(earlier.possible()).minus(later.possible()).isEmpty()
        || !doubtful(will, true).containsAll(doubtful(was, true))
        || !doubtful(was, false).containsAll(doubtful(will, false))
        || (!Objects.equals(was.endpoint().address(), will.endpoint().address())
            && !was.reasons().equals(will.reasons()));
  }

  private static Trace.Side side(Trace trace, boolean inbound) {
    return inbound ? trace.entering() : trace.leaving();
  }

  private static List<FirewallRule> doubtful(Trace.Side side, boolean accepting) {
    return side.deciding().stream()
        .filter(one -> !one.certain() && one.accepts() == accepting)
        .flatMap(one -> Stream.ofNullable(one.rule()))
        .map(rule -> rule.withComment("").with(FirewallRule.Field.LOG, ""))
        .toList();
  }

  /** Follows an address to another card, or a card to another address; null if both are gone. */
  private @Nullable Endpoint afterwards(Endpoint old) {
    Host was = before.host(old.host().address());
    Host will = after.host(old.host().address());
    if (was == null || will == null) {
      return old.isOutside() ? old : null;
    }
    NumberSet address = old.address();
    Endpoint same = address == null ? null : Places.within(will, address);
    Endpoint card =
        will.endpoints().stream()
            .filter(one -> one.card().equals(old.card()) && one.v6() == old.v6())
            .findFirst()
            .orElse(null);
    if (same != null || card == null) {
      return same != null ? same : was.equals(will) ? old : null;
    }
    boolean learned = address != null && Places.within(was, address) == null;
    return address != null && learned && (card.address() == null || card.vmid() == 0)
        ? card.at(address)
        : card;
  }
}
