package pivm.simulator.api.node;

import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Figures;
import pivm.simulator.api.call.History;
import pivm.simulator.api.call.Router;
import pivm.simulator.config.Digests;
import pivm.simulator.json.Doc;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Node;

/** {@code /nodes}: nodes and their settings. */
public final class NodeApi {
  private static final Set<String> TIME_ZONES = java.time.ZoneId.getAvailableZoneIds();

  private static final Pattern ADDRESS =
      Pattern.compile("(?:\\d{1,3}(?:\\.\\d{1,3}){3}|[0-9A-Fa-f:]*:[0-9A-Fa-f:.]*)");
  private static final Pattern HOST = Pattern.compile("[.\\-a-zA-Z0-9]+");

  private NodeApi() {}

  public static void register(Router router) {
    router.get("/nodes", NodeApi::list);
    router.get("/version", c -> version(c.cluster().node(c.entryNode())));
    router.get("/nodes/{node}/version", c -> version(c.cluster().node(c.node())));
    router.get(
        "/nodes/{node}/status", c -> Figures.nodeStatus(c.cluster(), c.cluster().node(c.node())));
    router.post("/nodes/{node}/status", NodeReboot::command);
    router.get("/nodes/{node}/time", NodeApi::time);
    router.put("/nodes/{node}/time", NodeApi::setTime);
    router.get("/nodes/{node}/dns", NodeApi::dns);
    router.put("/nodes/{node}/dns", NodeApi::setDns);
    router.get("/nodes/{node}/hosts", NodeApi::hosts);
    router.post("/nodes/{node}/hosts", NodeApi::setHosts);
    router.get("/nodes/{node}/rrddata", History::ofNode);
    router.get("/nodes/{node}/subscription", NodeApi::subscription);
    HardwareApi.register(router);
    DiskApi.register(router);
    AptApi.register(router);
    CertificateApi.register(router);
    NetworkApi.register(router);
    ServiceApi.register(router);
    CapabilitiesApi.register(router);
  }

  private static List<Doc> list(Call call) {
    List<Doc> nodes = new ArrayList<>();
    for (var node : call.cluster().nodes()) {
      boolean audit = call.permissions().may("/nodes/" + node.name(), "Sys.Audit");
      var custom = node.certificate();
      String presented = custom == null ? node.fingerprint() : custom.fingerprint();
      nodes.add(Figures.node(call.cluster(), node, audit).put("ssl_fingerprint", presented));
    }
    return nodes;
  }

  /**
   * The local time is given in seconds since the epoch, as if the local time zone were UTC
   * (pve-manager, PVE/API2/Nodes.pm).
   */
  private static Doc time(Call call) {
    var now = Instant.ofEpochSecond(call.cluster().time().seconds());
    String zone = call.cluster().node(call.node()).timeZone();
    long ahead = ZoneId.of(zone).getRules().getOffset(now).getTotalSeconds();
    return new Doc()
        .put("time", now.getEpochSecond())
        .put("localtime", now.getEpochSecond() + ahead)
        .put("timezone", zone);
  }

  private static @Nullable Void setTime(Call call) {
    if (!TIME_ZONES.contains(call.need("timezone"))) {
      throw ApiError.parameter("timezone", "No such timezone");
    }
    call.cluster().node(call.node()).timeZone(call.need("timezone"));
    return null;
  }

  private static Doc dns(Call call) {
    var dns = new Doc();
    call.cluster().node(call.node()).dns().forEach(dns::put);
    return dns;
  }

  /**
   * Any setting that the call omits is removed (pve-common, src/PVE/INotify.pm,
   * update_etc_resolv_conf).
   */
  private static @Nullable Void setDns(Call call) {
    var dns = call.cluster().node(call.node()).dns();
    dns.clear();
    int servers = 0;
    for (String name : List.of("search", "dns1", "dns2", "dns3")) {
      var value = call.get(name);
      if (value == null || value.isEmpty() || value.equals("0.0.0.0") || dns.containsValue(value)) {
        continue;
      }
      boolean whole = name.equals("search") && !call.cluster().node(call.node()).isBefore("9.3");
      dns.put(
          name.equals("search") ? name : "dns" + ++servers,
          whole ? value : value.strip().split("\\s", 2)[0]);
    }
    return null;
  }

  private static Doc hosts(Call call) {
    String text = call.cluster().node(call.node()).network().hosts();
    return new Doc().put("data", text).put("digest", Digests.sha1(text));
  }

  private static @Nullable Void setHosts(Call call) {
    var network = call.cluster().node(call.node()).network();
    var digest = call.get("digest");
    if (digest != null && !digest.equals(Digests.sha1(network.hosts()))) {
      throw ApiError.die(
          "detected modified configuration - file changed by other user? Try again.");
    }
    for (String line : call.need("data").split("\n")) {
      if (line.isBlank() || line.stripLeading().startsWith("#")) {
        continue;
      }
      List<String> words = List.of(line.split("\\s+"));
      if (!ADDRESS.matcher(words.getFirst()).matches()) {
        throw ApiError.parameter("data", "Invalid IP '" + words.getFirst() + "'");
      }
      for (String name : words.subList(1, words.size())) {
        if (!HOST.matcher(name).matches()) {
          throw ApiError.parameter("data", "Invalid Hostname '" + name + "'");
        }
      }
    }
    network.hosts(call.need("data"));
    return null;
  }

  private static Doc subscription(Call call) {
    return new Doc()
        .put("status", "notfound")
        .put(
            "serverid",
            Digests.sha1(call.node()).substring(0, 32).toUpperCase(java.util.Locale.ROOT))
        .put("message", "There is no subscription key")
        .put("url", "https://www.proxmox.com/en/proxmox-virtual-environment/pricing");
  }

  private static Doc version(Node node) {
    return Doc.of("version", node.version())
        .put("release", node.release())
        .put("repoid", "14a22df35955d97d");
  }
}
