package pivm.engine.model.firewall;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import pivm.proxmox.ApiCall;

/**
 * One call that changes a firewall configuration (pve-firewall, src/PVE/API2/Firewall).
 *
 * @param name the alias, IP set or group; empty for the owner's own rules and options
 * @param text a rule or entry, an alias's address, a comment, a new name, or options as lines of
 *     {@code NAME=VALUE}; an option without a value is removed
 * @param target the position of a moved rule after the move
 * @param preparing true if it has no effect, and only prepares the next edit
 */
public record FirewallEdit(
    Action action, String name, String text, int position, int target, boolean preparing) {
  public static final String OPTIONS = "options";
  public static final String RULES = "rules";
  public static final String ALIASES = "aliases";
  public static final String SETS = "ipset";
  public static final String GROUPS = "groups";

  /** Journals store these names. */
  public enum Action {
    SET_OPTIONS,
    ADD_ALIAS,
    SET_ALIAS,
    DELETE_ALIAS,
    ADD_SET,
    COMMENT_SET,
    RENAME_SET,
    DELETE_SET,
    ADD_ENTRY,
    SET_ENTRY,
    DELETE_ENTRY,
    ADD_GROUP,
    COMMENT_GROUP,
    DELETE_GROUP,
    /** Proxmox puts a new rule first, and ignores the digest. */
    ADD_RULE,
    MOVE_RULE,
    SET_RULE,
    DELETE_RULE
  }

  public static FirewallEdit of(Action action, String name, String text) {
    return new FirewallEdit(action, name, text, 0, 0, false);
  }

  public static FirewallEdit setting(Map<String, String> options) {
    return of(
        Action.SET_OPTIONS,
        "",
        new TreeMap<>(options)
            .entrySet().stream()
                .map(one -> one.getKey() + "=" + one.getValue())
                .collect(Collectors.joining("\n")));
  }

  public FirewallEdit asPreparation() {
    return new FirewallEdit(action, name, text, position, target, true);
  }

  /** Returns the options that it changes. */
  public Map<String, String> options() {
    var options = new TreeMap<String, String>();
    if (action == Action.SET_OPTIONS) {
      text.lines().map(line -> line.split("=", 2)).forEach(one -> options.put(one[0], one[1]));
    }
    return options;
  }

  /** Returns the path, below the owner's, of the list whose digest guards the call. */
  public String list() {
    return switch (action) {
      case SET_OPTIONS -> OPTIONS;
      case ADD_ALIAS, SET_ALIAS, DELETE_ALIAS -> ALIASES;
      case ADD_SET, COMMENT_SET, RENAME_SET, DELETE_SET -> SETS;
      case ADD_ENTRY, SET_ENTRY, DELETE_ENTRY -> SETS + "/" + name;
      case ADD_GROUP, COMMENT_GROUP, DELETE_GROUP -> GROUPS;
      case ADD_RULE, MOVE_RULE, SET_RULE, DELETE_RULE ->
          name.isEmpty() ? RULES : GROUPS + "/" + name;
    };
  }

  public boolean takesDigest() {
    return switch (action) {
      case ADD_ALIAS, ADD_SET, DELETE_SET, ADD_ENTRY, ADD_GROUP, DELETE_GROUP, ADD_RULE -> false;
      default -> true;
    };
  }

  /**
   * @param owner such as {@code /cluster/firewall}
   */
  public ApiCall call(String owner) {
    String list = owner + "/" + list();
    FirewallConfig.Entry entry = FirewallConfig.Entry.parse(text);
    return switch (action) {
      case SET_OPTIONS -> with(ApiCall.put(list), options());
      case ADD_ALIAS ->
          commented(
              ApiCall.post(list).with("name", name).with("cidr", entry.cidr()), entry.comment());
      // Newer versions keep a comment that isn't sent (pve-firewall, API2/Firewall/Aliases.pm).
      case SET_ALIAS ->
          ApiCall.put(list + "/" + name)
              .with("cidr", entry.cidr())
              .with("comment", entry.comment());
      case DELETE_ALIAS, DELETE_GROUP -> ApiCall.delete(list + "/" + name);
      case ADD_SET -> commented(ApiCall.post(list).with("name", name), text);
      case COMMENT_SET ->
          ApiCall.post(list).with("name", name).with("rename", name).with("comment", text);
      case RENAME_SET -> ApiCall.post(list).with("name", text).with("rename", name);
      case DELETE_SET -> ApiCall.delete(list + "/" + name).with("force", true);
      case ADD_ENTRY -> with(ApiCall.post(list).with("cidr", entry.cidr()), entry);
      case SET_ENTRY -> with(ApiCall.put(list + "/" + entry.cidr()), entry);
      case DELETE_ENTRY -> ApiCall.delete(list + "/" + entry.cidr());
      case ADD_GROUP -> commented(ApiCall.post(list).with("group", name), text);
      case COMMENT_GROUP ->
          ApiCall.post(list).with("group", name).with("rename", name).with("comment", text);
      case ADD_RULE -> with(ApiCall.post(list), FirewallRule.parse(text).parameters());
      // Proxmox counts the positions before the move.
      case MOVE_RULE ->
          ApiCall.put(list + "/" + position)
              .with("moveto", target > position ? target + 1L : target);
      case SET_RULE -> with(ApiCall.put(list + "/" + position), wholeRule());
      case DELETE_RULE -> ApiCall.delete(list + "/" + position);
    };
  }

  /** An update keeps the fields that it doesn't mention. */
  private Map<String, String> wholeRule() {
    var all = new TreeMap<>(Map.of("macro", "", "comment", ""));
    for (FirewallRule.Field field : FirewallRule.Field.values()) {
      all.put(field.parameter(), "");
    }
    all.putAll(FirewallRule.parse(text).parameters());
    return all;
  }

  private static ApiCall with(ApiCall call, Map<String, String> values) {
    var all = new TreeMap<>(values);
    all.put(
        "delete",
        values.keySet().stream()
            .filter(key -> "".equals(values.get(key)))
            .collect(Collectors.joining(",")));
    all.values().removeIf(String::isEmpty);
    return new ApiCall(call.method(), call.path(), all);
  }

  private static ApiCall with(ApiCall call, FirewallConfig.Entry entry) {
    return commented(entry.nomatch() ? call.with("nomatch", true) : call, entry.comment());
  }

  private static ApiCall commented(ApiCall call, String comment) {
    return comment.isEmpty() ? call : call.with("comment", comment);
  }
}
