package pivm.engine.kinds.network;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.ApiCall;

/**
 * Finds an order of API calls that Proxmox accepts. Proxmox validates the whole configuration after
 * each call: a card must be removed from one bridge before it is added to another, a VLAN needs its
 * parent device, and there can never be two default gateways, not even temporarily.
 */
final class StagingOrder {
  private final String path;
  private final SortedMap<String, NetworkInterface> target;
  private final SortedMap<String, NetworkInterface> now;
  private final List<ApiCall> calls = new ArrayList<>();

  private StagingOrder(
      String node,
      SortedMap<String, NetworkInterface> current,
      SortedMap<String, NetworkInterface> target) {
    this.path = "/nodes/" + node + "/network";
    this.target = target;
    this.now = new TreeMap<>(current);
  }

  /**
   * Returns the calls that write the target configuration as pending changes; null if no valid
   * order exists.
   */
  static @Nullable List<ApiCall> calls(
      String node,
      SortedMap<String, NetworkInterface> current,
      SortedMap<String, NetworkInterface> target) {
    return new StagingOrder(node, current, target).find();
  }

  private @Nullable List<ApiCall> find() {
    var names = new TreeSet<>(now.keySet());
    names.addAll(target.keySet());
    var open = new ArrayList<String>();
    for (String name : names) {
      if (!Objects.equals(settings(now.get(name)), settings(target.get(name)))) {
        open.add(name);
      }
    }
    while (!open.isEmpty()) {
      if (!finish(open) && !release(open)) {
        return null;
      }
    }
    return List.copyOf(calls);
  }

  private static @Nullable Map<String, String> settings(@Nullable NetworkInterface one) {
    return one == null ? null : one.settings();
  }

  /**
   * Writes all interfaces that can get their final configuration now; returns false if no interface
   * could be written.
   */
  private boolean finish(List<String> open) {
    boolean any = false;
    for (Iterator<String> names = open.iterator(); names.hasNext(); ) {
      String name = names.next();
      if (change(name, target.get(name))) {
        names.remove();
        any = true;
      }
    }
    return any;
  }

  /**
   * Removes the settings of one interface that prevent other interfaces from being written; returns
   * false if there is nothing left to remove.
   */
  private boolean release(List<String> open) {
    for (String name : open) {
      NetworkInterface here = now.get(name);
      if (here != null) {
        NetworkInterface less = reduced(here, target.get(name));
        if (!less.settings().equals(here.settings()) && change(name, less)) {
          return true;
        }
      }
    }
    return false;
  }

  private static NetworkInterface reduced(
      NetworkInterface here, @Nullable NetworkInterface wanted) {
    var changes = new TreeMap<String, @Nullable String>();
    for (String key : List.of("bridge_ports", "slaves")) {
      if (here.settings().containsKey(key)) {
        var remaining = new ArrayList<>(NetworkKeys.names(here.setting(key)));
        remaining.retainAll(NetworkKeys.names(wanted == null ? null : wanted.setting(key)));
        changes.put(key, String.join(" ", remaining));
      }
    }
    for (String key : List.of("gateway", "gateway6", "mtu", "cidr", "cidr6", "bond-primary")) {
      boolean stays = wanted != null && Objects.equals(here.setting(key), wanted.setting(key));
      if (!stays) {
        changes.put(key, null);
      }
    }
    return here.with(changes);
  }

  private boolean change(String name, @Nullable NetworkInterface to) {
    var next = new TreeMap<>(now);
    if (to == null) {
      next.remove(name);
    } else {
      next.put(name, to);
    }
    if (!InterfacesStructure.problems(next).isEmpty()) {
      return false;
    }
    NetworkInterface from = now.get(name);
    calls.add(to == null ? ApiCall.delete(path + "/" + name) : write(from, to));
    now.clear();
    now.putAll(next);
    return true;
  }

  /**
   * Settings omitted from an update are kept, but omitted addresses are removed (update_network in
   * pve-manager, PVE/API2/Network.pm). The only way to clear a flag is to delete the setting.
   */
  private ApiCall write(@Nullable NetworkInterface from, NetworkInterface to) {
    ApiCall call =
        (from == null
                ? ApiCall.post(path).with("iface", to.name())
                : ApiCall.put(path + "/" + to.name()))
            .with("type", to.type());
    for (Map.Entry<String, String> entry : to.settings().entrySet()) {
      String key = entry.getKey();
      boolean address = key.equals("cidr") || key.equals("cidr6");
      boolean same = from != null && entry.getValue().equals(from.setting(key));
      if ((!same || address) && !byName(to, key)) {
        call = call.with(key, entry.getValue());
      }
    }
    if (from == null) {
      return call;
    }
    var gone = new TreeSet<>(from.settings().keySet());
    gone.removeAll(to.settings().keySet());
    return gone.isEmpty() ? call : call.with("delete", String.join(",", gone));
  }

  /**
   * True if the VLAN's name already contains this setting, in which case the setting isn't stored
   * separately.
   */
  private static boolean byName(NetworkInterface to, String key) {
    boolean vlan = key.equals("vlan-id") || key.equals("vlan-raw-device");
    return (vlan && to.name().matches("\\S+\\.\\d+"))
        || (key.equals("vlan-id") && to.name().matches("vlan\\d+"));
  }
}
