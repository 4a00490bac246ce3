package pivm.engine.rails.move;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedSet;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.HaRule;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.GuestSelector;
import pivm.engine.model.operation.OperationCalls;

/**
 * Groups of guests that can stand in for each other. Guests form a group if the same value of
 * {@code groups} selects them, if they share an entry, if their names only differ in a trailing
 * number, or if an HA rule keeps them apart.
 */
public final class GuestGroups {
  private final Map<Integer, List<SortedSet<Integer>>> byMember = new HashMap<>();

  /**
   * @param implied selects the guests that can be in a group which {@code groups} doesn't declare
   */
  public GuestGroups(
      GuestRelations declared, Inventory inventory, Predicate<ObservedGuest> implied) {
    Collection<ObservedGuest> all = inventory.guests().values();
    for (GuestSelector selector : declared.groups()) {
      add(
          all.stream()
              .filter(one ->
                  selector.selects(one.vmid(), one.name(), one.tags(), one.pool(), one.node())));
    }
    List<ObservedGuest> guests = all.stream().filter(implied).toList();
    addAlike(guests, GuestGroups::stem);
    addAlike(
        guests,
        guest -> {
          DesiredGuest entry = declared.entries().guest(guest.vmid());
          return entry == null ? null : entry.place();
        });
    for (HaRule rule : inventory.cluster().haRules().values()) {
      if (rule.apart() && rule.enabled()) {
        add(
            guests.stream()
                .filter(guest ->
                    rule.services()
                        .contains(OperationCalls.serviceId(guest.type(), guest.vmid()))));
      }
    }
  }

  /**
   * Returns a name without its trailing number; null if there is no such number, or if the number
   * is the VMID.
   */
  private static @Nullable String stem(ObservedGuest guest) {
    String host = guest.name().toLowerCase(Locale.ROOT).split("\\.", 2)[0];
    String stem = host.replaceFirst("-?\\d+$", "");
    return stem.equals(host) || host.endsWith(Integer.toString(guest.vmid())) ? null : stem;
  }

  private void addAlike(
      List<ObservedGuest> guests, Function<ObservedGuest, @Nullable Object> trait) {
    var alike = new HashMap<Object, List<ObservedGuest>>();
    for (ObservedGuest guest : guests) {
      Object shared = trait.apply(guest);
      if (shared != null) {
        alike.computeIfAbsent(shared, _ -> new ArrayList<>()).add(guest);
      }
    }
    alike.values().forEach(group -> add(group.stream()));
  }

  private void add(Stream<ObservedGuest> guests) {
    SortedSet<Integer> members =
        guests.map(ObservedGuest::vmid).collect(Collectors.toCollection(TreeSet::new));
    if (members.size() > 1) {
      members.forEach(vmid -> byMember.computeIfAbsent(vmid, _ -> new ArrayList<>()).add(members));
    }
  }

  /** Returns the other members of the groups that a guest belongs to. */
  public SortedSet<Integer> others(int vmid) {
    var others = new TreeSet<Integer>();
    byMember.getOrDefault(vmid, List.of()).forEach(others::addAll);
    others.remove(vmid);
    return others;
  }

  /** True if two guests are in the same group. */
  public boolean together(int one, int other) {
    return byMember.getOrDefault(one, List.of()).stream().anyMatch(group -> group.contains(other));
  }

  /**
   * Returns the guests that a guest has to wait for: the most recently planned guest in each of its
   * groups.
   *
   * @param planned the guests before it, in their order
   */
  public SortedSet<Integer> before(int vmid, SequencedSet<Integer> planned) {
    return first(vmid, planned.reversed());
  }

  /** Returns the first of these guests in each group that a guest belongs to. */
  public SortedSet<Integer> first(int vmid, SequencedSet<Integer> guests) {
    var first = new TreeSet<Integer>();
    for (SortedSet<Integer> group : byMember.getOrDefault(vmid, List.of())) {
      guests.stream().filter(one -> group.contains(one)).findFirst().ifPresent(first::add);
    }
    return first;
  }
}
