package pivm.engine.kinds.network;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.ApiCall;
import pivm.proxmox.config.Subnet;

/**
 * Predicts the pending network configuration after a series of API calls, so that PIVM can
 * distinguish its own changes from other people's.
 */
public final class StagedState {
  private static final Pattern ADDRESS = Pattern.compile("-\\s*address\\s+(\\S+)\\s*");

  private StagedState() {}

  /**
   * Returns the interfaces after a number of calls.
   *
   * @param done number of completed calls
   */
  public static SortedMap<String, NetworkInterface> after(
      NodeNetwork before, List<ApiCall> calls, int done) {
    SortedMap<String, NetworkInterface> all = before.interfaces();
    for (ApiCall call : calls.subList(0, done)) {
      var next = new TreeMap<>(all);
      apply(next, call);
      all = InterfacesRewrite.of(next);
    }
    return all;
  }

  private static void apply(SortedMap<String, NetworkInterface> all, ApiCall call) {
    String name = call.path().substring(call.path().lastIndexOf('/') + 1);
    switch (call.method()) {
      case DELETE -> all.remove(name);
      case PUT -> all.computeIfPresent(name, (_, now) -> now.with(changes(call)));
      case POST -> {
        String iface = call.parameters().getOrDefault("iface", "");
        String type = call.parameters().getOrDefault("type", "unknown");
        all.put(iface, NetworkInterface.create(iface, type).with(changes(call)));
      }
      case GET -> {}
    }
  }

  private static SortedMap<String, @Nullable String> changes(ApiCall call) {
    var changes = new TreeMap<String, @Nullable String>();
    call.parameters()
        .forEach((key, value) -> {
          if (key.equals("delete")) {
            List.of(value.split(",")).forEach(gone -> changes.put(gone, null));
          } else if (!key.equals("iface") && !key.equals("type")) {
            changes.put(key, value);
          }
        });
    return changes;
  }

  /**
   * Finds addresses that Proxmox would drop from the file because its API only supports one address
   * per address family on each interface (pve-common, src/PVE/Network/Interfaces.pm).
   */
  public static List<String> lostAddresses(String diff, NodeNetwork before) {
    Set<String> known = new HashSet<>();
    for (NetworkInterface one : before.interfaces().values()) {
      for (String key : List.of("cidr", "cidr6")) {
        Subnet subnet = one.subnet(key);
        if (subnet != null) {
          known.add(subnet.address());
        }
      }
    }
    List<String> lost = new ArrayList<>();
    for (String line : diff.lines().toList()) {
      Matcher address = ADDRESS.matcher(line);
      if (address.matches()) {
        String written = address.group(1);
        String plain = written.contains("/") ? written.substring(0, written.indexOf('/')) : written;
        String normal = Subnet.address(plain);
        if (!known.contains(normal == null ? plain : normal)) {
          lost.add(written);
        }
      }
    }
    return lost;
  }
}
