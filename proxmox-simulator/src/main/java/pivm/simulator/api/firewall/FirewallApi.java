package pivm.simulator.api.firewall;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.json.Doc;
import pivm.simulator.schema.ApiTable;
import pivm.simulator.state.ApiError;

/**
 * The firewall's calls for the cluster, nodes, guests and vnets (pve-firewall,
 * src/PVE/API2/Firewall).
 */
public final class FirewallApi {
  private static final Set<String> NOT_OPTIONS = Set.of("node", "vmid", "vnet", "delete", "digest");

  private FirewallApi() {}

  public static void register(Router router) {
    router.get("/cluster/firewall/macros", call -> Macro.list());
    GroupApi.register(router);
    for (var level : Level.values()) {
      RuleApi.register(router, level);
      if (level != Level.GROUP) {
        router.get(
            level.path + "/options",
            OpenFile.reading(
                level, file -> Rows.withDigest(List.of(file.content.options)).getFirst()));
        router.put(level.path + "/options", OpenFile.writing(level, FirewallApi::setOptions));
      }
      if (level.hasAliasesAndSets()) {
        AliasApi.register(router, level);
        IpSetApi.register(router, level);
        router.get(level.path + "/refs", OpenFile.reading(level, FirewallApi::refs));
      }
    }
  }

  private static void setOptions(OpenFile file) {
    var options = file.content.options;
    Rows.checkDigest(file.call, List.of(options));
    var method = Objects.requireNonNull(ApiTable.get().method("PUT", file.level.path + "/options"));
    for (String name : Call.list(file.call.get("delete"))) {
      if (!method.knows(name) || NOT_OPTIONS.contains(name)) {
        throw ApiError.parameter("delete", "no such option '" + name + "'");
      }
      options.remove(name);
    }
    file.call.rest().forEach(options::put);
    NOT_OPTIONS.forEach(options::remove);
    if (file.call.number("enable", 0) > 1) {
      // A trial: the option holds the time at which it began, and reads as 0 a minute later.
      options.put("enable", file.call.cluster().time().seconds());
    }
  }

  private static List<Doc> refs(OpenFile file) {
    List<Doc> refs = refs(file.datacenter(), "dc");
    refs.addAll(file.level.isGuest() ? refs.size() : 0, refs(file.sdn(), "sdn"));
    if (file.level.isGuest()) {
      refs.addAll(refs(file.content, "guest"));
    }
    refs.removeIf(ref -> file.call.has("type") && !file.call.need("type").equals(ref.text("type")));
    return refs;
  }

  private static List<Doc> refs(Ruleset content, String scope) {
    List<Doc> refs = new ArrayList<>();
    content
        .sets
        .list()
        .forEach(set -> refs.add(set.put("type", "ipset").put("ref", "+" + set.text("name"))));
    content.aliases.forEach((name, alias) ->
        refs.add(
            Doc.of("name", name)
                .put("type", "alias")
                .put("ref", name)
                .putIfPresent("comment", alias.get("comment"))));
    refs.forEach(ref -> ref.put("scope", scope));
    return refs;
  }
}
