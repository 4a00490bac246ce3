package pivm.simulator.api.cluster;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.config.Digests;
import pivm.simulator.json.Doc;
import pivm.simulator.schema.ApiTable;
import pivm.simulator.schema.Checker;
import pivm.simulator.settings.Answers;
import pivm.simulator.state.ApiError;

/**
 * Firewall rules, which are identified by position (pve-firewall, src/PVE/API2/Firewall/Rules.pm).
 * Aliases, IP sets and options are implemented as tables. A guest's rules are stored by VMID, so a
 * request for a nonexistent guest returns an empty list instead of an error.
 */
public final class FirewallApi {
  private static final String GROUPS = "/cluster/firewall/groups";
  private static final Map<String, String> MACROS = Answers.macros();

  private FirewallApi() {}

  public static void register(Router router) {
    rules(router, "/cluster/firewall/rules");
    rules(router, GROUPS + "/{group}");
    rules(router, "/nodes/{node}/firewall/rules");
    rules(router, "/nodes/{node}/qemu/{vmid}/firewall/rules");
    rules(router, "/nodes/{node}/lxc/{vmid}/firewall/rules");
    rules(router, "/cluster/sdn/vnets/{vnet}/firewall/rules");
    router.get("/cluster/firewall/macros", c -> macros());
    router.get("/cluster/firewall/refs", c -> refs(c, "/cluster/firewall", "dc"));
    for (String kind : List.of("qemu", "lxc")) {
      router.get(
          "/nodes/{node}/" + kind + "/{vmid}/firewall/refs",
          c -> {
            var all = refs(c, "/cluster/firewall", "dc");
            all.addAll(refs(c, "firewall/" + c.vmid(), "guest"));
            return all;
          });
    }
  }

  private static void rules(Router router, String path) {
    String one = path + "/{pos}";
    router.get(path, FirewallApi::list);
    router.get(one, c -> shown(c, at(c, rules(c))).put("pos", c.need("pos")));
    router.post(path, c -> create(c, path));
    router.put(one, c -> change(c, one));
    router.delete(one, FirewallApi::delete);
  }

  private static String table(Call call) {
    if (call.has("vmid")) {
      return "firewall/" + call.vmid() + "/rules";
    }
    if (call.has("group")) {
      return GROUPS + "/" + call.need("group");
    }
    String scope = call.has("vnet") ? "/vnet/" + call.need("vnet") : call.get("node", "cluster");
    return "firewall of " + scope;
  }

  private static List<Doc> rules(Call call) {
    var settings = call.cluster().settings();
    if (call.has("group") && !settings.rows(GROUPS).containsKey(call.need("group"))) {
      throw ApiError.die("no such security group '" + call.need("group") + "'");
    }
    return new ArrayList<>(settings.rows(table(call)).values());
  }

  private static String digest(List<Doc> rules) {
    return Digests.sha1(rules.isEmpty() ? "" : rules.toString());
  }

  private static Doc shown(Call call, Doc rule) {
    return new Doc().putAll(rule).put("digest", digest(rules(call)));
  }

  private static List<Doc> list(Call call) {
    List<Doc> shown = new ArrayList<>();
    for (var rule : rules(call)) {
      shown.add(shown(call, rule).put("pos", shown.size()));
    }
    return shown;
  }

  private static Doc at(Call call, List<Doc> rules) {
    long position = call.number("pos", 0);
    if (position >= rules.size()) {
      throw ApiError.die("no rule at position " + position);
    }
    return rules.get((int) position);
  }

  private static @Nullable Void create(Call call, String path) {
    var rules = rules(call);
    var rule = new Doc().put("enable", 0);
    copy(call, rule, "POST", path);
    rules.addFirst(rule);
    return save(call, rules);
  }

