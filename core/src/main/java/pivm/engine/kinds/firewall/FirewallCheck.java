package pivm.engine.kinds.firewall;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import pivm.engine.model.firewall.AddressNames;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.firewall.FirewallRule;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.MaintainedSet;
import pivm.engine.model.firewall.NumberSet;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.DesiredFirewall;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.GuestSelector;
import pivm.engine.model.manifest.Place;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.proxmox.config.WordList;

/** Checks the declared firewalls against each other and the guests, without the cluster. */
public final class FirewallCheck {
  private final DesiredFirewall all;
  private final DesiredState guests;
  private final FirewallConfig cluster;
  private final AddressNames names;
  private final Map<String, List<DesiredGuest>> byName;
  private final Map<MaintainedSet, String> gaps = new HashMap<>();
  private final Map<FirewallConfig, Map<String, SortedMap<Integer, String>>> dead = new HashMap<>();
  private final Set<Finding> found = new LinkedHashSet<>();

  private FirewallCheck(DesiredFirewall all, DesiredState guests) {
    this.all = all;
    this.guests = guests;
    cluster = config(FirewallScope.CLUSTER);
    names = new AddressNames(DeadRules.certain(cluster), null, NumberSet.NONE);
    byName =
        guests.guests().stream()
            .collect(
                Collectors.groupingBy(guest -> guest.asSubject().name().toLowerCase(Locale.ROOT)));
  }

  public static List<Finding> of(DesiredFirewall declared, DesiredState guests) {
    DesiredFirewall all = declared.with(guests);
    if (all.owners().isEmpty()) {
      return List.of();
    }
    var check = new FirewallCheck(all, guests);
    all.owners()
        .forEach((owner, firewall) -> {
          check.unknownNames(owner, firewall);
          check.rules(owner, firewall);
        });
    return check.found.stream()
        .sorted(
            Comparator.comparing((Finding one) -> one.place().file())
                .thenComparingInt(one -> one.place().line()))
        .toList();
  }

  private FirewallConfig config(FirewallScope owner) {
    return all.of(owner).config();
  }

  private void unknownNames(FirewallScope owner, DeclaredFirewall firewall) {
    for (NameUse use : NameUse.in(owner, firewall.config())) {
      if (use.keeper(this::config) == null && !use.scope().equals("sdn")) {
        boolean certain =
            !firewall.lenient()
                && !use.mayBeSdn()
                && (use.scope().equals("guest") || excludes(FirewallScope.CLUSTER, use))
                && (owner.vmid() == 0 || use.scope().equals("dc") || excludes(owner, use));
        found.add(
            new Finding(
                certain ? Finding.Severity.ERROR : Finding.Severity.WARNING,
                firewall.places().of(use.list(), use.index()),
                "",
                (certain || use.hasWrongCase(this::config)
                        ? "there is no "
                        : "unless the cluster has it, there is no ")
                    + use.missing(this::config)));
      }
    }
  }

  private boolean excludes(FirewallScope keeper, NameUse use) {
    return all.of(keeper).others() == DesiredGuest.Others.REMOVE
        || all.of(keeper).parts().contains(use.named());
  }

  private void rules(FirewallScope owner, DeclaredFirewall firewall) {
    AddressNames own = owner.vmid() == 0 ? names : names.in(DeadRules.certain(firewall.config()));
    var alike = dead.computeIfAbsent(firewall.config(), _ -> new HashMap<>());
    DesiredGuest guest = guests.guest(owner.vmid());
    FirewallParts.lists(firewall.config())
        .forEach((list, rules) -> {
          SortedMap<Integer, String> reasons =
              alike.computeIfAbsent(list, _ -> DeadRules.in(rules, own, names, cluster));
          for (int i = 0; i < rules.size(); i++) {
            Place place = firewall.places().of(list, i);
            String card = rules.get(i).get(FirewallRule.Field.INTERFACE);
            String reason =
                guest != null && !card.isEmpty() && lacks(guest, card)
                    ? "the guest has no " + card
                    : reasons.get(i);
            warn(place, reason == null ? "" : "this rule can never match: " + reason);
            MaintainedSet.namedIn(rules.get(i))
                .forEach(set -> warn(place, gaps.computeIfAbsent(set, this::gap)));
          }
        });
  }

  private static boolean lacks(DesiredGuest guest, String card) {
    Setting setting = guest.settings().get(card);
    return setting instanceof Setting.Unset
        || (setting == null
            && (guest.others() == DesiredGuest.Others.REMOVE
                || !guest.origin().mayBringSettings()));
  }

  private String gap(MaintainedSet set) {
    GuestSelector selector = set.guests();
    boolean any =
        set.isNodes()
            || byName.getOrDefault(selector.word(), guests.guests()).stream()
                .anyMatch(guest ->
                    guest.power() != DesiredGuest.Power.ABSENT
                        && selector.selects(
                            guest.vmid(),
                            guest.asSubject().name(),
                            Set.copyOf(
                                WordList.tags(
                                    guest.settings().get("tags")
                                            instanceof Setting.Value(String tags)
                                        ? tags
                                        : null)),
                            guest.pool(),
                            null));
    return any
        ? ""
        : set.word()
            + " matches no declared guest"
            + NearestName.hint(selector.word(), List.copyOf(byName.keySet()));
  }

  private void warn(Place place, String message) {
    if (!message.isEmpty()) {
      found.add(Finding.warning(place, "", message));
    }
  }
}
