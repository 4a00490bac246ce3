package pivm.simulator.api.firewall;

import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.json.Doc;
import pivm.simulator.state.ApiError;

/** Rules, which are identified by position. */
final class RuleApi {
  private static final Set<String> BESIDE_OPTIONS =
      Set.of("type", "action", "macro", "enable", "comment", "pos", "digest");

  private RuleApi() {}

  static void register(Router router, Level level) {
    String all = level == Level.GROUP ? level.path : level.path + "/rules";
    String one = all + "/{pos}";
    router.get(all, OpenFile.reading(level, RuleApi::list));
    router.get(
        one,
        OpenFile.reading(
            level, file -> list(file).get(position(file)).put("pos", file.call.need("pos"))));
    router.post(all, OpenFile.writing(level, RuleApi::create));
    router.put(one, OpenFile.writing(level, RuleApi::change));
    router.delete(one, OpenFile.writing(level, file -> rules(file).remove(position(file))));
  }

  private static List<Doc> rules(OpenFile file) {
    return file.level == Level.GROUP ? file.content.groups.rows(file.call) : file.content.rules;
  }

  private static List<Doc> list(OpenFile file) {
    var rules = Rows.withDigest(rules(file));
    for (int i = 0; i < rules.size(); i++) {
      rules.get(i).put("pos", i);
    }
    return rules;
  }

  private static int position(OpenFile file) {
    Rows.checkDigest(file.call, rules(file));
    long position = file.call.number("pos", 0);
    if (position >= rules(file).size()) {
      throw ApiError.die("no rule at position " + position);
    }
    return (int) position;
  }

  /** A new rule is always the first, whatever position and digest the call has. */
  private static void create(OpenFile file) {
    var rule = Doc.of("enable", 0);
    rules(file).addFirst(rule);
    merge(file, rule);
  }

  private static void change(OpenFile file) {
    var rules = rules(file);
    int position = position(file);
    int before = (int) Math.min(file.call.number("moveto", position), rules.size());
    if (before == position) {
      merge(file, rules.get(position));
    } else {
      rules.add(before > position ? before - 1 : before, rules.remove(position));
    }
  }

  private static void merge(OpenFile file, Doc rule) {
    file.call
        .rest()
        .forEach((name, value) -> {
          if (value.isEmpty() || value.equals("-")) {
            rule.remove(name);
          } else if (isProperty(name)) {
            rule.put(name, value);
          }
        });
    Call.list(file.call.get("delete")).forEach(name -> delete(rule, name));
    // While it writes the cluster's file, Proxmox overlooks the IP version of a "dc/" alias.
    Supplier<Ruleset> datacenter = file.level.isInClusterFile() ? Ruleset::new : file::datacenter;
    RuleCheck.require(rule, file.level, new Names(file.content, datacenter, file::sdn));
  }

  private static void delete(Doc rule, String name) {
    if (!isProperty(name)) {
      throw ApiError.parameter("delete", "no such property ('" + name + "')");
    }
    if (name.equals("type") || name.equals("action")) {
      throw ApiError.parameter("delete", "unable to delete required property '" + name + "'");
    }
    rule.remove(name);
  }

  private static boolean isProperty(String name) {
    return BESIDE_OPTIONS.contains(name) || RuleLine.OPTIONS.contains(name);
  }
}
