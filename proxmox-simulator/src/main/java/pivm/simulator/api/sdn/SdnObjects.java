package pivm.simulator.api.sdn;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.json.Doc;
import pivm.simulator.schema.ApiTable;
import pivm.simulator.settings.Pending;
import pivm.simulator.settings.Table;
import pivm.simulator.settings.Tables;

/** The calls for one type of SDN's objects, which are stored as the rows of a table. */
record SdnObjects(String noun, Table table) {
  static final String ZONES = SdnApi.SDN + "/zones";
  static final String VNETS = SdnApi.SDN + "/vnets";
  static final String FABRICS = SdnApi.SDN + "/fabrics/fabric";
  static final String FABRIC_NODES = SdnApi.SDN + "/fabrics/node";
  private static final String SUBNETS = VNETS + "/{vnet}/subnets";

  static void register(Router router) {
    serve(router, "zone", ZONES + "/{zone}");
    serve(router, "vnet", VNETS + "/{vnet}");
    serve(router, "controller", SdnApi.SDN + "/controllers/{controller}");
    serve(router, "ipam", SdnApi.SDN + "/ipams/{ipam}");
    serve(router, "dns", SdnApi.SDN + "/dns/{dns}");
    SdnObjects fabrics = serve(router, "fabric", FABRICS + "/{id}");
    SdnObjects nodes = serve(router, "node", FABRIC_NODES + "/{fabric_id}/{node_id}");
    Table subnets = serve(router, "subnet", SUBNETS + "/{subnet}").table;
    router.get(subnets.path(), c -> shown(c, subnets.read(asked(c, "GET", subnets.path()))));
    // These can only be listed; tests put them into the settings.
    for (String path : List.of(SdnApi.SDN + "/prefix-lists", SdnApi.SDN + "/route-maps/entries")) {
      router.get(path, c -> List.copyOf(Pending.view(asked(c, "GET", path), path).values()));
    }
    router.get(FABRIC_NODES, c -> nodes.listBelow(c, fabrics));
    router.get(
        SdnApi.SDN + "/fabrics/all",
        c -> Doc.of("fabrics", fabrics.list(c)).put("nodes", nodes.listBelow(c, fabrics)));
  }

  private static SdnObjects serve(Router router, String noun, String path) {
    var objects = new SdnObjects(noun, Tables.of(path));
    router.get(objects.listPath(), objects::list);
    router.post(objects.listPath(), objects::create);
    router.put(path, objects::change);
    router.delete(path, objects::delete);
    return objects;
  }

  static String subnets(String vnet) {
    return VNETS + "/" + vnet + "/subnets";
  }

  private String listPath() {
    return String.valueOf(table.listPath());
  }

  private String key() {
    return table.path().substring(listPath().length() + 2).replace("}", "");
  }

  private Map<String, Doc> rows(Call call) {
    return call.cluster()
        .settings()
        .rows(
            listPath()
                .replace("{vnet}", call.get("vnet", ""))
                .replace("{fabric_id}", call.get("fabric_id", "")));
  }

  private static Table.TableRequest asked(Call call, String verb, String path) {
    return new Table.TableRequest(
        call.cluster().settings(),
        Objects.requireNonNull(ApiTable.get().method(verb, path)),
        call.values());
  }

  private List<Doc> list(Call call) {
    List<Doc> rows = table.list(asked(call, "GET", listPath()));
    if (noun.equals("subnet")) {
      checkVnet(call, "SDN.Audit");
      return rows.stream().map(row -> shown(call, row)).toList();
    }
    return rows.stream()
        .filter(row ->
            call.permissions().may(guard(call, row), "SDN.Audit")
                || call.permissions().may(guard(call, row), "SDN.Allocate"))
        .toList();
  }

