package pivm.engine.rails.consequence;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.GuestSelector;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.plan.Step;
import pivm.engine.model.reach.ConnectionPromise;
import pivm.engine.model.reach.Host;
import pivm.engine.model.reach.Party;

/**
 * Finds the changes whose effect on a promise depends on rules or guests that PIVM can't see,
 * neither before nor after them. Comparing the two states shows no difference there.
 */
final class PromiseGaps {
  private final ConnectionPromise promise;
  private final ConnectionPlan plan;

  /** The guests whose packets change; 0 stands for the cluster, its nodes and its vnets. */
  private final Set<Integer> changed;

  PromiseGaps(ConnectionPromise promise, ConnectionPlan plan) {
    this.promise = promise;
    this.plan = plan;
    changed =
        plan.steps().stream()
            .filter(step -> ConnectionComparison.changesPackets(step, plan.request().inventory()))
            .map(Step::vmid)
            .collect(Collectors.toSet());
  }

  /**
   * Returns the reasons, by changed guest.
   *
   * @param shared the key for the changes that belong to no guest
   */
  Map<Subject, String> reasons(Subject shared) {
    var reasons = new LinkedHashMap<Subject, String>();
    List<Party> ends =
        List.of(Party.of(promise.from(), plan.after()), Party.of(promise.to(), plan.after()));
    for (int i = 0; i < ends.size(); i++) {
      String ofPeers = gap(ends.get(1 - i));
      if (ofPeers != null
          && changed.contains(0)
          && !(plan.before().state().isOff() && plan.after().state().isOff())) {
        reasons.put(shared, ofPeers);
      }
      for (Host guest : changedOrJoining(ends.get(i))) {
        String reason = ofPeers != null ? ofPeers : unread(guest);
        if (reason != null) {
          reasons.put(guest.subject(), reason);
        }
      }
    }
    // The rules that are known may settle it.
    return reasons.isEmpty() || promise.check(plan.after()).isKept() ? Map.of() : reasons;
  }

  private List<Host> changedOrJoining(Party end) {
    Set<FirewallScope> former =
        Party.of(end.word(), plan.before()).hosts().stream()
            .map(Host::scope)
            .collect(Collectors.toSet());
    return end.hosts().stream()
        .filter(host -> host.scope().vmid() != 0)
        .filter(host -> changed.contains(host.scope().vmid()) || !former.contains(host.scope()))
        .toList();
  }

  private @Nullable String gap(Party end) {
    return !plan.after().inventory().rights().seesAllGuests() && mayHaveMoreGuests(end)
        ? "PIVM may not see all guests (that needs VM.Audit on /vms)"
        : end.hosts().stream()
            .flatMap(host -> Stream.ofNullable(unread(host)))
            .findFirst()
            .orElse(null);
  }

  private static boolean mayHaveMoreGuests(Party end) {
    if (end.isEmpty() || !end.outside().isEmpty()) {
      return !end.isInternet();
    }
    return end.hosts().stream().anyMatch(host -> host.scope().vmid() != 0)
        && switch (GuestSelector.of(end.word())) {
          case GuestSelector.Vmid _ -> false;
          case GuestSelector.Name name -> !name.exact() || end.word().equalsIgnoreCase("guests");
          default -> true;
        };
  }

  private @Nullable String unread(Host host) {
    String reason = plan.after().state().unread().get(host.scope());
    return reason != null
            && plan.before().state().unread().containsKey(host.scope())
            && mayFilter(host)
        ? "the firewall of " + host.scope() + " is unknown (" + reason + ")"
        : null;
  }

  private boolean mayFilter(Host host) {
    ObservedGuest guest = plan.after().inventory().guest(host.scope().vmid());
    return !plan.after().state().isOff()
        && (guest == null
            || guest.config() == null
            || NetworkCard.of(guest.config()).stream().anyMatch(NetworkCard::firewall));
  }
}
