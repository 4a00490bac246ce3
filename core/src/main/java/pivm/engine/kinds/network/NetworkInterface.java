package pivm.engine.kinds.network;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.json.Json;

/**
 * The current or planned configuration of a node's network interface.
 *
 * @param type the type as reported by Proxmox: {@code bridge}, {@code bond}, {@code eth}, {@code
 *     vlan}, {@code OVSBridge} and others
 * @param settings normalized values by their API names; default values are omitted
 * @param method IPv4 addressing: {@code static}, {@code manual}, {@code dhcp}
 * @param method6 IPv6 addressing, which can also be {@code auto}
 * @param exists true if the interface is an existing network card, configured or not
 * @param options6 IPv6 lines that the API has no setting for
 * @param altnames alternative names in the kernel
 */
public record NetworkInterface(
    String name,
    String type,
    SortedMap<String, String> settings,
    String method,
    String method6,
    boolean exists,
    List<String> options6,
    List<String> altnames) {
  private static final Pattern NUMBERED_VLAN = Pattern.compile("(\\S+)\\.(\\d+)");

  public NetworkInterface {
    settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
    options6 = List.copyOf(options6);
    altnames = List.copyOf(altnames);
  }

  /** Parses an entry of {@code GET /nodes/N/network}. */
  static NetworkInterface of(Json.Obj entry) {
    var settings = new TreeMap<String, String>();
    for (String key : NetworkKeys.ALL) {
      String text = entry.text(key);
      String value = text == null ? null : NetworkKeys.normal(key, text);
      if (value != null) {
        settings.put(key, value);
      }
    }
    return new NetworkInterface(
            entry.text("iface", ""),
            entry.text("type", "unknown"),
            settings,
            entry.text("method", "manual"),
            entry.text("method6", "manual"),
            entry.flag("exists"),
            texts(entry, "options6"),
            texts(entry, "altnames"))
        .normalized();
  }

  private static List<String> texts(Json.Obj entry, String name) {
    return entry.list(name).stream().map(Json::asText).filter(Objects::nonNull).toList();
  }

  /** Creates an interface that doesn't exist yet. */
  static NetworkInterface create(String name, String type) {
    return new NetworkInterface(
        name, type, new TreeMap<>(), "manual", "manual", false, List.of(), List.of());
  }

  /** Returns a copy with changed settings in normalized form; null removes a setting. */
  NetworkInterface with(SortedMap<String, ? extends @Nullable String> changes) {
    var all = new TreeMap<>(settings);
    changes.forEach((key, value) -> {
      String normal = value == null ? null : NetworkKeys.normal(key, value);
      if (normal == null) {
        all.remove(key);
      } else {
        all.put(key, normal);
      }
    });
    return withSettings(all).normalized();
  }

  private NetworkInterface withSettings(SortedMap<String, String> all) {
    return new NetworkInterface(
        name,
        type,
        all,
        all.containsKey("cidr") ? "static" : method.equals("static") ? "manual" : method,
        all.containsKey("cidr6") ? "static" : method6.equals("static") ? "manual" : method6,
        exists,
        options6,
        altnames);
  }

  /**
   * Drops the list of allowed VLANs if it has no effect. This is the case if the bridge is not
   * VLAN-aware, or if the list allows all VLANs, which is the default.
   */
  private NetworkInterface normalized() {
    boolean aware = settings.containsKey("bridge_vlan_aware");
    String vids = settings.get("bridge_vids");
    if (vids == null || (aware && !vids.equals(NetworkKeys.EVERY_VLAN))) {
      return this;
    }
    var less = new TreeMap<>(settings);
    less.remove("bridge_vids");
    return withSettings(less);
  }

  public @Nullable String setting(String key) {
    return settings.get(key);
  }

  @Nullable Subnet subnet(String key) {
    String text = settings.get(key);
    return text == null ? null : Subnet.parse(text);
  }

  /** True if the interface has this address. */
  boolean has(String address) {
    Subnet four = subnet("cidr");
    Subnet six = subnet("cidr6");
    return (four != null && four.address().equals(address))
        || (six != null && six.address().equals(address));
  }

  /** The ports of a bridge, or the cards of a bond. */
  public List<String> members() {
    List<String> all = new ArrayList<>();
    for (String key : List.of("bridge_ports", "ovs_ports", "slaves", "ovs_bonds")) {
      all.addAll(NetworkKeys.names(settings.get(key)));
    }
    return all;
  }

  /** The parent device of a VLAN; null for other interface types. */
  @Nullable String rawDevice() {
    if (!type.equals("vlan")) {
      return null;
    }
    Matcher numbered = NUMBERED_VLAN.matcher(name);
    return numbered.matches() ? numbered.group(1) : settings.get("vlan-raw-device");
  }

  boolean isBridge() {
    return type.equals("bridge") || type.equals("OVSBridge");
  }

  boolean startsAtBoot() {
    return settings.containsKey("autostart");
  }

  @Nullable Integer mtu() {
    String text = settings.get("mtu");
    return text == null || !text.matches("\\d{1,6}") ? null : (Integer) Integer.parseInt(text);
  }
}
