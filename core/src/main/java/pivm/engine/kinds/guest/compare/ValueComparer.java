package pivm.engine.kinds.guest.compare;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.config.ValueComparison;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.SubKey;
import pivm.proxmox.schema.ValueKind;

/**
 * Compares a declared value with a config value. Property strings are compared part by part; {@link
 * OmittedParts} decides what happens to undeclared parts.
 *
 * @param name the key including its number, {@code net0}
 */
record ValueComparer(GuestKey key, String name, OmittedParts omitted) {

  /** Mutually exclusive parts: declaring one removes the others. */
  private static final List<Set<String>> ALTERNATIVES = List.of(Set.of("host", "mapping"));

  /** Rate limits in bytes, which Proxmox converts to MiB and stores under a different name. */
  private static final Set<String> IN_BYTES = Set.of("bps", "bps_rd", "bps_wr");

  /** The settings of a network device that determine how it is connected. */
  private static final Set<String> CONNECTION =
      Set.of("bridge", "tag", "trunks", "ip", "gw", "ip6", "gw6");

  /** True if changing this part of a network device affects its connection. */
  boolean connects(String part) {
    return key.base().equals("net") && CONNECTION.contains(part);
  }

  boolean composite() {
    return key.kind() == ValueKind.PROPERTY_STRING;
  }

  /** True if the config value already matches the declared one. */
  boolean satisfied(String declared, @Nullable String actual) {
    if (declared.equals(actual)) {
      return true;
    }
    return composite()
        ? (actual != null || defaultsOnly(declared)) && differingParts(declared, actual).isEmpty()
        : ValueComparison.same(key, declared, actual);
  }

  /**
   * A property string that contains only default values doesn't require a change, unless it adds a
   * device.
   */
  private boolean defaultsOnly(String declared) {
    return !key.numbered() && ValueComparison.normalParts(key, declared).isEmpty();
  }

  /** The names of the parts that differ, including parts to remove. */
  Set<String> differingParts(String declared, @Nullable String actual) {
    SequencedMap<String, String> wanted = ValueComparison.normalParts(key, declared);
    SequencedMap<String, String> present =
        ValueComparison.normalParts(key, actual == null ? "" : actual);
    Set<String> differing = beyond(declared, actual, OmittedParts.Handling.TAKEN_AWAY);
    for (String part : PropertyString.parseLeniently(key, declared).values().keySet()) {
      String one = wanted.get(normalName(part));
      String other = present.get(normalName(part));
      if (one == null ? other != null : !one.equals(other)) {
        differing.add(part);
      }
    }
    return differing;
  }

  static String normalName(String part) {
    return IN_BYTES.contains(part) ? "m" + part : part;
  }

  /**
   * Returns the sorted names of the undeclared parts in the current value, except parts that are
   * set to their default.
   *
   * @param handling selects the parts according to how they are handled
   */
  Set<String> beyond(String declared, @Nullable String actual, OmittedParts.Handling handling) {
    var beyond = new TreeSet<String>();
    if (actual == null || !composite()) {
      return beyond;
    }
    PropertyString wanted = PropertyString.parseLeniently(key, declared);
    Set<String> named = new HashSet<>();
    wanted.values().keySet().forEach(part -> named.add(normalName(part)));
    for (String part : PropertyString.parseLeniently(key, actual).values().keySet()) {
      if (!named.contains(normalName(part)) && handlingOf(wanted, part) == handling) {
        beyond.add(part);
      }
    }
    if (!beyond.isEmpty()) {
      Set<String> significantParts = ValueComparison.normalParts(key, actual).keySet();
      beyond.removeIf(part -> !significantParts.contains(normalName(part)));
    }
    return beyond;
  }

  private OmittedParts.Handling handlingOf(PropertyString wanted, String part) {
    return contradicted(wanted).contains(part)
        ? OmittedParts.Handling.TAKEN_AWAY
        : omitted.of(key, name, part);
  }

  /**
   * Returns the declared value, merged with those undeclared parts of the current value that may be
   * kept.
   */
  String merged(String declared, @Nullable String actual) {
    if (!composite() || actual == null) {
      return declared;
    }
    PropertyString wanted = PropertyString.parseLeniently(key, declared);
    PropertyString merged = PropertyString.parseLeniently(key, actual);
    for (String stale : contradicted(wanted)) {
      merged = merged.with(stale, null);
    }
    for (String part : beyond(declared, actual, OmittedParts.Handling.TAKEN_AWAY)) {
      merged = merged.with(part, null);
    }
    for (var part : wanted.values().entrySet()) {
      merged = merged.with(part.getKey(), part.getValue());
    }
    return merged.print();
  }

  private List<String> contradicted(PropertyString wanted) {
    List<String> stale = new ArrayList<>();
    for (Set<String> alternatives : ALTERNATIVES) {
      if (wanted.values().keySet().stream().anyMatch(alternatives::contains)) {
        stale.addAll(alternatives);
      }
    }
    gatewayWithoutAddress(wanted, "ip", "gw", stale);
    gatewayWithoutAddress(wanted, "ip6", "gw6", stale);
    return stale;
  }

  /** Proxmox rejects a gateway if the address is {@code dhcp}, {@code auto} or {@code manual}. */
  private static void gatewayWithoutAddress(
      PropertyString wanted, String address, String gateway, List<String> stale) {
    String declared = wanted.get(address);
    if (declared != null && declared.indexOf('/') < 0) {
      stale.add(gateway);
    }
  }

  @Nullable String part(@Nullable String text, String name) {
    return text == null ? null : PropertyString.parseLeniently(key, text).get(name);
  }

  /**
   * The name of a part in plans: {@code net0.tag}. If a part's name is optional in the config, only
   * the key is shown.
   */
  String path(String part) {
    SubKey bare = key.defaultPart();
    return !key.numbered() && bare != null && bare.name().equals(part) ? name : name + "." + part;
  }
}
