package pivm.engine.model.inventory;

import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.Digits;
import pivm.proxmox.config.PercentEscapes;
import pivm.proxmox.config.WordList;

/**
 * An HA affinity rule.
 *
 * @param type {@code node-affinity} or {@code resource-affinity}
 * @param services the rule's service IDs ({@code vm:100})
 * @param nodes the priority of each node, for node affinity
 * @param strict true if the services may run only on the nodes that the rule prefers
 * @param negative true if the services avoid these nodes, or each other
 * @param enabled false if HA ignores the rule
 */
public record HaRule(
    String type,
    SortedSet<String> services,
    SortedMap<String, Integer> nodes,
    boolean strict,
    boolean negative,
    boolean enabled) {
  public static final String NODE_AFFINITY = "node-affinity";
  public static final String RESOURCE_AFFINITY = "resource-affinity";

  public HaRule {
    services = Collections.unmodifiableSortedSet(new TreeSet<>(services));
    nodes = Collections.unmodifiableSortedMap(new TreeMap<>(nodes));
  }

  /**
   * Reads a rule, whose fields are the same in the API and in {@code rules.cfg} (pve-ha-manager,
   * src/PVE/HA/Rules/NodeAffinity.pm and ResourceAffinity.pm).
   */
  public static HaRule of(String type, Function<String, @Nullable String> field) {
    var nodes = new TreeMap<String, Integer>();
    for (String node : WordList.split(Objects.requireNonNullElse(field.apply("nodes"), ""))) {
      nodes.put(node.split(":", 2)[0], number(node));
    }
    String disable = field.apply("disable");
    return new HaRule(
        type,
        new TreeSet<>(WordList.split(Objects.requireNonNullElse(field.apply("resources"), ""))),
        nodes,
        BooleanText.isOn(field.apply("strict")),
        "negative".equals(field.apply("affinity")),
        disable == null || disable.equals("0"));
  }

  /** The inverse of {@link #of}. */
  public Map<String, String> fields() {
    return Map.of(
        "type",
        type,
        "resources",
        String.join(",", services),
        "nodes",
        nodes.entrySet().stream()
            .map(one -> one.getKey() + ":" + one.getValue())
            .collect(Collectors.joining(",")),
        "strict",
        strict ? "1" : "0",
        "affinity",
        negative ? "negative" : "positive",
        "disable",
        enabled ? "0" : "1");
  }

  /** Returns the VMID in a service ID; 0 if there is none. */
  public static int guestOf(String service) {
    return number(service);
  }

  private static int number(String pair) {
    String[] parts = pair.split(":", 2);
    return parts.length == 2 && Digits.only(parts[1], 9) ? Integer.parseInt(parts[1]) : 0;
  }

  public boolean ofNodes() {
    return type.equals(NODE_AFFINITY);
  }

  public HaRule withServices(SortedSet<String> others) {
    return new HaRule(type, others, nodes, strict, negative, enabled);
  }

  /** True if the services must run on different nodes. */
  public boolean apart() {
    return negative && !ofNodes();
  }

  /** True if a rule for nodes wants its services on this node. */
  public boolean prefers(String node) {
    return nodes.containsKey(node) != negative;
  }

  /** Proxmox decodes a comment that it receives as if it came from its file. */
  public static String encodedComment(String text) {
    return PercentEscapes.encode(text, one -> one >= ' ' && one != '%');
  }
}
