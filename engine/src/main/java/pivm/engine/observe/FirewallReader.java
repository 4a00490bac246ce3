package pivm.engine.observe;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallFile;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.SdnLayout;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.NetworkCard;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.files.ClusterFilesystem;

/**
 * Adds the firewall to an inventory, reading only what the inventory lacks. A configuration that
 * wasn't needed, is refused, or is on an offline node is {@link FirewallState#unread}.
 */
public final class FirewallReader {
  private static final String NOT_READ = "it wasn't read";
  private static final FirewallState.Sdn UNREAD_SDN =
      new FirewallState.Sdn(null, Map.of(), Set.of(), SdnLayout.NONE);

  private final Proxmox proxmox;
  private final Observer observer;
  private final Map<FirewallScope, FirewallConfig> configs = new ConcurrentHashMap<>();
  private final Map<FirewallScope, String> unread = new ConcurrentHashMap<>();
  private final Set<FirewallScope> partial = ConcurrentHashMap.newKeySet();
  private Map<String, FirewallState.NodeAddresses> nodes = Map.of();
  private FirewallState.Sdn sdn = UNREAD_SDN;
  private FirewallState.Unbridged unbridged = FirewallState.Unbridged.NONE;
  private Inventory inventory;

  /**
   * A whole configuration.
   *
   * @param digests by the path below the owner's: {@code options}, {@code rules}, {@code aliases},
   *     {@code ipset}, {@code ipset/NAME}, {@code groups}, {@code groups/NAME}. An empty list has
   *     none
   */
  public record Read(FirewallConfig config, Map<String, String> digests) {}

  /** With only a copy of the cluster file system, what it lacks is unknown instead of an error. */
  private static final class NoApi implements Proxmox {
    @Override
    public Response answer(ApiCall call) {
      throw new ProxmoxException.NotFound(call, "only the API tells how Proxmox reads this file");
    }

    @Override
    public void close() {}
  }

  private FirewallReader(Proxmox proxmox, Observer observer, Inventory inventory) {
    this.proxmox = observer instanceof FilesystemObserver ? new NoApi() : proxmox;
    this.observer = observer;
    this.inventory = inventory;
    FirewallState earlier = inventory.firewall();
    if (earlier == null) {
      unread.put(FirewallScope.CLUSTER, NOT_READ);
      inventory.nodes().keySet().forEach(node -> unread.put(FirewallScope.node(node), NOT_READ));
      inventory.guests().keySet().forEach(vmid -> unread.put(FirewallScope.guest(vmid), NOT_READ));
    } else {
      configs.putAll(earlier.configs());
      unread.putAll(earlier.unread());
      partial.addAll(earlier.partial());
      nodes = earlier.nodes();
      sdn = earlier.sdn();
      unbridged = earlier.unbridged();
    }
  }

  /**
   * Reads one owner's configuration as it is now.
   *
   * @param apiPath such as {@code /cluster/firewall}
   * @throws ProxmoxException if a call fails
   */
  public static Read config(Proxmox proxmox, FirewallScope scope, String apiPath) {
    var lists = new FirewallLists(proxmox, scope, apiPath);
    return new Read(lists.whole(), lists.digests());
  }

  /** Variant of {@link #config} for one of the lists that have a digest. */
  public static Read list(Proxmox proxmox, FirewallScope scope, String apiPath, String list) {
    var lists = new FirewallLists(proxmox, scope, apiPath);
    return new Read(lists.only(list), lists.digests());
  }

  /**
   * Reads what decides about the packets of the nodes and some guests. If the cluster's firewall is
   * off, that takes one call.
   */
  public static Inventory completed(
      Proxmox proxmox, Observer observer, Inventory inventory, Predicate<ObservedGuest> guests) {
    var reader = new FirewallReader(proxmox, observer, inventory);
    reader.read(List.of(FirewallScope.CLUSTER), false);
    if (!reader.state().isOff()) {
      reader.readAddresses(guests);
      reader.readRules(guests);
    }
    return reader.result();
  }

  /**
   * Variant of {@link #completed} for all guests, with their addresses even if the firewall is off.
   */
  public static Inventory everything(Proxmox proxmox, Observer observer, Inventory inventory) {
    return withBridgePorts(
        proxmox,
        observer,
        withAddresses(
            proxmox, observer, completed(proxmox, observer, inventory, _ -> true), _ -> true));
  }

