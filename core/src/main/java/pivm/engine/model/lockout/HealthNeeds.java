package pivm.engine.model.lockout;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.lockout.NeededConnection.Kind;
import pivm.engine.model.lockout.NeededConnection.Need;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.manifest.StartOrder;
import pivm.engine.model.reach.ClusterNetwork;
import pivm.engine.model.reach.Endpoint;
import pivm.engine.model.reach.Host;

/**
 * The connections to guests' health ports.
 *
 * @param checkers the machines that PIVM checks from
 * @param changed true for the hosts whose firewall or addresses change
 */
record HealthNeeds(ClusterNetwork network, List<Host> checkers, Predicate<Host> changed) {
  Stream<NeededConnection> all(DesiredState entries) {
    StartOrder order = StartOrder.of(entries);
    return entries.guests().stream().flatMap(entry -> of(entry, order));
  }

  private Stream<NeededConnection> of(DesiredGuest entry, StartOrder order) {
    Host server = network.host(Address.guest(entry.vmid()));
    GuestHealth health = entry.health();
    if (server == null || health == null) {
      return Stream.of();
    }
    String name = server.subject().name();
    return Stream.concat(
        checkers.stream()
            .flatMap(from ->
                between(
                    new Need(Kind.HEALTH_CHECK, "the health check of " + name),
                    from,
                    server,
                    health)),
        order.neededBy(entry.vmid()).stream()
            .flatMap(vmid -> Stream.ofNullable(network.host(Address.guest(vmid))))
            .flatMap(from -> between(new Need(Kind.GUEST, name), from, server, health)));
  }

  private Stream<NeededConnection> between(
      Need need, Host client, Host server, GuestHealth health) {
    if (!changed.test(client) && !changed.test(server)) {
      return Stream.of();
    }
    List<Endpoint> cards = Places.usual(server);
    List<Endpoint> near =
        cards.stream().filter(to -> client.endpoints().stream().anyMatch(to::isBeside)).toList();
    return (near.isEmpty() ? cards : near)
        .stream()
            .flatMap(to ->
                health.ports().stream()
                    .flatMap(port -> need.tcp(client.towards(to), to, port.toString())));
  }
}
