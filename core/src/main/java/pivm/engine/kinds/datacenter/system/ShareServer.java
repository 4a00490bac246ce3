package pivm.engine.kinds.datacenter.system;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.outage.StartNeeds;

/** The server of a node's mount. */
public record ShareServer(String host, int port) {
  private static final Pattern SHARE = Pattern.compile("(//)?\\[?([^/]+?)]?:?/.*");

  /** Returns null unless the fields have a share. */
  public static @Nullable ShareServer of(Map<String, String> fields) {
    Matcher share = SHARE.matcher(fields.getOrDefault(NodeMounts.SHARE, ""));
    return share.matches()
        ? new ShareServer(share.group(2), share.group(1) == null ? 2049 : 445)
        : null;
  }

  public Address address() {
    return Address.of(Address.SERVERS, Dependencies.shortHost(host));
  }

  /**
   * Returns this server's entry if its guest is still to be created, and may wait for the node's
   * system. That changes as a whole, so the mount can't wait for the guest in turn.
   */
  @Nullable DesiredGuest awaitingSystem(
      Stream<DesiredGuest> entries, String node, Inventory inventory) {
    return entries
        .filter(one -> inventory.guest(one.vmid()) == null)
        .filter(one -> one.power() == DesiredGuest.Power.RUNNING)
        .filter(one -> one.node() == null || node.equals(one.node()))
        .filter(one ->
            Dependencies.namesOf(one.asSubject().name(), Setting.values(one.settings()))
                .anyMatch(address().id()::equals))
        .filter(one ->
            StartNeeds.of(one.type(), Setting.values(one.settings())).items().stream()
                .anyMatch(item -> item.isPath() || item.key().startsWith("hostpci")))
        .findFirst()
        .orElse(null);
  }
}