  /** Adds the cards that bypass the rules which have been read. */
  public static Inventory withBridgePorts(Proxmox proxmox, Observer observer, Inventory inventory) {
    var reader = new FirewallReader(proxmox, observer, inventory);
    reader.unbridged = BridgePortReading.read(reader.proxmox, inventory, reader.state());
    return reader.result();
  }

  /** Variant of {@link #completed} for a plan that may turn the cluster's firewall on. */
  public static Inventory completedEvenIfOff(
      Proxmox proxmox, Observer observer, Inventory inventory, Predicate<ObservedGuest> guests) {
    var reader = new FirewallReader(proxmox, observer, inventory);
    reader.read(List.of(FirewallScope.CLUSTER), true);
    reader.readAddresses(guests);
    reader.readRules(guests);
    return reader.result();
  }

  /**
   * Reads some configurations whole, whatever their switches say. Skips guests and nodes that don't
   * exist.
   */
  public static Inventory whole(
      Proxmox proxmox, Observer observer, Inventory inventory, Collection<FirewallScope> owners) {
    var reader = new FirewallReader(proxmox, observer, inventory);
    reader.read(owners, true);
    return reader.result();
  }

  /** Reads no rules, only the addresses of the nodes, of SDN and of some guests. */
  public static Inventory withAddresses(
      Proxmox proxmox, Observer observer, Inventory inventory, Predicate<ObservedGuest> guests) {
    var reader = new FirewallReader(proxmox, observer, inventory);
    reader.readAddresses(guests);
    return reader.result();
  }

  /**
   * Adds the file that an earlier guest may have left under a new guest's VMID; Proxmox doesn't
   * remove it at a creation. A token that only has rights on a pool can't ask.
   */
  public static Inventory withLeftOver(
      Proxmox proxmox, Observer observer, Inventory inventory, List<GuestLocation> created) {
    var reader = new FirewallReader(proxmox, observer, inventory);
    ParallelReads.map(
        created.stream().filter(one -> inventory.wouldShow(one.vmid())).toList(),
        one -> {
          FirewallScope scope = FirewallScope.guest(one.vmid());
          FirewallConfig stored = reader.fromFile(scope);
          if (stored != null) {
            reader.configs.put(scope, stored);
          } else {
            reader.fromApi(scope, () -> scope.path(one.type(), one.node()), false);
          }
          return scope;
        });
    return reader.result();
  }

  private FirewallState state() {
    return new FirewallState(
        new HashMap<>(configs),
        new HashMap<>(unread),
        nodes,
        sdn,
        new HashSet<>(partial),
        unbridged);
  }

  private Inventory result() {
    return inventory.withFirewall(state());
  }

  private void readAddresses(Predicate<ObservedGuest> wanted) {
    if (nodes.isEmpty() && sdn.equals(UNREAD_SDN)) {
      ClusterFilesystem files = observer.files();
      nodes = new NodeAddressReading(proxmox, files, inventory).read();
      sdn =
          files != null
                  && files.text("sdn/.running-config") == null
                  && files.text("sdn/vnets.cfg") == null
              ? FirewallState.Sdn.NONE
              : new SdnAddressReading(proxmox).read(inventory.rights());
    }
    var missing = new TreeMap<>(inventory.guests());
    missing
        .values()
        .removeIf(guest -> guest.config() != null || guest.template() || !wanted.test(guest));
    if (!missing.isEmpty()) {
      var all = new TreeMap<>(inventory.guests());
      all.putAll(observer.withAddresses(inventory.withGuests(missing)).guests());
      inventory = inventory.withGuests(all);
    }
  }

