package pivm.engine.kinds.firewall;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.CommitOperation;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.GuestAttachment;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.ReattachOperation;
import pivm.engine.model.plan.Step;

/** Places the firewall's steps among the other steps of a plan. */
final class GuestOrder {
  private final Map<String, Step> all = new LinkedHashMap<>();
  private final Map<String, List<String>> waiting = new HashMap<>();
  private final Map<Integer, List<Step>> others;
  private final List<Step> own;

  GuestOrder(List<Step> others, List<Step> own) {
    this.others = others.stream().collect(Collectors.groupingBy(Step::vmid));
    this.own = own;
    for (Step step : Stream.concat(others.stream(), own.stream()).toList()) {
      all.put(step.id(), step);
      step.after()
          .forEach(first -> waiting.computeIfAbsent(first, _ -> new ArrayList<>()).add(step.id()));
    }
  }

  /** True if a step starts a guest that is off, or puts one of its cards behind the firewall. */
  static boolean needsRules(Step step, Inventory inventory) {
    ObservedGuest guest = inventory.guest(step.vmid());
    if (guest == null || !guest.running()) {
      return starts(step);
    }
    List<String> filtered =
        NetworkCard.of(guest.config()).stream()
            .filter(NetworkCard::firewall)
            .map(NetworkCard::key)
            .toList();
    return step.operation() instanceof Operation.Configure change
        && NetworkCard.of(guest.type(), Setting.values(change.set())).stream()
            .anyMatch(card -> card.firewall() && !filtered.contains(card.key()));
  }

  /** True if a step removes a card from the firewall, so that the new rules aren't meant for it. */
  private static boolean unfilters(Step step, Inventory inventory) {
    ObservedGuest guest = inventory.guest(step.vmid());
    if (guest == null || !(step.operation() instanceof Operation.Configure change)) {
      return false;
    }
    Set<String> leaving = new HashSet<>(change.delete());
    NetworkCard.of(guest.type(), Setting.values(change.set())).stream()
        .filter(card -> !card.firewall())
        .forEach(card -> leaving.add(card.key()));
    return NetworkCard.of(guest.config()).stream()
        .anyMatch(card -> card.firewall() && leaving.contains(card.key()));
  }

  private static boolean starts(Step step) {
    return step.operation().startsGuest() || reattaches(step, GuestAttachment.Kind.HA_RESOURCE);
  }

  private static boolean reattaches(Step step, GuestAttachment.Kind kind) {
    return step.operation() instanceof ReattachOperation back && back.step().equals(kind.step());
  }

  List<Step> arranged(Map<FirewallScope, OwnerDraft> drafts, Inventory inventory) {
    var owners = new LinkedHashMap<String, OwnerDraft>();
    for (Step step : own) {
      if (step.operation() instanceof FirewallOperation work && drafts.containsKey(work.scope())) {
        owners.put(step.id(), drafts.get(work.scope()));
      }
    }
    owners.forEach((id, draft) -> placeInOwner(id, draft, inventory));
    owners.forEach((id, draft) ->
        afterUnlessAwaited(
            id,
            of(draft.owner.vmid()).stream()
                .filter(step -> unfilters(step, inventory))
                .map(Step::id)
                .toList()));
    owners.forEach(this::placeAfterMembers);
    return List.copyOf(all.values());
  }

  private List<Step> of(int vmid) {
    return others.getOrDefault(vmid, List.of());
  }

  private void placeInOwner(String id, OwnerDraft draft, Inventory inventory) {
    for (Step other : of(draft.owner.vmid())) {
      if (other.operation().makesGuest() || reattaches(other, GuestAttachment.Kind.FIREWALL_RULE)) {
        after(id, List.of(other.id()));
      } else if (draft.fresh ? starts(other) : needsRules(other, inventory)) {
        after(other.id(), List.of(id));
      }
    }
  }

  /**
   * A set only follows a change that has happened, unless that change itself waits for these rules.
   */
  private void placeAfterMembers(String id, OwnerDraft draft) {
    Set<String> first =
        draft.followed.stream()
            .flatMap(vmid -> of(vmid).stream())
            .filter(step -> FirewallRequest.follows(step.operation()))
            .map(Step::id)
            .collect(Collectors.toCollection(HashSet::new));
    if (draft.owner.level() == FirewallScope.Level.VNET
        || NameUse.in(draft.owner, draft.after).stream().anyMatch(NameUse::mayBeSdn)) {
      of(0).stream()
          .filter(step -> step.operation() instanceof CommitOperation)
          .forEach(step -> first.add(step.id()));
    }
    afterUnlessAwaited(id, first);
  }

  /** Leaves out the steps that wait for this one. */
  private void afterUnlessAwaited(String id, Collection<String> steps) {
    var first = new HashSet<>(steps);
    var seen = new HashSet<String>();
    var next = new ArrayDeque<>(List.of(id));
    while (!next.isEmpty() && !first.isEmpty()) {
      String later = next.remove();
      first.remove(later);
      waiting.getOrDefault(later, List.of()).stream().filter(seen::add).forEach(next::add);
    }
    after(id, first);
  }

  private void after(String id, Collection<String> first) {
    Step step = Objects.requireNonNull(all.get(id));
    var after = new TreeSet<>(step.after());
    after.addAll(first);
    all.put(id, step.withAfter(after));
    first.forEach(one -> waiting.computeIfAbsent(one, _ -> new ArrayList<>()).add(id));
  }
}
