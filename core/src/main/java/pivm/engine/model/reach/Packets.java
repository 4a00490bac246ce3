package pivm.engine.model.reach;

import java.util.List;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.firewall.RuleService;

/**
 * The first packets of connections, as one of their ends sees them: every combination of a service,
 * a source port, an own address and a peer's address.
 */
public record Packets(NumberSet services, NumberSet sourcePorts, NumberSet own, NumberSet peers) {
  public static final Packets ALL =
      new Packets(NumberSet.ALL, NumberSet.ALL, NumberSet.ALL, NumberSet.ALL);

  static Packets of(String protocol, String ports, String sourcePorts) {
    var service = new RuleService(protocol, ports, sourcePorts);
    return new Packets(service.services(), service.sources(), NumberSet.ALL, service.family());
  }

  Packets withPeers(NumberSet only) {
    return new Packets(services, sourcePorts, own, peers.and(only));
  }

  Packets withServices(NumberSet others) {
    return new Packets(others, sourcePorts, own, peers);
  }

  Packets withOwn(NumberSet only) {
    return new Packets(services, sourcePorts, own.and(only), peers);
  }

  public boolean overlaps(Packets other) {
    return services.overlaps(other.services)
        && sourcePorts.overlaps(other.sourcePorts)
        && own.overlaps(other.own)
        && peers.overlaps(other.peers);
  }

  boolean covers(Packets other) {
    return services.covers(other.services)
        && sourcePorts.covers(other.sourcePorts)
        && own.covers(other.own)
        && peers.covers(other.peers);
  }

  /** Returns simpler packets that rules about the others treat in the same way. */
  Packets widened(List<Packets> others) {
    return new Packets(
        services,
        sourcePorts,
        own.widened(others.stream().map(Packets::own).toList()),
        peers.widened(others.stream().map(Packets::peers).toList()));
  }
}
