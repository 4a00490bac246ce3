package pivm.simulator.api.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Pace;
import pivm.simulator.api.call.Router;
import pivm.simulator.json.Doc;
import pivm.simulator.schema.ApiTable;
import pivm.simulator.settings.Pending;
import pivm.simulator.settings.Table;
import pivm.simulator.settings.Tables;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Settings;

/**
 * {@code /cluster/sdn}: the parts of software-defined networking that can't be simulated just by
 * storing table rows (pve-network, src/PVE/API2/Network/SDN.pm).
 */
public final class SdnApi {
  private static final String SDN = "/cluster/sdn";
  private static final String VNETS = SDN + "/vnets";
  private static final String SUBNETS = VNETS + "/{vnet}/subnets";
  private static final String SUBNET = SUBNETS + "/{subnet}";
  private static final String LOCK = "lock of the network";

  private SdnApi() {}

  public static void register(Router router) {
    router.put(SDN, SdnApi::apply);
    router.post(SDN + "/rollback", SdnApi::revert);
    router.post(SDN + "/lock", SdnApi::lock);
    router.delete(SDN + "/lock", SdnApi::unlock);
    router.get(SDN + "/fabrics/all", SdnApi::fabrics);
    router.get(SDN + "/fabrics/node", c -> fabrics(c).get("nodes"));
    router.get("/nodes/{node}/sdn/zones", SdnApi::zones);
    var subnets = Tables.of(SUBNET);
    router.get(
        SUBNETS,
        c -> subnets.list(asked(c, "GET", SUBNETS)).stream().map(row -> shown(c, row)).toList());
    router.get(SUBNET, c -> shown(c, subnets.read(asked(c, "GET", SUBNET))));
    router.post(SUBNETS, c -> createSubnet(c, subnets));
  }

  private static Table.TableRequest asked(Call call, String verb, String path) {
    var method = java.util.Objects.requireNonNull(ApiTable.get().method(verb, path));
    return new Table.TableRequest(call.cluster().settings(), method, call.values());
  }

  /** Rejects changes while another user holds the SDN lock. */
  static void checkLock(Call call, String verb, String path) {
    var held = call.cluster().settings().rows(LOCK).get("");
    if (path.startsWith(SDN + "/")
        && held != null
        && !call.get("lock-token", "").equals(held.text("token"))) {
      String action = Map.of("POST", "create", "PUT", "update").getOrDefault(verb, "delete");
      String kind = path.split("/")[3].replaceFirst("s$", "");
      throw ApiError.die(action + " sdn " + kind + " object failed: invalid lock token provided!");
    }
  }

  private static String lock(Call call) {
    checkLock(call, "POST", SDN + "/lock");
    String token = call.cluster().random().uuid();
    call.cluster().settings().table(LOCK).put("", Doc.of("token", token));
    return token;
  }

  private static @Nullable Void unlock(Call call) {
    if (!call.flag("force")) {
      checkLock(call, "DELETE", SDN + "/lock");
    }
    call.cluster().settings().drop(LOCK);
    return null;
  }

  private static void release(Call call) {
    if (call.has("lock-token") && !"0".equals(call.get("release-lock"))) {
      call.cluster().settings().drop(LOCK);
    }
  }

  /** Reloads the network on each node, which activates the configuration. */
  private static String apply(Call call) {
    checkLock(call, "PUT", SDN + "/configuration");
    return call.task(
        call.entryNode(),
        "reloadnetworkall",
        "",
        task -> {
          for (var node : call.cluster().nodes()) {
            task.log(node.name() + ": reloading network config");
          }
          task.after(
              Pace.LINK,
              done -> {
                Pending.apply(call.cluster().settings());
                release(call);
              });
        });
  }

  private static @Nullable Void revert(Call call) {
    call.cluster().checkQuorum();
    checkLock(call, "PUT", SDN + "/configuration");
    Pending.revert(call.cluster().settings());
    release(call);
    return null;
  }

  private static @Nullable Void createSubnet(Call call, Table subnets) {
    checkLock(call, "POST", SUBNETS);
    call.cluster().checkQuorum();
    var vnet = call.cluster().settings().rows(VNETS).get(call.need("vnet"));
    if (vnet != null) {
      String id = vnet.text("zone") + "-" + call.need("subnet").replace('/', '-');
      call.values().put("subnet", id);
    }
    subnets.create(asked(call, "POST", SUBNETS));
    call.cluster().changed();
    return null;
  }

  /** Returns a subnet, including the values encoded in its ID, such as {@code z1-10.0.0.0-24}. */
  private static Doc shown(Call call, Doc row) {
    String id = String.valueOf(row.text("subnet"));
    String zone = id.substring(0, id.indexOf('-'));
    String address = id.substring(zone.length() + 1);
    int dash = address.lastIndexOf('-');
    List<Doc> ranges = new ArrayList<>();
    if (row.get("dhcp-range") instanceof List<?> texts) {
      var format = ApiTable.get().propertyStringOf("POST", SUBNETS, "dhcp-range");
      texts.forEach(text -> ranges.add(format.read(String.valueOf(text))));
    }
    return new Doc()
        .putAll(row)
        .put("id", id)
        .put("vnet", call.need("vnet"))
        .put("zone", zone)
        .put("cidr", address.substring(0, dash) + "/" + address.substring(dash + 1))
        .put("network", address.substring(0, dash))
        .put("mask", address.substring(dash + 1))
        .put("dhcp-range", ranges);
  }

  /** Returns the active zones. */
  private static List<Doc> zones(Call call) {
    List<Doc> found = new ArrayList<>();
    for (String zone : Pending.running(call.cluster().settings(), "zones").keySet()) {
      found.add(new Doc().put("zone", zone).put("status", "available"));
    }
    return found;
  }

  private static Doc fabrics(Call call) {
    List<Doc> fabrics = new ArrayList<>();
    List<Doc> nodes = new ArrayList<>();
    Settings settings = call.cluster().settings();
    settings
        .rows(SDN + "/fabrics/fabric")
        .forEach((id, fabric) -> {
          fabrics.add(new Doc().putAll(fabric).put("id", id));
          settings
              .rows(SDN + "/fabrics/node/" + id)
              .forEach((node, row) ->
                  nodes.add(new Doc().putAll(row).put("fabric_id", id).put("node_id", node)));
        });
    return new Doc().put("fabrics", fabrics).put("nodes", nodes);
  }
}
