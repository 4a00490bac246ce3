package pivm.engine.observe;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.firewall.AddressNames;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.FirewallScope;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.json.Json;

/** Reads the options and lists of one firewall configuration over the API. */
final class FirewallLists {
  private final Proxmox proxmox;
  private final FirewallScope scope;
  private final String path;
  private final Map<String, String> digests = new ConcurrentHashMap<>();
  private final Map<FirewallRule, Json.Obj> errors = new ConcurrentHashMap<>();
  private final Map<String, Set<FirewallConfig.Entry>> unresolved = new ConcurrentHashMap<>();

  FirewallLists(Proxmox proxmox, FirewallScope scope, String path) {
    this.proxmox = proxmox;
    this.scope = scope;
    this.path = path;
  }

  Map<String, String> digests() {
    return Map.copyOf(digests);
  }

  /** Reads one list. Those of IP sets and groups only have their names and comments. */
  FirewallConfig only(String list) {
    FirewallConfig none = FirewallConfig.EMPTY;
    String name = list.substring(list.indexOf('/') + 1);
    return switch (list) {
      case "options" -> options();
      case "rules" -> none.withRules(rules(list));
      case "aliases" -> none.withAliases(aliases());
      case "ipset" ->
          none.withIpsets(
              named(
                  list,
                  "name",
                  _ -> true,
                  (_, comment) -> new FirewallConfig.IpSet(comment, List.of())));
      case "groups" ->
          none.withGroups(
              named(
                  list,
                  "group",
                  _ -> true,
                  (_, comment) -> new FirewallConfig.Group(comment, List.of())));
      default ->
          list.startsWith("ipset/")
              ? none.withIpsets(Map.of(name, ipset(list, "")))
              : none.withGroups(Map.of(name, new FirewallConfig.Group("", rules(list))));
    };
  }

  FirewallConfig whole() {
    return rest(options(), true);
  }

  /**
   * Leaves out what has no effect.
   *
   * @param allNames true to read even the aliases and IP sets that the owner's rules don't name
   */
  FirewallConfig effective(boolean allNames) {
    FirewallConfig options = options();
    return options.isOn("enable", scope.level() == FirewallScope.Level.NODE)
        ? rest(options, allNames)
        : options;
  }

  private FirewallConfig options() {
    Json.Obj answer = proxmox.call(ApiCall.get(path + "/options")).asObject();
    note("options", answer);
    var options = new HashMap<String, String>();
    answer
        .without("digest")
        .members()
        .keySet()
        .forEach(key -> options.put(key, answer.text(key, "")));
    return FirewallConfig.EMPTY.withOptions(options);
  }

  private FirewallConfig rest(FirewallConfig options, boolean whole) {
    FirewallConfig config = options.withRules(rules("rules"));
    if (scope.equals(FirewallScope.CLUSTER)) {
      config =
          config.withGroups(
              named(
                  "groups",
                  "group",
                  _ -> true,
                  (list, comment) -> new FirewallConfig.Group(comment, rules(list))));
    } else if (scope.vmid() == 0) {
      return config;
    }
    List<String> used = new ArrayList<>();
    config
        .rules()
        .forEach(rule ->
            used.addAll(
                List.of(
                    rule.get(FirewallRule.Field.SOURCE),
                    rule.get(FirewallRule.Field.DESTINATION))));
    Set<String> sets = ownNames(used, true);
    config =
        config.withIpsets(
            named(
                "ipset",
                "name",
                name -> whole || sets.contains(name) || name.startsWith(AddressNames.IP_FILTER),
                this::ipset));
    config.ipsets().values().forEach(set -> set.entries().forEach(one -> used.add(one.cidr())));
    return withDormant(
        whole || !ownNames(used, false).isEmpty() ? config.withAliases(aliases()) : config);
  }

  /** Returns the names that may be the owner's own IP sets, or its aliases. */
  private Set<String> ownNames(List<String> texts, boolean sets) {
    List<String> scopes = List.of("", scope.vmid() == 0 ? "dc" : "guest");
    return texts.stream()
        .flatMap(text -> Stream.ofNullable(AddressNames.Reference.of(text)))
        .filter(one -> one.isSet() == sets && scopes.contains(one.scope()))
        .map(one -> sets ? one.name() : one.name().toLowerCase(Locale.ROOT))
        .collect(Collectors.toSet());
  }

  /** A rule or entry is dormant if Proxmox misses a name that the same file defines. */
  private FirewallConfig withDormant(FirewallConfig config) {
    var dormant = new HashSet<FirewallRule>();
    errors.forEach((rule, its) -> {
      List<String> missed =
          rule.fields().keySet().stream()
              .filter(field -> its.text(field.parameter(), "").contains("no such"))
              .map(rule::get)
              .toList();
      if (ownNames(missed, true).stream().anyMatch(config.ipsets()::containsKey)
          || ownNames(missed, false).stream().anyMatch(config.aliases()::containsKey)) {
        dormant.add(rule);
      }
    });
    unresolved
        .values()
        .forEach(entries ->
            entries.removeIf(one ->
                ownNames(List.of(one.cidr()), false).stream()
                    .noneMatch(config.aliases()::containsKey)));
    unresolved.values().removeIf(Set::isEmpty);
    return config.withDormant(dormant).withDormantEntries(unresolved);
  }

  private <T> Map<String, T> named(
      String list, String key, Predicate<String> wanted, BiFunction<String, String, T> read) {
    return ParallelReads.map(
            rows(list).stream().filter(row -> wanted.test(row.text(key, ""))).toList(),
            row ->
                Map.entry(
                    row.text(key, ""),
                    read.apply(list + "/" + row.text(key, ""), row.text("comment", ""))))
        .stream()
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  private FirewallConfig.IpSet ipset(String list, String comment) {
    List<FirewallConfig.Entry> entries = new ArrayList<>();
    for (Json.Obj row : rows(list)) {
      entries.add(
          new FirewallConfig.Entry(
              row.text("cidr", ""), row.flag("nomatch"), row.text("comment", "")));
      if (row.get("errors").asObject().text("cidr", "").contains("no such")) {
        unresolved
            .computeIfAbsent(list.substring(list.indexOf('/') + 1), _ -> new HashSet<>())
            .add(entries.getLast());
      }
    }
    return new FirewallConfig.IpSet(comment, entries);
  }

  /** A line that is no alias is listed without a name. */
  private Map<String, FirewallConfig.Alias> aliases() {
    var aliases = new HashMap<String, FirewallConfig.Alias>();
    for (Json.Obj row : rows("aliases")) {
      String name = row.text("name");
      if (name != null) {
        aliases.put(
            name.toLowerCase(Locale.ROOT),
            new FirewallConfig.Alias(name, row.text("cidr", ""), row.text("comment", "")));
      }
    }
    return aliases;
  }

  private List<FirewallRule> rules(String list) {
    List<FirewallRule> rules = new ArrayList<>();
    for (Json.Obj row : rows(list)) {
      rules.add(FirewallRule.of(row::text));
      if (row.has("errors")) {
        errors.put(rules.getLast(), row.get("errors").asObject());
      }
    }
    return rules;
  }

  private List<Json.Obj> rows(String list) {
    List<Json.Obj> rows = proxmox.call(ApiCall.get(path + "/" + list)).objects();
    rows.stream().findFirst().ifPresent(row -> note(list, row));
    return rows;
  }

  private void note(String list, Json.Obj row) {
    if (row.has("digest")) {
      digests.put(list, row.text("digest", ""));
    }
  }
}