  private String guard(Call call, Doc row) {
    return switch (noun) {
      case "vnet" ->
          "/sdn/zones/"
              + (!row.has("zone") && row.get("pending") instanceof Doc edited ? edited : row)
                  .text("zone")
              + "/"
              + row.text("vnet");
      case "node" -> "/sdn/fabrics/" + call.get("fabric_id");
      case "dns" -> "/sdn/dns/" + row.text("dns");
      default -> "/sdn/" + noun + "s/" + row.text(key());
    };
  }

  private static void checkVnet(Call call, String privilege) {
    Doc vnet = call.cluster().settings().rows(VNETS).get(call.get("vnet", ""));
    String path = vnet == null ? null : "/sdn/zones/" + vnet.text("zone") + "/" + call.get("vnet");
    if (path != null && !call.permissions().may(path, "SDN.Allocate")) {
      call.permissions().check(path, privilege);
    }
  }

  private List<Doc> listBelow(Call call, SdnObjects fabrics) {
    List<Doc> nodes = new ArrayList<>();
    for (Doc fabric : fabrics.list(call)) {
      call.values().put("fabric_id", String.valueOf(fabric.text("id")));
      nodes.addAll(list(call));
    }
    return nodes;
  }

  private SdnChecks begin(Call call, String verb, String doing) {
    String failure =
        listPath().contains("/fabrics/")
            ? doing + " " + noun + " failed"
            : verb + " sdn " + noun + " object failed";
    checkVnet(call, "SDN.Allocate");
    SdnApi.checkLock(call, failure);
    return new SdnChecks(call, noun, call.need(key()), failure + ": ");
  }

  private @Nullable Void create(Call call) {
    if (noun.equals("subnet")) {
      Doc vnet = Tables.of(VNETS + "/{vnet}").read(asked(call, "POST", SUBNETS));
      call.values().put("subnet", vnet.text("zone") + "-" + call.need("subnet").replace('/', '-'));
    }
    SdnChecks checks = begin(call, "create", "adding");
    if (!rows(call).containsKey(checks.id())) {
      checks.write(null, given(call));
    }
    table.create(asked(call, "POST", listPath()));
    return stored(call);
  }

  private @Nullable Void change(Call call) {
    SdnChecks checks = begin(call, "update", "updating");
    Doc old = rows(call).get(checks.id());
    if (old != null) {
      checks.write(old, given(call));
    }
    table.change(asked(call, "PUT", table.path()));
    return stored(call);
  }

  private Map<String, String> given(Call call) {
    Map<String, String> given = call.rest();
    given.keySet().removeAll(List.of(key(), "type", "digest", "delete", "lock-token"));
    given.values().removeIf(String::isEmpty);
    return given;
  }

  /** Changes a row as writing and reading its file does. */
  private @Nullable Void stored(Call call) {
    Doc row = Objects.requireNonNull(rows(call).get(call.need(key())));
    for (String name : List.of("nodes", "exitnodes")) {
      if (row.has(name)) {
        row.put(
            name,
            String.join(",", Call.list(row.text(name)).stream().distinct().sorted().toList()));
      }
    }
    if (String.valueOf(row.text("alias")).chars().anyMatch(one -> one > 127)) {
      row.remove("alias");
    }
    if (noun.equals("fabric") && "bgp".equals(row.text("protocol")) && !row.has("bfd")) {
      row.put("bfd", 0);
    }
    if (row.has("vrf-vxlan") && !row.has("mac")) {
      row.put(
          "mac",
          "BC:24:11"
              + call.cluster()
                  .random()
                  .uuid()
                  .substring(0, 6)
                  .toUpperCase(Locale.ROOT)
                  .replaceAll("..", ":$0"));
    }
    call.cluster().changed();
    return null;
  }

  private @Nullable Void delete(Call call) {
    SdnChecks checks = begin(call, "delete", "deleting");
    if (rows(call).containsKey(checks.id())) {
      checks.delete();
    }
    table.delete(asked(call, "DELETE", table.path()));
    if (noun.equals("fabric")) {
      call.cluster().settings().drop(FABRIC_NODES + "/" + checks.id());
    }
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
}
