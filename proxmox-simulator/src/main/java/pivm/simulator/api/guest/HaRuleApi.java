package pivm.simulator.api.guest;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.api.call.SectionValues;
import pivm.simulator.config.Digests;
import pivm.simulator.json.Doc;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Cluster;

/** {@code /cluster/ha/rules}: node and resource affinity. */
final class HaRuleApi {
  private static final String RULES = "/cluster/ha/rules";

  private HaRuleApi() {}

  static void register(Router router) {
    router.get(RULES, HaRuleApi::list);
    router.post(RULES, HaRuleApi::create);
    router.get(RULES + "/{rule}", HaRuleApi::one);
    router.put(RULES + "/{rule}", HaRuleApi::update);
    router.delete(RULES + "/{rule}", HaRuleApi::delete);
  }

  /** All rules share one digest, which covers the whole file. */
  private static String digest(Cluster cluster) {
    return Digests.sha1(cluster.haRules().toString());
  }

  private static Doc shown(Cluster cluster, Doc rule) {
    var errors = new HaRuleCheck(cluster.haRules().values(), cluster.nodes().size()).errors(rule);
    return new Doc()
        .putAll(rule)
        .put("digest", digest(cluster))
        .putIfPresent("errors", errors.isEmpty() ? null : new Doc().put("resources", errors));
  }

  private static void store(Cluster cluster, String name, Doc rule, String errorPrefix) {
    var all = new TreeMap<>(cluster.haRules());
    all.put(name, rule);
    var errors = new HaRuleCheck(all.values(), cluster.nodes().size()).errors(rule);
    if (!errors.isEmpty()) {
      throw ApiError.die(
          errorPrefix
              + "400 Rule '"
              + name
              + "' is invalid.\nresources: "
              + String.join(", ", errors));
    }
    revisit(cluster, cluster.haRules().put(name, rule));
    cluster.changed();
    revisit(cluster, rule);
  }

  private static void revisit(Cluster cluster, @Nullable Doc rule) {
    if (rule != null) {
      HaApi.followRules(cluster, Call.list(rule.text("resources")));
    }
  }

  /**
   * Proxmox takes a comment for percent-encoded UTF-8, which damages any other text beyond ASCII.
   */
  private static String decoded(String comment) {
    String bytes =
        Pattern.compile("%(\\p{XDigit}{2})")
            .matcher(comment)
            .replaceAll(found ->
                Matcher.quoteReplacement(Character.toString(Integer.parseInt(found.group(1), 16))));
    return new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
  }

  private static List<Doc> list(Call call) {
    List<Doc> found = new ArrayList<>();
    var type = call.get("type");
    for (var rule : call.cluster().haRules().values()) {
      if (type == null || type.equals(rule.text("type"))) {
        found.add(shown(call.cluster(), rule));
      }
    }
    return found;
  }

  private static @Nullable Void create(Call call) {
    String name = call.need("rule");
    var rules = call.cluster().haRules();
    String errorPrefix = "create ha rule failed: ";
    SectionValues.checkOneLine(call, "");
    if (rules.containsKey(name)) {
      throw ApiError.die(errorPrefix + "HA rule '" + name + "' already defined");
    }
    checkMembers(call, errorPrefix);
    var rule = new Doc();
    settings(call).forEach((key, value) -> rule.put(key, HaApi.number(value)));
    store(call.cluster(), name, rule.put("order", rules.size() + 1), errorPrefix);
    return null;
  }

