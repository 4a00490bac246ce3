package pivm.simulator.api.sdn;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.json.Doc;
import pivm.simulator.settings.Pending;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Settings;

/**
 * The built-in IPAM (src/PVE/Network/SDN/Ipams/PVEPlugin.pm). Its state changes at once, and no
 * rollback restores it.
 */
final class SdnAddresses {
  /** Has a row for each subnet, and below it a table with the subnet's addresses. */
  private static final String STATE = "ipam";

  private SdnAddresses() {}

  static void register(Router router) {
    String ips = SdnObjects.VNETS + "/{vnet}/ips";
    router.get(SdnApi.SDN + "/ipams/{ipam}/status", SdnAddresses::status);
    router.post(ips, c -> add(c, false));
    router.put(ips, c -> add(c, true));
    router.delete(ips, SdnAddresses::remove);
  }

  static String cidr(String subnet) {
    return subnet.substring(subnet.indexOf('-') + 1).replace('-', '/');
  }

  static BigInteger number(String address) {
    return new BigInteger(1, InetAddress.ofLiteral(address).getAddress());
  }

  static boolean holds(String cidr, String address) {
    String[] parts = cidr.split("/", 2);
    if (parts.length < 2 || cidr.contains(":") != address.contains(":")) {
      return false;
    }
    try {
      return number(parts[0]).xor(number(address)).bitLength()
          <= (cidr.contains(":") ? 128 : 32) - Integer.parseInt(parts[1]);
    } catch (IllegalArgumentException noAddress) {
      return false;
    }
  }

  private static boolean isManaged(Settings settings, String subnet) {
    Doc zone = settings.rows(SdnObjects.ZONES).get(subnet.substring(0, subnet.indexOf('-')));
    return zone != null && "pve".equals(zone.text("ipam"));
  }

  private static Map<String, Doc> addresses(Settings settings, String subnet, String failure) {
    if (!settings.rows(STATE).containsKey(subnet)) {
      throw ApiError.die(failure + "subnet '" + cidr(subnet) + "' doesn't exist in IPAM DB");
    }
    return settings.table(STATE + "/" + subnet);
  }

  static void writeSubnet(
      Settings settings, String subnet, @Nullable String gateway, String failure) {
    if (!isManaged(settings, subnet)) {
      return;
    }
    settings.table(STATE).put(subnet, new Doc());
    Map<String, Doc> addresses = addresses(settings, subnet, failure);
    Doc holder = gateway == null ? null : addresses.get(gateway);
    if (holder != null && !holder.has("gateway")) {
      throw ApiError.die(failure + "IP '" + gateway + "' already exist");
    }
    addresses.values().removeIf(one -> one.has("gateway"));
    if (gateway != null) {
      addresses.put(gateway, Doc.of("gateway", 1));
    }
  }

  static void removeSubnet(Settings settings, String subnet, String failure) {
    if (isManaged(settings, subnet)) {
      if (addresses(settings, subnet, failure).values().stream()
          .anyMatch(one -> !one.has("gateway"))) {
        throw ApiError.die(failure + "cannot delete subnet '" + cidr(subnet) + "', not empty");
      }
      settings.table(STATE).remove(subnet);
      settings.drop(STATE + "/" + subnet);
    }
  }

  private static Set<String> applied(Settings settings, String vnet) {
    return Pending.running(settings, "vnets/" + vnet + "/subnets").keySet();
  }

  /**
   * Returns the addresses of the applied subnet that a call is about; null if its zone has no IPAM.
   */
  private static @Nullable Map<String, Doc> concerned(Call call) {
    call.cluster().checkQuorum();
    Settings settings = call.cluster().settings();
    String subnet =
        applied(settings, call.need("vnet")).stream()
            .filter(one -> holds(cidr(one), call.need("ip")))
            .findFirst()
            .orElseThrow(() -> ApiError.die("can't find any subnet for ip " + call.need("ip")));
    return isManaged(settings, subnet) ? addresses(settings, subnet, "") : null;
  }

  /**
   * @param replaces true if the address takes the place of the one that the MAC address has
   */
  private static @Nullable Void add(Call call, boolean replaces) {
    Map<String, Doc> addresses = concerned(call);
    if (addresses == null) {
      return null;
    }
    String former =
        addresses.entrySet().stream()
            .filter(one -> replaces && call.get("mac", "").equals(one.getValue().text("mac")))
            .map(Map.Entry::getKey)
            .findFirst()
            .orElse("");
    String ip = call.need("ip");
    if (replaces && former.isEmpty()) {
      throw ApiError.die("can't find any subnet for ip ");
    } else if (addresses.containsKey(ip) && !ip.equals(former)) {
      throw ApiError.die("IP '" + ip + "' already exist");
    }
    addresses.remove(former);
    addresses.put(
        ip,
        new Doc()
            .putIfPresent("mac", call.get("mac"))
            .putIfPresent("vmid", call.has("vmid") ? call.vmid() : null));
    return null;
  }

  private static @Nullable Void remove(Call call) {
    Map<String, Doc> addresses = concerned(call);
    if (addresses != null && addresses.remove(call.need("ip")) == null) {
      throw ApiError.die("IP '" + call.need("ip") + "' does not exist in IPAM DB");
    }
    return null;
  }

  /** Only zones with DHCP are listed. */
  private static List<Doc> status(Call call) {
    if (!call.need("ipam").equals("pve")) {
      throw ApiError.die("Currently only PVE IPAM is supported!");
    }
    Settings settings = call.cluster().settings();
    List<Doc> found = new ArrayList<>();
    for (String vnet : Pending.running(settings, "vnets").keySet()) {
      String name = NodeVnets.zoneName(call.cluster(), vnet);
      Doc zone = Pending.running(settings, "zones").get(name);
      String path = "/sdn/zones/" + name + "/" + vnet;
      if (zone != null
          && zone.has("dhcp")
          && (call.permissions().may(path, "SDN.Audit")
              || call.permissions().may(path, "SDN.Allocate"))) {
        for (String subnet : applied(settings, vnet)) {
          settings
              .rows(STATE + "/" + subnet)
              .forEach((ip, row) ->
                  found.add(
                      Doc.of("ip", ip)
                          .put("zone", name)
                          .put("vnet", vnet)
                          .put("subnet", cidr(subnet))
                          .putAll(row)));
        }
      }
    }
    return found;
  }
}
