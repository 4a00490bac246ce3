package pivm.engine.rails.rule;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Actor;
import pivm.engine.rails.AddressUse;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.prediction.PredictedState;

/**
 * The collisions that may be meant, so that a person decides instead of {@link AddressRail} and
 * {@link NodeAddressRail}.
 */
public final class AddressRisks {
  private final ReviewRequest request;
  private final AddressUse use;
  private final ReservedAddresses reserved;
  private final Map<AddressUse.Address, List<Integer>> ofNewGuests = new HashMap<>();
  private final List<Step> possible;
  private @Nullable Inventory outcome;

  /**
   * @param possible the steps that aren't blocked
   */
  public AddressRisks(ReviewRequest request, List<Step> possible) {
    this.possible = possible;
    this.request = request;
    use = new AddressUse(request.plan(), request.inventory());
    reserved = new ReservedAddresses(request.inventory());
  }

  /** Returns a guest's risks. Of two new guests with one address, the later one has the risk. */
  public List<DestructiveAction> of(int vmid) {
    var risks = new LinkedHashSet<DestructiveAction>();
    Set<AddressUse.Address> gained = use.gained(vmid).keySet();
    Set<AddressUse.Address> claimed = new LinkedHashSet<>(gained);
    ObservedGuest guest = request.inventory().guest(vmid);
    List<NetworkCard> present = NetworkCard.of(guest == null ? null : guest.config());
    for (NetworkCard card : use.connected(vmid)) {
      for (ReservedAddresses.Owner owner : reserved.takenBy(card, use.node(vmid))) {
        if (gained.stream().anyMatch(one -> one.text().equals(owner.address()))) {
          risks.add(risk(NodeAddressRail.taking(owner), owner.address()));
        }
      }
      if (present.stream().noneMatch(old -> Objects.equals(old.segment(), card.segment()))) {
        request
            .inventory()
            .objects()
            .addresses()
            .nodes()
            .forEach((node, interfaces) ->
                interfaces
                    .cutOffBy(card)
                    .ifPresent(name ->
                        risks.add(
                            risk(
                                "cut off " + name + " of " + node + " if it ever runs there",
                                node))));
      }
      String segment = card.segment();
      if (segment != null && isByAssistant()) {
        card.networks()
            .forEach(one -> claimed.add(new AddressUse.Address("IP", one.address(), segment)));
      }
    }
    use.readdressed(vmid).stream()
        .flatMap(card -> card.strayGateways().stream())
        .forEach(stray -> risks.add(risk("use " + stray, stray)));
    for (AddressUse.Address address : claimed) {
      List<Integer> others = new ArrayList<>();
      use.others(vmid, address).stream()
          .map(AddressUse.Holder::guest)
          .filter(other -> gained.contains(address) || other.running() || use.starts(other.vmid()))
          .forEach(other -> others.add(other.vmid()));
      newGuestsWith(address).stream().limit(guest == null ? 1 : 0).forEach(others::add);
      others.stream()
          .filter(
              other -> isByAssistant() || !AddressRail.isIntentional(vmid, other, address, request))
          .forEach(other -> risks.add(sharing(address, other)));
    }
    Set<AddressUse.Address> used = new LinkedHashSet<>(gained);
    used.addAll(use.started(vmid));
    for (AddressUse.Address address : used) {
      Stream.concat(
              use.others(vmid, address).stream().map(other -> other.guest().vmid()),
              guest == null ? newGuestsWith(address).stream() : Stream.empty())
          .filter(other -> AddressRail.isIntentional(vmid, other, address, request))
          .filter(other -> willRun(vmid) && willRun(other))
          .forEach(other -> risks.add(sharing(address, other)));
    }
    if (guest == null) {
      claimed.forEach(one -> ofNewGuests.computeIfAbsent(one, _ -> new ArrayList<>()).add(vmid));
    }
    return List.copyOf(risks);
  }

  private List<Integer> newGuestsWith(AddressUse.Address address) {
    return ofNewGuests.getOrDefault(address, List.of());
  }

  private boolean willRun(int vmid) {
    if (outcome == null) {
      outcome = PredictedState.after(request.inventory(), possible, request.now());
    }
    ObservedGuest guest = outcome.guest(vmid);
    return guest != null && guest.running();
  }

  private DestructiveAction sharing(AddressUse.Address address, int other) {
    return risk(
        "share the %s address %s with %s"
            .formatted(address.kind(), address.text(), request.subject(other)),
        address.text() + " " + other);
  }

  /** An assistant may have guessed the address in an entry. */
  private boolean isByAssistant() {
    return request.actor() instanceof Actor.Assistant;
  }

  private static DestructiveAction risk(String words, String fact) {
    return new DestructiveAction(DestructiveAction.Kind.WORSEN, words).about(fact);
  }
}
