package pivm.simulator.api;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.access.AccessApi;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Permissions;
import pivm.simulator.api.call.Router;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.api.cluster.ClusterApi;
import pivm.simulator.api.cluster.LogApi;
import pivm.simulator.api.cluster.MetricsApi;
import pivm.simulator.api.cluster.ReplicationApi;
import pivm.simulator.api.cluster.SettingsApi;
import pivm.simulator.api.firewall.FirewallApi;
import pivm.simulator.api.guest.BulkApi;
import pivm.simulator.api.lxc.LxcApi;
import pivm.simulator.api.node.NodeApi;
import pivm.simulator.api.node.TaskApi;
import pivm.simulator.api.qemu.QemuApi;
import pivm.simulator.api.sdn.SdnApi;
import pivm.simulator.api.storage.StorageApi;
import pivm.simulator.schema.ApiTable;
import pivm.simulator.schema.Checker;
import pivm.simulator.schema.Method;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Cluster;

/**
 * Processes API requests in the same stages as Proxmox: it authenticates the user, resolves the
 * path, checks permissions, forwards the call to its node, and validates the parameters.
 */
public final class Api {
  private static final Set<String> METHODS = Set.of("GET", "POST", "PUT", "DELETE");

  private static final Router ROUTES = routes();

  private final Cluster cluster;
  private final ApiTable table = ApiTable.get();

  public Api(Cluster cluster) {
    this.cluster = cluster;
  }

  private static Router routes() {
    var router = new Router();
    ClusterApi.register(router);
    NodeApi.register(router);
    TaskApi.register(router);
    AccessApi.register(router);
    StorageApi.register(router);
    QemuApi.register(router);
    LxcApi.register(router);
    FirewallApi.register(router);
    BulkApi.register(router);
    LogApi.register(router);
    ReplicationApi.register(router);
    MetricsApi.register(router);
    SdnApi.register(router);
    SettingsApi.register(router);
    return router;
  }

  /** All implemented calls, as {@code METHOD /path/{parameter}}. */
  public static List<String> served() {
    return ROUTES.served();
  }

  /** Returns the template for an implemented path, or null if the path isn't implemented. */
  public static @Nullable String template(String method, String path) {
    var match = ROUTES.find(method, path);
    return match == null ? null : match.template();
  }

  /**
   * Checks that the user may change the whole cluster.
   *
   * @throws ApiError if not, as the API would
   */
  public void authorize(SimRequest request) {
    new Permissions(cluster, Authentication.of(cluster, request, false)).check("/", "Sys.Modify");
  }

  public SimResponse handle(SimRequest request) {
    if (!METHODS.contains(request.method())) {
      return SimResponse.empty(501, "method '" + request.method() + "' not available");
    }
    try {
      return answer(request);
    } catch (ApiError e) {
      boolean bare = e.status() == 401 && !e.text().equals("authentication failure");
      return bare || e.status() == 595
          ? SimResponse.empty(e.status(), e.text())
          : SimResponse.error(e);
    }
  }

  private SimResponse answer(SimRequest request) {
    var match = ROUTES.find(request.method(), request.path());
    var method = match == null ? null : method(request.method(), match.template());
    boolean forAll = method != null && method.permissions().equals("world");
    String authId = Authentication.of(cluster, request, forAll);
    if (match == null || method == null) {
      String path = request.path().replaceAll("/+", "/").replaceAll("(.)/$", "$1");
      throw ApiError.of(501, "Method '" + request.method() + " " + path + "' not implemented");
    }
    var parameters = merge(match.parameters(), request.parameters());
    Checker.normalize(method, parameters);
    if (authId.indexOf('!') > 0 && method.needsTicket()) {
      throw ApiError.denied(
          "URI '" + request.path() + "' not available with API token, need proper ticket.\n");
    }
    if (method.isMissingHere()) {
      match.handler().handle(new Call(cluster, entryNode(request), authId, parameters));
    }
    new Permissions(cluster, authId).checkCall(method, parameters);
    String entry = entryNode(request);
    if (method.runsOnNode()) {
      pass(entry, String.valueOf(parameters.get("node")));
    }
    var named =
        method.runsOnNode() ? cluster.findNode(String.valueOf(parameters.get("node"))) : null;
    OlderReleases.check(cluster.findNode(entry), named, request);
    // The content of an upload is not a parameter in the schema, so it is checked separately.
    var content = match.template().endsWith("/upload") ? parameters.remove("data") : null;
    var known = new LinkedHashMap<>(parameters);
    if (match.template().endsWith("/config")) {
      known.keySet().removeAll(cluster.newerKeys());
    }
    if (named != null && !named.isBefore("9.3") && match.template().endsWith("/lxc")) {
      known.remove("allow-identity-mismatch");
    }
    var errors = Checker.check(table, method, known);
    if (!errors.isEmpty()) {
      throw ApiError.parameters(ofVariant(match.template(), known.get("type"), errors));
    }
    if (content != null) {
      parameters.put("data", content);
    }
    var call = new Call(cluster, entry, authId, parameters);
    @Nullable Object data = match.handler().handle(call);
    return SimResponse.ok(data, call.extraFields());
  }

  /** HA rules have one schema for each type, and errors name the schema. */
  private static Map<String, String> ofVariant(
      String template, @Nullable Object type, Map<String, String> errors) {
    if (!template.startsWith("/cluster/ha/rules") || type == null || errors.containsKey("type")) {
      return errors;
    }
    var named = new LinkedHashMap<String, String>();
    errors.forEach((name, error) ->
        named.put(
            error.startsWith("property is not defined") ? name : "oneOf[" + type + "]." + name,
            error));
    return named;
  }

  private Method method(String verb, String template) {
    var method = table.method(verb, template);
    if (method == null) {
      throw new IllegalStateException(verb + " " + template + " is not in the table");
    }
    return method;
  }

  private String entryNode(SimRequest request) {
    return request.entryNode() == null
        ? cluster.nodes().iterator().next().name()
        : request.entryNode();
  }

  private static Map<String, Object> merge(Map<String, Object> path, Map<String, Object> given) {
    Map<String, Object> all = new LinkedHashMap<>(given);
    path.forEach((name, value) -> {
      var other = all.put(name, value);
      if (other != null && !Checker.text(other).equals(value)) {
        throw ApiError.parameter(
            name, "duplicate parameter (already defined in URI) with conflicting values!");
      }
    });
    return all;
  }

  /** Forwards the call to its target node, which may turn out to be unknown or unreachable. */
  private void pass(String entry, String name) {
    if (name.equals(entry) || name.equals("localhost")) {
      return;
    }
    var node = cluster.findNode(name);
    if (node == null) {
      throw ApiError.die(
          "hostname lookup '"
              + name
              + "' failed - failed to get address info for: "
              + name
              + ": Temporary failure in name resolution");
    }
    var unreachable = node.unreachable();
    if (unreachable != null || !node.isOnline()) {
      throw ApiError.of(595, unreachable == null ? "No route to host" : unreachable);
    }
  }
}