  private static @Nullable Void change(Call call, String path) {
    var rules = rules(call);
    checkDigest(call, rules);
    var old = at(call, rules);
    int position = (int) call.number("pos", 0);
    int target = (int) call.number("moveto", position);
    if (target != position) {
      // The target position is an index into the list as it was before the rule was moved.
      rules.set(position, new Doc());
      rules.add(Math.min(target, rules.size()), old);
      rules.removeIf(Doc::isEmpty);
      return save(call, rules);
    }
    var rule = new Doc().putAll(old);
    copy(call, rule, "PUT", path);
    Call.list(call.get("delete")).forEach(rule::remove);
    rules.set(position, rule);
    return save(call, rules);
  }

  private static @Nullable Void delete(Call call) {
    var rules = rules(call);
    checkDigest(call, rules);
    rules.remove(at(call, rules));
    return save(call, rules);
  }

  private static void checkDigest(Call call, List<Doc> rules) {
    var digest = call.get("digest");
    if (digest != null && !digest.equals(digest(rules))) {
      throw ApiError.die(
          "detected modified configuration - file changed by other user? Try again.");
    }
  }

  private static @Nullable Void save(Call call, List<Doc> rules) {
    call.cluster().checkQuorum();
    Map<String, Doc> rows = new LinkedHashMap<>();
    rules.forEach(rule -> rows.put(Integer.toString(rows.size()), rule));
    call.cluster().settings().replace(table(call), rows);
    call.cluster().changed();
    return null;
  }

  /** Copies the parameters of a rule; an empty value removes the setting. */
  private static void copy(Call call, Doc rule, String verb, String path) {
    var method = Objects.requireNonNull(ApiTable.get().method(verb, path));
    call.values()
        .forEach((name, value) -> {
          String text = Checker.text(value);
          if (path.contains("{" + name + "}")
              || List.of("pos", "moveto", "delete", "digest").contains(name)) {
            return;
          }
          if (text.isEmpty() || text.equals("-")) {
            rule.remove(name);
          } else {
            rule.put(name, method.typed(name, value));
          }
        });
    verify(rule);
  }

  /**
   * Implements only the checks that clients are known to trigger (pve-firewall,
   * src/PVE/Firewall.pm, verify_rule).
   */
  private static void verify(Doc rule) {
    var macro = rule.text("macro");
    if (macro != null) {
      var known = MACROS.keySet().stream().filter(macro::equalsIgnoreCase).findFirst();
      rule.put(
          "macro",
          known.orElseThrow(() -> ApiError.parameter("macro", "unknown macro '" + macro + "'")));
    }
    for (String port : List.of("dport", "sport")) {
      if (rule.has(port) && !rule.has("proto")) {
        throw ApiError.parameter(
            "proto", "missing property - '" + port + "' requires this property");
      }
    }
    boolean group = "group".equals(rule.text("type"));
    var action = String.valueOf(rule.text("action"));
    if (!group && !List.of("ACCEPT", "DROP", "REJECT").contains(action)) {
      throw ApiError.parameter("action", "unknown action '" + action + "'");
    }
  }

  private static List<Doc> macros() {
    List<Doc> macros = new ArrayList<>();
    MACROS.forEach((name, use) -> macros.add(new Doc().put("macro", name).put("descr", use)));
    return macros;
  }

  /** Returns the aliases and IP sets that rules can refer to. */
  private static List<Doc> refs(Call call, String place, String scope) {
    List<Doc> refs = new ArrayList<>();
    for (String type : List.of("alias", "ipset")) {
      String table = place + (type.equals("alias") ? "/aliases" : "/ipset");
      if (type.equals(call.get("type", type))) {
        call.cluster()
            .settings()
            .rows(table)
            .forEach((name, row) ->
                refs.add(
                    new Doc()
                        .put("type", type)
                        .put("name", name)
                        .put("ref", (type.equals("ipset") ? "+" : "") + scope + "/" + name)
                        .put("scope", scope)
                        .putIfPresent("comment", row.get("comment"))));
      }
    }
    return refs;
  }
}
