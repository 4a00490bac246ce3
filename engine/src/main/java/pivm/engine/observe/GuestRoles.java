package pivm.engine.observe;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.rails.GuestRole;
import pivm.engine.rails.GuestRole.VitalService;
import pivm.proxmox.config.GuestConfig;

/**
 * Detects whether a guest hosts PIVM itself, or a server that PIVM or the cluster depends on. It
 * compares MAC addresses too, because the IP addresses of a guest without an agent may be unknown.
 *
 * @param repository the URL of the repository that the cluster follows; null for none
 * @param databases the hosts of the managers' database
 */
public record GuestRoles(@Nullable String repository, List<String> databases, LocalNetwork around) {
  private static final Pattern HOST =
      Pattern.compile("(?:[a-z+]+://)?(?:[^@/]*@)?(\\[[^]]+]|[^:/\\[]+)[:/].*");

  public GuestRoles(@Nullable String repository, LocalNetwork around) {
    this(repository, List.of(), around);
  }

  /** Network information of the machine on which PIVM runs. */
  public interface LocalNetwork {

    /** An implementation without any information. */
    LocalNetwork NONE =
        new LocalNetwork() {
          @Override
          public Set<String> cards() {
            return Set.of();
          }

          @Override
          public Map<String, String> neighbours(String node) {
            return Map.of();
          }

          @Override
          public Set<String> addresses(String host) {
            return Set.of();
          }
        };

    /** The MAC addresses of its network cards, in lower case. */
    Set<String> cards();

    /**
     * Returns the combined ARP tables of this machine and the given node, as a map from IP address
     * to MAC address.
     */
    Map<String, String> neighbours(String node);

    /**
     * Returns the IP addresses of a host name; empty if it has none, or the name can't be resolved
     * in time.
     */
    Set<String> addresses(String host);
  }

  /**
   * @param known addresses that the guest itself reports
   */
  public GuestRole of(ObservedGuest guest, Inventory inventory, Set<String> known) {
    if (guest.config() == null) {
      return GuestRole.NONE;
    }
    var servers = new TreeSet<String>();
    var dependencies = new Dependencies(inventory, Map.of(guest.vmid(), addresses(guest, known)));
    inventory.storages().values().stream()
        .flatMap(storage -> dependencies.hostsOf(storage).stream())
        .distinct()
        .filter(server -> is(guest, server, dependencies))
        .forEach(servers::add);
    String git = hostOf(repository);
    boolean isGit = git != null && is(guest, git, dependencies);
    if (isGit) {
      servers.add(git);
    }
    List<String> database =
        databases.stream().filter(host -> is(guest, host, dependencies)).toList();
    servers.addAll(database);
    VitalService served =
        !database.isEmpty() ? VitalService.DATABASE : isGit ? VitalService.GIT : null;
    return new GuestRole(runsPivm(guest) ? VitalService.PIVM : served, servers);
  }

  private Set<String> addresses(ObservedGuest guest, Collection<String> known) {
    var cards = new HashSet<String>();
    var addresses = new HashSet<>(known);
    for (NetworkCard card : NetworkCard.of(guest.config())) {

      if (card.mac() != null) {
        cards.add(card.mac().toLowerCase(Locale.ROOT));
      }
    }
    around
        .neighbours(guest.node())
        .forEach((address, card) -> {
          if (cards.contains(card)) {
            addresses.add(address);
          }
        });
    return addresses;
  }

  /**
   * Returns those of some hosts that are the guest.
   *
   * @param known addresses that the guest itself reports
   */
  public List<String> among(
      Collection<String> hosts,
      ObservedGuest guest,
      Inventory inventory,
      Collection<String> known) {
    var dependencies = new Dependencies(inventory, Map.of(guest.vmid(), addresses(guest, known)));
    return hosts.stream().filter(host -> is(guest, host, dependencies)).toList();
  }

  /** True if one of the guest's network cards belongs to this machine. */
  public boolean runsPivm(ObservedGuest guest) {
    return guest.config() != null && hasCard(guest, around.cards());
  }

  /**
   * @param cards MAC addresses in lower case
   */
  public static boolean hasCard(ObservedGuest guest, Set<String> cards) {
    GuestConfig config = guest.config();
    return config != null
        && NetworkCard.of(guest.type(), config.values()).stream()
            .map(NetworkCard::mac)
            .anyMatch(mac -> mac != null && cards.contains(mac.toLowerCase(Locale.ROOT)));
  }

  /** Returns the host in a URL or in {@code user@host:path}; null for a local folder. */
  public static @Nullable String hostOf(@Nullable String address) {
    Matcher host = HOST.matcher(address == null ? "" : address);
    return host.matches()
        ? host.group(1).replaceAll("[\\[\\]]", "").toLowerCase(Locale.ROOT)
        : null;
  }

  private boolean is(ObservedGuest guest, String host, Dependencies dependencies) {
    return dependencies.isHost(guest, host)
        || around.addresses(host).stream().anyMatch(address -> dependencies.isHost(guest, address));
  }
}