  /**
   * Updates a rule with the given parameters; rejects parameters that belong to another rule type.
   */
  private static @Nullable Void update(Call call) {
    String name = call.need("rule");
    String errorPrefix = "update HA rules failed: ";
    call.cluster().checkWritable(errorPrefix, "ha_rules_cfg");
    var digest = call.get("digest");
    if (digest != null && !digest.equals(digest(call.cluster()))) {
      throw ApiError.die(
          errorPrefix + "detected modified configuration - file changed by other user? Try again.");
    }
    var rule = call.cluster().haRules().get(name);
    if (rule == null) {
      throw ApiError.die(errorPrefix + "HA rule '" + name + "' does not exist");
    }
    SectionValues.checkOneLine(call, errorPrefix);
    checkMembers(call, errorPrefix);
    for (String key : Call.list(call.get("delete"))) {
      boolean ofNodes = "node-affinity".equals(rule.text("type"));
      if (!key.matches(
          "comment|disable|resources|" + (ofNodes ? "strict|nodes|affinity" : "affinity"))) {
        throw ApiError.die(errorPrefix + "no such option '" + key + "'");
      }
      if (key.equals("nodes") || key.equals("resources")) {
        throw ApiError.die(errorPrefix + "unable to delete required option '" + key + "'");
      }
    }
    var settings = settings(call);
    settings.keySet().removeAll(List.of("rule", "type", "delete", "digest"));
    var changed = new Doc().putAll(rule);
    settings.forEach((key, value) -> changed.put(key, HaApi.number(value)));
    Call.list(call.get("delete")).forEach(changed::remove);
    store(call.cluster(), name, changed, errorPrefix);
    return null;
  }

  /** Removes a resource from all rules, and deletes rules that become empty. */
  static void forget(Cluster cluster, String sid) {
    HaApi.followRules(cluster, List.of(sid));
    cluster
        .haRules()
        .values()
        .removeIf(rule -> {
          var resources = new ArrayList<>(Call.list(rule.text("resources")));
          boolean held = resources.remove(sid);
          rule.put("resources", String.join(",", resources));
          return held && resources.isEmpty();
        });
  }

  /**
   * Returns the values to store. Proxmox ignores {@code disable=0}; only deleting it enables a
   * rule.
   */
  private static Map<String, String> settings(Call call) {
    var settings = call.rest();
    settings.remove("disable", "0");
    settings.computeIfPresent("comment", (_, value) -> decoded(value));
    settings.computeIfPresent(
        "resources", (_, value) -> String.join(",", new TreeSet<>(Call.list(value))));
    settings.computeIfPresent("nodes", (_, value) -> nodes(value));
    return settings;
  }

  /** A node's last priority counts, and the priority 0 isn't written. */
  private static String nodes(String list) {
    var nodes = new TreeMap<String, String>();
    Call.list(list)
        .forEach(node -> nodes.put(node.replaceFirst(":.*", ""), node.replaceFirst(":0+$", "")));
    return String.join(",", nodes.values());
  }

  /** A rule may only refer to resources that are managed by HA, and to nodes that exist. */
  private static void checkMembers(Call call, String errorPrefix) {
    for (String list : List.of("resources", "nodes")) {
      if (call.get(list) != null && Call.list(call.get(list)).isEmpty()) {
        throw ApiError.die(errorPrefix + "no " + list + " were specified");
      }
    }
    var unmanaged = new TreeSet<>(Call.list(call.get("resources")));
    unmanaged.removeAll(call.cluster().haResources().keySet());
    if (!unmanaged.isEmpty()) {
      throw ApiError.die(
          errorPrefix + "cannot use unmanaged resource(s) " + String.join(", ", unmanaged) + ".");
    }
    var unknown = new TreeSet<String>();
    Call.list(call.get("nodes")).forEach(node -> unknown.add(node.replaceFirst(":.*", "")));
    call.cluster().nodes().forEach(node -> unknown.remove(node.name()));
    if (!unknown.isEmpty()) {
      throw ApiError.die(
          errorPrefix + "cannot use non-existent node(s) " + String.join(", ", unknown) + ".");
    }
  }

  private static Doc one(Call call) {
    var rule = call.cluster().haRules().get(call.need("rule"));
    if (rule == null) {
      throw ApiError.die("no such ha rule '" + call.need("rule") + "'");
    }
    return shown(call.cluster(), rule);
  }

  private static @Nullable Void delete(Call call) {
    revisit(call.cluster(), call.cluster().haRules().remove(call.need("rule")));
    call.cluster().changed();
    return null;
  }
}
