package pivm.engine.kinds.firewall;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.GuestChoice;
import pivm.engine.model.firewall.FirewallConfig.Entry;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.MaintainedSet;
import pivm.engine.model.firewall.RuleSpelling;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.GuestSelector;
import pivm.engine.model.manifest.NetworkCard;
import pivm.proxmox.config.Subnet;

/**
 * Finds the entries of the sets that PIVM maintains. An entry's comment names its guest or node, so
 * that it can stay while that member can't be read.
 */
final class SetMembers {
  private static final String LEASED = ", from IPAM";
  private static final Pattern GUEST = Pattern.compile("guest (\\d{3,9})\\b");

  private final Inventory inventory;
  private final FirewallState state;
  private final Set<Integer> restored;
  private final Map<String, ObservedGuest> renamed;
  private final Map<String, List<ObservedGuest>> byName;
  private final Map<MaintainedSet, Members> known = new HashMap<>();
  private final Map<MaintainedSet, List<ObservedGuest>> selections = new HashMap<>();

  /**
   * @param unread the members whose addresses couldn't be read
   * @param automatic the members with a card that has neither a static address nor one in IPAM
   */
  record Members(List<Entry> entries, Set<String> unread, Set<String> automatic) {
    boolean isEmpty() {
      return entries.isEmpty() && unread.isEmpty() && automatic.isEmpty();
    }
  }

  /**
   * @param inventory as it is after the plan
   * @param restored the guests that the plan restores; only their backups know their tags and names
   * @param renamed the guests that were renamed by hand, by their declared names
   */
  SetMembers(
      Inventory inventory,
      FirewallState state,
      Set<Integer> restored,
      Map<String, ObservedGuest> renamed) {
    this.renamed = renamed;
    this.restored = restored;
    this.inventory = inventory;
    this.state = state;
    byName =
        inventory.guests().values().stream()
            .collect(Collectors.groupingBy(guest -> guest.name().toLowerCase(Locale.ROOT)));
  }

  /** Returns 0 unless the entry stands for a guest. */
  static int vmid(Entry entry) {
    Matcher guest = GUEST.matcher(entry.comment());
    return guest.lookingAt() ? Integer.parseInt(guest.group(1)) : 0;
  }

  /** Returns a set's entries, with those of its old ones that can't be checked. */
  List<Entry> entries(MaintainedSet set, List<Entry> old) {
    Members members = of(set);
    return Stream.concat(
            members.entries.stream(),
            old.stream()
                .filter(one -> {
                  String member = one.comment().replace(LEASED, "");
                  return members.unread.contains(member)
                      || isHidden(one)
                      || stillHas(renamed(set), one)
                      || restored.contains(vmid(one))
                      || (one.comment().endsWith(LEASED) && members.automatic.contains(member));
                }))
        .toList();
  }

  /**
   * Returns the guest that has the set's name in its manifest entry alone; null if there is none.
   */
  @Nullable ObservedGuest renamed(MaintainedSet set) {
    return !set.isNodes()
            && set.guests() instanceof GuestSelector.Name(String name)
            && named(set).isEmpty()
        ? renamed.get(name)
        : null;
  }

  /** A guest with another name may be a stranger with that VMID, so it only keeps what it had. */
  private boolean stillHas(@Nullable ObservedGuest guest, Entry entry) {
    if (guest == null || guest.vmid() != vmid(entry)) {
      return false;
    }
    var own = new Members(new ArrayList<>(), new TreeSet<>(), new TreeSet<>());
    add(guest, own);
    return guest.config() == null || own.entries.contains(entry);
  }

  private boolean isHidden(Entry entry) {
    int vmid = vmid(entry);
    return vmid != 0 && inventory.guest(vmid) == null && !inventory.wouldShow(vmid);
  }

  Members of(MaintainedSet set) {
    return known.computeIfAbsent(set, this::find);
  }

  private Members find(MaintainedSet set) {
    var members = new Members(new ArrayList<>(), new TreeSet<>(), new TreeSet<>());
    if (set.isNodes()) {
      inventory.nodes().keySet().forEach(node -> add(node, members));
      return members;
    }
    selected(set).forEach(guest -> add(guest, members));
    if (named(set).isEmpty() && !inventory.rights().seesAllGuests()) {
      members.unread.add("the guests that PIVM may not see");
    }
    return members;
  }

  Set<Integer> guests(Set<MaintainedSet> sets) {
    return sets.stream()
        .filter(set -> !set.isNodes())
        .flatMap(set -> Stream.concat(selected(set).stream(), Stream.ofNullable(renamed(set))))
        .map(ObservedGuest::vmid)
        .collect(Collectors.toSet());
  }

  private List<ObservedGuest> selected(MaintainedSet set) {
    List<GuestSelector> selector = List.of(set.guests());
    return selections.computeIfAbsent(
        set,
        _ ->
            (named(set).isEmpty() ? inventory.guests().values() : named(set))
                .stream()
                    .filter(guest ->
                        !guest.template()
                            && !guest.rehearsalCopy()
                            && GuestChoice.any(selector, guest))
                    .toList());
  }

  /** Returns the guests that a set names by name or VMID. */
  private List<ObservedGuest> named(MaintainedSet set) {
    return switch (set.guests()) {
      case GuestSelector.Name(String name) -> byName.getOrDefault(name, List.of());
      case GuestSelector.Vmid(int vmid) -> Stream.ofNullable(inventory.guest(vmid)).toList();
      default -> List.of();
    };
  }

  private void add(ObservedGuest guest, Members members) {
    String name = FirewallScope.guest(guest.vmid()).toString();
    if (guest.config() == null) {
      members.unread.add(name);
    }
    for (NetworkCard card : NetworkCard.of(guest.config())) {
      card.networks().forEach(one -> members.entries.add(entry(one.address(), name)));
      List<Subnet> leased =
          state.sdn().leases().getOrDefault(Objects.toString(card.mac()), List.of()).stream()
              .filter(one -> card.automatic().contains(one.isV6() ? "ip6" : "ip"))
              .toList();
      leased.forEach(one -> members.entries.add(entry(one.address(), name + LEASED)));
      if (leased.isEmpty() && !card.automatic().isEmpty()) {
        members.automatic.add(name);
      }
    }
  }

  private void add(String node, Members members) {
    String name = FirewallScope.node(node).toString();
    FirewallState.NodeAddresses addresses = state.nodes().get(node);
    if (addresses == null || addresses.interfaces().isEmpty()) {
      members.unread.add(name);
    }
    if (addresses != null) {
      members.entries.add(entry(addresses.address(), name));
      addresses
          .interfaces()
          .forEach(one -> members.entries.add(entry(one.address().address(), name)));
    }
  }

  private static Entry entry(String address, String member) {
    return new Entry(RuleSpelling.address(address), false, member);
  }
}
