package pivm.engine.kinds.firewall.order;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.AddressNames;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallEdit;
import pivm.engine.model.firewall.FirewallRule;

/** A part of a configuration that is changed by calls of its own. */
record Part(Kind kind, String name) {
  static final Part RULES = new Part(Kind.RULES, "");
  static final Part OPTIONS = new Part(Kind.OPTIONS, "");
  static final Part BLACKLIST = new Part(Kind.SET, "blacklist");

  /** Each may refer to earlier ones. */
  enum Kind {
    ALIAS,
    SET,
    GROUP,
    RULES,
    OPTIONS
  }

  static Stream<Part> all(FirewallConfig config) {
    return Stream.of(
            config.aliases().keySet().stream().map(name -> new Part(Kind.ALIAS, name)),
            config.ipsets().keySet().stream().map(name -> new Part(Kind.SET, name)),
            config.groups().keySet().stream().map(name -> new Part(Kind.GROUP, name)),
            Stream.of(RULES, OPTIONS))
        .flatMap(some -> some);
  }

  /** Returns the parts that differ, so that names exist while they are in use. */
  static List<Part> differing(FirewallConfig from, FirewallConfig to) {
    return Stream.concat(
            all(to).filter(part -> !Objects.equals(part.in(from), part.in(to))),
            all(from).filter(part -> part.in(to) == null).toList().reversed().stream())
        .toList();
  }

  /** Returns null if the configuration doesn't have it. */
  @Nullable Object in(FirewallConfig config) {
    return switch (kind) {
      case ALIAS -> config.aliases().get(name);
      case SET -> config.ipsets().get(name);
      case GROUP -> config.groups().get(name);
      case RULES -> config.rules();
      case OPTIONS -> config.options();
    };
  }

  List<FirewallRule> rules(FirewallConfig config) {
    return kind == Kind.RULES
        ? config.rules()
        : in(config) instanceof FirewallConfig.Group group ? group.rules() : List.of();
  }

  List<FirewallConfig.Entry> entries(FirewallConfig config) {
    return in(config) instanceof FirewallConfig.IpSet set ? set.entries() : List.of();
  }

  /** True if it has an effect even if nothing refers to it. */
  boolean isBuiltIn() {
    return switch (kind) {
      case ALIAS -> name.equals(AddressNames.LOCAL_NETWORK);
      case SET ->
          name.equals(AddressNames.MANAGEMENT)
              || equals(BLACKLIST)
              || name.startsWith(AddressNames.IP_FILTER);
      case GROUP -> false;
      case RULES, OPTIONS -> true;
    };
  }

  /** Returns the names that it refers to, whichever owner defines them. */
  Set<Part> references(FirewallConfig config) {
    Set<Part> names = new HashSet<>();
    entries(config).forEach(entry -> add(entry.cidr(), names));
    rules(config).forEach(rule -> add(rule, names));
    return names;
  }

  /** Returns the names that must exist before an edit. */
  static Set<Part> neededBy(FirewallEdit edit) {
    Set<Part> names = new HashSet<>();
    switch (edit.action()) {
      case ADD_RULE, SET_RULE -> add(FirewallRule.parse(edit.text()), names);
      case ADD_ENTRY -> add(FirewallConfig.Entry.parse(edit.text()).cidr(), names);
      default -> {}
    }
    return names;
  }

  /** Returns the names that any part of a configuration refers to. */
  static Set<Part> mentionedIn(FirewallConfig config) {
    Set<Part> names = new HashSet<>();
    all(config).forEach(part -> names.addAll(part.references(config)));
    return names;
  }

  static Set<Part> namedBy(FirewallRule rule) {
    Set<Part> names = new HashSet<>();
    add(rule, names);
    return names;
  }

  private static void add(FirewallRule rule, Set<Part> names) {
    if (rule.type() == FirewallRule.Type.GROUP) {
      names.add(new Part(Kind.GROUP, rule.action()));
    }
    add(rule.get(FirewallRule.Field.SOURCE), names);
    add(rule.get(FirewallRule.Field.DESTINATION), names);
  }

  private static void add(String address, Set<Part> names) {
    AddressNames.Reference name =
        address.isEmpty() || Character.isDigit(address.charAt(0))
            ? null
            : AddressNames.Reference.of(address);
    if (name != null) {
      names.add(
          new Part(name.isSet() ? Kind.SET : Kind.ALIAS, name.name().toLowerCase(Locale.ROOT)));
    }
  }
}
