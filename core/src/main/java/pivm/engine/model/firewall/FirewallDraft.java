package pivm.engine.model.firewall;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import pivm.engine.model.firewall.FirewallConfig.Entry;

/** A configuration that edits change as they would in Proxmox, without a copy for each of them. */
public final class FirewallDraft {
  private final Map<String, String> options;
  private final Map<String, FirewallConfig.Alias> aliases;
  private final Map<String, String> setComments = new HashMap<>();
  private final Map<String, String> groupComments = new HashMap<>();
  private final Map<String, Map<String, Entry>> entries = new HashMap<>();
  private final Map<String, List<FirewallRule>> rules = new HashMap<>();

  public FirewallDraft(FirewallConfig config) {
    options = new HashMap<>(config.options());
    aliases = new HashMap<>(config.aliases());
    rules("").addAll(config.rules());
    config
        .ipsets()
        .forEach((name, set) -> {
          setComments.put(name, set.comment());
          set.entries().forEach(one -> entries(name).putIfAbsent(one.cidr(), one));
        });
    config
        .groups()
        .forEach((name, group) -> {
          groupComments.put(name, group.comment());
          rules(name).addAll(group.rules());
        });
  }

  public static FirewallConfig after(FirewallConfig config, List<FirewallEdit> edits) {
    var draft = new FirewallDraft(config);
    edits.forEach(draft::apply);
    return draft.config();
  }

  /** Returns a configuration as any write leaves it, so that it can be compared. */
  public static FirewallConfig rewritten(FirewallConfig config) {
    return new FirewallDraft(config).config();
  }

  private Map<String, Entry> entries(String set) {
    return entries.computeIfAbsent(set, _ -> new TreeMap<>());
  }

  private List<FirewallRule> rules(String group) {
    return rules.computeIfAbsent(group, _ -> new ArrayList<>());
  }

  public void apply(FirewallEdit edit) {
    String name = edit.name();
    Entry entry = Entry.parse(edit.text());
    switch (edit.action()) {
      case SET_OPTIONS ->
          edit.options()
              .forEach(
                  (key, value) -> options.compute(key, (_, _) -> value.isEmpty() ? null : value));
      case ADD_ALIAS, SET_ALIAS ->
          aliases.put(
              name.toLowerCase(Locale.ROOT),
              new FirewallConfig.Alias(name, entry.cidr(), entry.comment()));
      case DELETE_ALIAS -> aliases.remove(name);
      case ADD_SET, COMMENT_SET -> setComments.put(name, edit.text());
      case RENAME_SET -> {
        setComments.put(edit.text(), setComments.remove(name));
        entries.put(edit.text(), entries(name));
        entries.remove(name);
      }
      case DELETE_SET -> {
        setComments.remove(name);
        entries.remove(name);
      }
      case ADD_ENTRY, SET_ENTRY -> entries(name).put(entry.cidr(), entry);
      case DELETE_ENTRY -> entries(name).remove(entry.cidr());
      case ADD_GROUP, COMMENT_GROUP -> groupComments.put(name, edit.text());
      case DELETE_GROUP -> groupComments.remove(name);
      case ADD_RULE -> rules(name).addFirst(FirewallRule.parse(edit.text()));
      case MOVE_RULE -> rules(name).add(edit.target(), rules(name).remove(edit.position()));
      case SET_RULE -> rules(name).set(edit.position(), FirewallRule.parse(edit.text()));
      case DELETE_RULE -> rules(name).remove(edit.position());
    }
  }

  /** Returns a view of the items in an edit's {@linkplain FirewallEdit#list list}. */
  private Collection<?> items(FirewallEdit edit) {
    return switch (edit.list()) {
      case FirewallEdit.OPTIONS -> options.entrySet();
      case FirewallEdit.ALIASES -> aliases.entrySet();
      case FirewallEdit.SETS -> setComments.entrySet();
      case FirewallEdit.GROUPS -> groupComments.entrySet();
      default ->
          edit.list().startsWith(FirewallEdit.SETS)
              ? entries(edit.name()).entrySet()
              : rules(edit.name());
    };
  }

  /** Returns the length of an edit's list. */
  public int size(FirewallEdit edit) {
    return items(edit).size();
  }

  /** True if an edit's list is the same in another configuration. */
  @SuppressWarnings("UndefinedEquals") // Both are sets, or both are lists.
  public boolean agrees(FirewallEdit edit, FirewallConfig other) {
    return items(edit).equals(new FirewallDraft(other).items(edit));
  }

  /** Returns the rule that an edit moves, replaces or deletes. */
  public FirewallRule rule(FirewallEdit edit) {
    return rules(edit.name()).get(edit.position());
  }

  public FirewallConfig config() {
    var sets = new HashMap<String, FirewallConfig.IpSet>();
    setComments.forEach((name, comment) ->
        sets.put(name, new FirewallConfig.IpSet(comment, List.copyOf(entries(name).values()))));
    var groups = new HashMap<String, FirewallConfig.Group>();
    groupComments.forEach(
        (name, comment) -> groups.put(name, new FirewallConfig.Group(comment, rules(name))));
    return new FirewallConfig(options, aliases, sets, groups, rules(""));
  }
}
