package pivm.engine.model.firewall;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.schema.NearestName;

/**
 * Resolves what rules and IP sets name as addresses (pve-firewall, src/PVE/Firewall.pm). Not
 * thread-safe.
 */
public final class AddressNames {
  public static final String MANAGEMENT = "management";
  public static final String LOCAL_NETWORK = "local_network";

  /** The start of the name of a card's IP filter. */
  public static final String IP_FILTER = "ipfilter-";

  private static final Pattern REFERENCE =
      Pattern.compile("(\\+)?(?:(guest|dc|sdn)/)?([A-Za-z][\\w-]+)");

  private final FirewallConfig own;
  private final @Nullable AddressNames cluster;
  private final @Nullable Map<String, List<String>> sdn;
  private final NumberSet localNetwork;
  private final FirewallBackend backend;
  private final Map<String, NumberSet> sets = new HashMap<>();

  /**
   * The name of an alias or IP set.
   *
   * @param scope {@code guest}, {@code dc} or {@code sdn}; empty for the first that has the name
   */
  public record Reference(boolean isSet, String scope, String name) {
    /** Returns null if the text is no name, such as an address. */
    public static @Nullable Reference of(String text) {
      Matcher parts = REFERENCE.matcher(text);
      return parts.matches()
          ? new Reference(
              parts.group(1) != null, Objects.toString(parts.group(2), ""), parts.group(3))
          : null;
    }

    boolean allows(String wanted) {
      return scope.isEmpty() || scope.equals(wanted);
    }
  }

  /**
   * Creates the names of the cluster.
   *
   * @param sdn null if SDN's sets are unknown
   * @param subnet the node's own network, which counts unless there is an alias {@code
   *     local_network}
   */
  public AddressNames(
      FirewallConfig config, @Nullable Map<String, List<String>> sdn, NumberSet subnet) {
    this(config, sdn, subnet, FirewallBackend.IPTABLES);
  }

  public AddressNames(
      FirewallConfig config,
      @Nullable Map<String, List<String>> sdn,
      NumberSet subnet,
      FirewallBackend backend) {
    this.backend = backend;
    own = config;
    cluster = null;
    this.sdn = sdn;
    localNetwork =
        backend != FirewallBackend.EARLY_NFTABLES && config.aliases().containsKey(LOCAL_NETWORK)
            ? member(LOCAL_NETWORK)
            : subnet;
  }

  private AddressNames(FirewallConfig guest, AddressNames cluster) {
    own = guest;
    this.cluster = cluster;
    sdn = cluster.sdn;
    backend = cluster.backend;
    localNetwork = NumberSet.NONE;
  }

  /** Adds a guest's own names. */
  public AddressNames in(FirewallConfig guest) {
    return new AddressNames(guest, this);
  }

  public NumberSet localNetwork() {
    return localNetwork;
  }

  /**
   * Resolves a rule's source or destination; an empty one means all addresses.
   *
   * @return null if it may be a set of SDN, and those are unknown
   * @throws IllegalArgumentException if the name doesn't exist, or the address is invalid
   */
  public @Nullable NumberSet resolve(String text) {
    Reference reference = Reference.of(text);
    if (reference == null) {
      return text.isEmpty() ? NumberSet.ALL : Addresses.parse(text);
    }
    NumberSet found = find(reference);
    if (found == null && reference.isSet() && reference.allows("sdn")) {
      if (sdn == null) {
        return null;
      }
      List<String> networks = sdn.get(reference.name());
      found =
          networks == null
              ? null
              : NumberSet.union(networks.stream().map(Addresses::parse).toList());
    }
    if (found == null) {
      throw new IllegalArgumentException(
          "there is no " + (reference.isSet() ? "IP set " : "alias ") + text + hint(reference));
    }
    return found;
  }

  private String hint(Reference reference) {
    List<String> names = new ArrayList<>();
    for (AddressNames level = this; level != null; level = level.cluster) {
      String scope = reference.scope().isEmpty() ? "" : level.scope() + "/";
      level.own.ipsets().keySet().forEach(name -> names.add("+" + scope + name));
      level.own.aliases().keySet().forEach(name -> names.add(scope + name));
    }
    return NearestName.hint(
        (reference.isSet() ? "+" : "")
            + (reference.scope().isEmpty() ? "" : reference.scope() + "/")
            + reference.name(),
        names);
  }

  private String scope() {
    return cluster == null ? "dc" : "guest";
  }

  /** Proxmox stores the names of IP sets in lower case, but looks them up as they are written. */
  private @Nullable NumberSet find(Reference reference) {
    if (reference.allows(scope())) {
      FirewallConfig.Alias alias = own.aliases().get(reference.name().toLowerCase(Locale.ROOT));
      if (reference.isSet() && own.ipsets().containsKey(reference.name())) {
        return set(reference.name());
      }
      if (!reference.isSet() && alias != null) {
        return Addresses.parse(alias.cidr());
      }
    }
    return cluster == null ? null : cluster.find(reference);
  }

  /** Returns the members of one of the owner's IP sets; none if there is no such set. */
  public NumberSet set(String name) {
    return sets.computeIfAbsent(name, this::members);
  }

  /**
   * With iptables, the narrowest entry that has an address decides whether it is a member. With
   * nftables, any exception does.
   */
  private NumberSet members(String name) {
    FirewallConfig.IpSet set = own.ipsets().get(name);
    var nomatch = new HashMap<NumberSet, Boolean>();
    boolean nftables = backend != FirewallBackend.IPTABLES;
    var written = new HashSet<String>();
    BinaryOperator<Boolean> twice = (first, second) -> second || (nftables && first);
    for (FirewallConfig.Entry entry :
        set == null ? List.<FirewallConfig.Entry>of() : set.entries()) {
      if (nftables
          || (written.add(entry.cidr())
              && !entry.cidr().endsWith("/0")
              && !own.isDormant(name, entry))) {
        nomatch.merge(member(entry.cidr()), entry.nomatch(), twice);
      }
    }
    if (name.equals(MANAGEMENT) && (set == null || backend != FirewallBackend.EARLY_NFTABLES)) {
      nomatch.merge(localNetwork, false, twice);
    }
    return layered(nomatch);
  }

  private NumberSet layered(Map<NumberSet, Boolean> nomatch) {
    boolean nftables = backend != FirewallBackend.IPTABLES;
    var bySize = new TreeMap<BigInteger, List<NumberSet>>();
    nomatch
        .keySet()
        .forEach(one ->
            bySize
                .computeIfAbsent(nftables ? BigInteger.ONE : one.size(), _ -> new ArrayList<>())
                .add(one));
    NumberSet members = NumberSet.NONE;
    for (List<NumberSet> alike : bySize.reversed().values()) {
      members =
          members
              .or(NumberSet.union(alike))
              .minus(
                  NumberSet.union(
                      alike.stream().filter(one -> nomatch.getOrDefault(one, false)).toList()));
    }
    return members;
  }

  /** Returns the addresses of an IP set's entry; none if it has an error. */
  public NumberSet member(String cidr) {
    try {
      return cidr.isEmpty() || cidr.startsWith("+")
          ? NumberSet.NONE
          : Objects.requireNonNull(resolve(cidr));
    } catch (IllegalArgumentException skipped) {
      return NumberSet.NONE;
    }
  }
}
