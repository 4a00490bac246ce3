package pivm.engine.kinds.network;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.Proxmox;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.json.Json;

/**
 * A node's network configuration in Proxmox. If {@link #pending} is set, this record holds the
 * pending interfaces rather than the active ones, because Proxmox's API never returns both.
 *
 * @param interfaces the interfaces, by name
 * @param listed the interfaces as returned by Proxmox
 * @param pending Proxmox's diff of the pending changes; null if nothing is pending
 */
public record NodeNetwork(
    SortedMap<String, NetworkInterface> interfaces, Json listed, @Nullable String pending) {
  public NodeNetwork {
    interfaces = Collections.unmodifiableSortedMap(new TreeMap<>(interfaces));
  }

  /** Parses the response to {@code GET /nodes/N/network}. */
  public static NodeNetwork of(Proxmox.Response response) {
    return of(response.data(), response.whole().text("changes"));
  }

  /**
   * Parses a list of interfaces.
   *
   * @param pending the diff of pending changes; null if nothing is pending
   */
  public static NodeNetwork of(Json listed, @Nullable String pending) {
    return new NodeNetwork(interfaces(listed), listed, pending);
  }

  /** The IP addresses of all interfaces. */
  public List<String> addresses() {
    return interfaces.values().stream()
        .flatMap(
            one -> Stream.of("cidr", "cidr6").flatMap(key -> Stream.ofNullable(one.subnet(key))))
        .map(Subnet::address)
        .toList();
  }

  /** A hash of the interfaces' configuration. */
  public String fingerprint() {
    var text = new StringBuilder();
    interfaces.forEach((name, one) ->
        text.append(
            name + " " + one.type() + one.settings() + one.method() + one.method6() + "\n"));
    return PendingDiff.fingerprint(text.toString());
  }

  /**
   * True if both configurations are equal as far as the API shows. Changes that Proxmox makes when
   * it rewrites the file are ignored.
   */
  public boolean sameAs(SortedMap<String, NetworkInterface> others) {
    return settings(InterfacesRewrite.of(interfaces))
        .equals(settings(InterfacesRewrite.of(others)));
  }

  private static Map<String, SortedMap<String, String>> settings(
      SortedMap<String, NetworkInterface> all) {
    Map<String, SortedMap<String, String>> settings = new TreeMap<>();
    all.forEach((name, one) -> settings.put(name, one.settings()));
    return settings;
  }

  static SortedMap<String, NetworkInterface> interfaces(Json list) {
    var interfaces = new TreeMap<String, NetworkInterface>();
    for (Json.Obj entry : list.objects()) {
      NetworkInterface one = NetworkInterface.of(entry);
      interfaces.put(one.name(), one);
    }
    return interfaces;
  }

  /**
   * Returns the name under which an interface is configured, given either that name or one of its
   * alternative kernel names.
   */
  public String resolve(String name) {
    if (interfaces.containsKey(name)) {
      return name;
    }
    for (NetworkInterface one : interfaces.values()) {
      if (one.altnames().contains(name)) {
        return one.name();
      }
    }
    return name;
  }
}