  private void readRules(Predicate<ObservedGuest> wanted) {
    read(inventory.nodes().keySet().stream().map(FirewallScope::node).toList(), false);
    readNeighbours(wanted);
    List<FirewallScope> owners = new ArrayList<>();
    boolean nftables = usesNftables();
    if (nftables) {
      inventory = VersionReading.completed(proxmox, observer, inventory);
    }
    for (ObservedGuest guest : inventory.guests().values()) {
      if (!guest.template() && wanted.test(guest)) {
        List<NetworkCard> cards = NetworkCard.of(guest.config());
        if (guest.config() == null || cards.stream().anyMatch(NetworkCard::firewall)) {
          owners.add(FirewallScope.guest(guest.vmid()));
        }
        cards.stream()
            .flatMap(card -> Stream.ofNullable(card.bridge()))
            .filter(bridge -> nftables && mayBeVnet(bridge))
            .forEach(bridge -> owners.add(FirewallScope.vnet(bridge)));
      }
    }
    read(owners, false);
  }

  /** With nftables, an error in any guest's rules stops the update of its whole node. */
  private void readNeighbours(Predicate<ObservedGuest> wanted) {
    Set<String> shared =
        inventory.guests().values().stream()
            .filter(wanted)
            .map(ObservedGuest::node)
            .filter(state()::usesNftables)
            .collect(Collectors.toSet());
    read(
        inventory.guests().values().stream()
            .filter(guest -> shared.contains(guest.node()))
            .map(guest -> FirewallScope.guest(guest.vmid()))
            .toList(),
        false);
  }

  private boolean usesNftables() {
    return inventory.nodes().keySet().stream()
        .anyMatch(node ->
            configs
                .getOrDefault(FirewallScope.node(node), FirewallConfig.EMPTY)
                .isOn("nftables", false));
  }

  private boolean mayBeVnet(String bridge) {
    Map<String, List<String>> sets = sdn.sets();
    return sets == null ? !bridge.matches("vmbr\\d+") : sets.containsKey(bridge + "-all");
  }

  private void read(Collection<FirewallScope> owners, boolean whole) {
    ParallelReads.map(
        owners.stream()
            .distinct()
            .filter(scope -> isMissing(scope) || (whole && partial.contains(scope)))
            .toList(),
        scope -> {
          readOne(scope, whole);
          return scope;
        });
  }

  private boolean isMissing(FirewallScope scope) {
    return unread.containsKey(scope)
        ? NOT_READ.equals(unread.get(scope))
        : scope.level() == FirewallScope.Level.VNET && !configs.containsKey(scope);
  }

  private void readOne(FirewallScope scope, boolean whole) {
    configs.remove(scope);
    unread.remove(scope);
    partial.remove(scope);
    FirewallConfig stored = fromFile(scope);
    if (stored != null) {
      configs.put(scope, stored);
    } else if (scope.level() == FirewallScope.Level.NODE && !inventory.online(scope.id())) {
      unread.put(scope, scope.id() + " is offline");
    } else {
      fromApi(scope, () -> path(scope), whole);
    }
  }

  private void fromApi(FirewallScope scope, Supplier<String> path, boolean whole) {
    try {
      var lists = new FirewallLists(proxmox, scope, path.get());
      FirewallConfig config =
          whole ? lists.whole() : lists.effective(scope.vmid() == 0 || usesNftables());
      configs.put(scope, config);
      if (!whole
          && (scope.vmid() != 0
              || !config.isOn("enable", scope.level() == FirewallScope.Level.NODE))) {
        partial.add(scope);
      }
    } catch (ProxmoxException refused) {
      refused.rethrowIfGeneral();
      unread.put(scope, ClusterAnswers.reason(refused));
    } catch (IllegalArgumentException unreadable) {
      unread.put(scope, Objects.toString(unreadable.getMessage()));
    }
  }

  private String path(FirewallScope scope) {
    if (scope.vmid() == 0) {
      return scope.path(GuestType.LXC, "");
    }
    ObservedGuest guest = inventory.guest(scope.vmid());
    if (guest == null || !inventory.online(guest.node())) {
      throw new IllegalArgumentException(
          guest == null ? "it no longer exists" : guest.node() + " is offline");
    }
    return scope.path(guest.type(), guest.node());
  }

  /** On a node, a call takes most of a second. Returns null if only the API can tell. */
  private @Nullable FirewallConfig fromFile(FirewallScope scope) {
    ClusterFilesystem files = observer.files();
    if (files == null) {
      return null;
    }
    String text = files.text(scope.file());
    return text == null
        ? FirewallConfig.EMPTY
        : text.contains("\r") ? null : FirewallFile.parseIfRegular(text.lines().toList());
  }
}
