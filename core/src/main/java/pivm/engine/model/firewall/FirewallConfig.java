package pivm.engine.model.firewall;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The firewall configuration of the cluster, a node, a guest or a vnet. Names are keys in lower
 * case, and a missing comment is empty.
 *
 * @param options the options that are set, as Proxmox writes them
 * @param dormant the rules that Proxmox skips although they are valid, because a file that was
 *     edited by hand defines their alias or IP set further down. Any write reorders the file, and
 *     so puts them into effect
 * @param dormantEntries the entries that Proxmox skips for the same reason, by IP set
 */
public record FirewallConfig(
    Map<String, String> options,
    Map<String, Alias> aliases,
    Map<String, IpSet> ipsets,
    Map<String, Group> groups,
    List<FirewallRule> rules,
    Set<FirewallRule> dormant,
    Map<String, Set<Entry>> dormantEntries) {
  public static final FirewallConfig EMPTY =
      new FirewallConfig(Map.of(), Map.of(), Map.of(), Map.of(), List.of());

  /**
   * @param name in its own letter case
   */
  public record Alias(String name, String cidr, String comment) {}

  /** A named set of networks. */
  public record IpSet(String comment, List<Entry> entries) {
    public IpSet {
      entries = List.copyOf(entries);
    }
  }

  /**
   * @param cidr an address, a network or an alias
   * @param nomatch true if the entry is an exception from a wider one
   */
  public record Entry(String cidr, boolean nomatch, String comment) {
    /** Parses {@code !10.0.0.5 # comment}. */
    public static Entry parse(String line) {
      String[] halves = line.strip().split("#", 2);
      boolean nomatch = halves[0].startsWith("!");
      return new Entry(
          halves[0].substring(nomatch ? 1 : 0).strip(),
          nomatch,
          halves.length == 1 ? "" : halves[1].strip());
    }

    @Override
    public String toString() {
      return (nomatch ? "!" : "") + cidr + (comment.isEmpty() ? "" : " # " + comment);
    }
  }

  /** A security group. */
  public record Group(String comment, List<FirewallRule> rules) {
    public Group {
      rules = List.copyOf(rules);
    }
  }

  public FirewallConfig {
    options = Collections.unmodifiableMap(new TreeMap<>(options));
    aliases = Collections.unmodifiableMap(new TreeMap<>(aliases));
    ipsets = Collections.unmodifiableMap(new TreeMap<>(ipsets));
    groups = Collections.unmodifiableMap(new TreeMap<>(groups));
    rules = List.copyOf(rules);
    dormant = Set.copyOf(dormant);
    dormantEntries = Map.copyOf(dormantEntries);
  }

  /** Variant for a configuration that the API has written. */
  public FirewallConfig(
      Map<String, String> options,
      Map<String, Alias> aliases,
      Map<String, IpSet> ipsets,
      Map<String, Group> groups,
      List<FirewallRule> rules) {
    this(options, aliases, ipsets, groups, rules, Set.of(), Map.of());
  }

  /** The cluster's {@code enable} may also be the time at which a trial minute began. */
  public boolean isOn(String option, boolean byDefault) {
    String value = options.get(option);
    return value == null ? byDefault : !value.equals("0");
  }

  /** Returns the action for the packets that no rule matches. */
  public String policy(FirewallRule.Type direction) {
    return options.getOrDefault(
        "policy_" + direction.name().toLowerCase(Locale.ROOT),
        direction == FirewallRule.Type.IN ? FirewallRule.DROP : FirewallRule.ACCEPT);
  }

  public FirewallConfig withOptions(Map<String, String> others) {
    return new FirewallConfig(others, aliases, ipsets, groups, rules);
  }

  public FirewallConfig withAliases(Map<String, Alias> others) {
    return new FirewallConfig(options, others, ipsets, groups, rules);
  }

  public FirewallConfig withIpsets(Map<String, IpSet> others) {
    return new FirewallConfig(options, aliases, others, groups, rules);
  }

  public FirewallConfig withGroups(Map<String, Group> others) {
    return new FirewallConfig(options, aliases, ipsets, others, rules);
  }

  public FirewallConfig withRules(List<FirewallRule> others) {
    return new FirewallConfig(options, aliases, ipsets, groups, others);
  }

  public FirewallConfig withDormant(Set<FirewallRule> others) {
    return new FirewallConfig(options, aliases, ipsets, groups, rules, others, dormantEntries);
  }

  public FirewallConfig withDormantEntries(Map<String, Set<Entry>> others) {
    return new FirewallConfig(options, aliases, ipsets, groups, rules, dormant, others);
  }

  public boolean isDormant(String set, Entry entry) {
    return dormantEntries.getOrDefault(set, Set.of()).contains(entry);
  }
}
