package pivm.engine.model.reach;

import java.util.List;
import pivm.engine.model.firewall.Addresses;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;

/**
 * Connections that open or close together.
 *
 * @param reasons the rules that decide afterwards, or the addresses that have changed
 */
public record ConnectionChange(
    Kind kind, End from, End to, NumberSet services, List<String> reasons) {
  /**
   * @param certain false if it depends on something unknown, such as an address from DHCP
   * @param v6 true if it only holds for IPv6
   * @param onlyV4 true if what closes stays open over IPv6
   */
  public record Kind(
      boolean opens, boolean certain, boolean v6, boolean onlyV4, SourcePorts ports) {
    /** Returns the words that follow the services; empty if all their connections change. */
    public String limit() {
      return (v6 ? " over IPv6" : onlyV4 ? " over IPv4, but not over IPv6" : "")
          + (ports == SourcePorts.CHOSEN ? " for certain source ports" : "");
    }
  }

  /**
   * The senders or receivers.
   *
   * @param card the card or interface; empty for all that the hosts have
   * @param outside addresses outside the cluster
   */
  public record End(List<Subject> hosts, String card, NumberSet outside) {
    public boolean hasInternet() {
      return Addresses.isInternet(outside);
    }

    public List<Integer> vmids() {
      return hosts.stream()
          .map(Subject::address)
          .filter(Address::isGuest)
          .map(Address::vmid)
          .toList();
    }

    public List<String> nodes() {
      return hosts.stream().filter(one -> !one.address().isGuest()).map(Subject::name).toList();
    }
  }
}
