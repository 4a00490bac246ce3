package pivm.engine.model.reach;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.NetworkCard;

/**
 * An address of a guest or node, or some addresses outside the cluster.
 *
 * @param host the guest or node; it has no address if it is outside
 * @param node where the host runs
 * @param card {@code net0}, or a node's interface; empty if it is unknown
 * @param address null if it is unknown, as with DHCP
 * @param subnet the addresses that it reaches without a router; empty if they are unknown
 * @param gateway true if the default route uses the card
 * @param settings null unless it is a guest whose configuration is known
 */
public record Endpoint(
    Subject host,
    String node,
    String card,
    boolean v6,
    @Nullable NumberSet address,
    NumberSet subnet,
    boolean gateway,
    @Nullable NetworkCard settings) {
  /**
   * @param addresses all of one family
   */
  public static Endpoint outside(String name, NumberSet addresses) {
    return new Endpoint(
        Subject.plain(name),
        "",
        "",
        addresses.overlaps(Addresses.V6),
        addresses,
        NumberSet.NONE,
        true,
        null);
  }

  public boolean isOutside() {
    return node.isEmpty();
  }

  /** Returns 0 unless it belongs to a guest. */
  public int vmid() {
    return host.address().vmid();
  }

  /** Returns a copy with an address that the caller knows better. */
  public Endpoint at(NumberSet other) {
    return new Endpoint(
        host, node, card, other.overlaps(Addresses.V6), other, subnet, gateway, settings);
  }

  /** Returns the same address without a firewall of its own. */
  Endpoint unfiltered() {
    return new Endpoint(host, "", card, v6, address, subnet, gateway, settings);
  }

  /** Returns the bridge and VLAN; empty if they are unknown. */
  String segment() {
    return settings != null ? Objects.toString(settings.segment(), "") : card;
  }

  /** True if it reaches another endpoint without a router. */
  public boolean isBeside(Endpoint other) {
    return (!subnet.isEmpty() && other.address != null)
        ? subnet.covers(other.address)
        : !segment().isEmpty() && segment().equals(other.segment());
  }
}
