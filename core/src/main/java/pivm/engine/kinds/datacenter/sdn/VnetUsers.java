package pivm.engine.kinds.datacenter.sdn;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.proxmox.json.Json;

/**
 * Finds the guests on vnets, declared or not. If a guest can't be read, the reviewed change is
 * blocked.
 */
record VnetUsers(ObjectFacts facts, ObjectReview review) {
  /** A card as it is, or as it will be after the guest's next start. */
  record Use(ObservedGuest guest, NetworkCard card) {}

  List<Use> of(Collection<String> vnets) {
    if (vnets.isEmpty()) {
      return List.of();
    }
    Inventory inventory = facts.reader().inventory();
    if (!inventory.rights().seesAllGuests()) {
      review.unread("the guests that use it", "VM.Audit on /vms is missing");
    }
    return facts
        .reader()
        .each(
            inventory.guests().values().stream()
                .filter(guest -> inventory.online(guest.node()))
                .toList(),
            guest -> uses(guest, vnets))
        .stream()
        .flatMap(List::stream)
        .toList();
  }

  private List<Use> uses(ObservedGuest guest, Collection<String> vnets) {
    List<Json.Obj> keys = facts.reader().ofGuest(guest, "/pending").objects();
    List<Use> uses = new ArrayList<>();
    for (String state : List.of("value", "pending")) {
      var values = new TreeMap<String, String>();
      keys.stream()
          .filter(one -> one.has(state))
          .forEach(one -> values.put(one.text("key", ""), one.text(state, "")));
      NetworkCard.of(guest.type(), values).stream()
          .filter(card -> card.bridge() != null && vnets.contains(card.bridge()))
          .forEach(card -> uses.add(new Use(guest, card)));
    }
    return uses;
  }

  /**
   * Makes a removal wait for the guests that the plan takes off a vnet, and returns the other uses.
   */
  List<Use> staying(String vnet) {
    List<Use> staying = new ArrayList<>();
    for (Use use : of(List.of(vnet))) {
      if (facts.steps(one -> ends(use, one)).isEmpty()) {
        staying.add(use);
      } else {
        review.waitFor(facts.steps(one -> one.vmid() == use.guest().vmid()));
      }
    }
    return staying;
  }

  private static boolean ends(Use use, Operation operation) {
    String key = use.card().key();
    return operation.vmid() == use.guest().vmid()
        && (operation.destroysGuest()
            || (operation instanceof Operation.Configure configure
                && configure.delete().contains(key))
            || cardsSetBy(operation).stream()
                .anyMatch(card ->
                    card.key().equals(key) && !Objects.equals(card.bridge(), use.card().bridge())));
  }

  static List<NetworkCard> cardsSetBy(Operation operation) {
    return switch (operation) {
      case Operation.Create create ->
          NetworkCard.of(create.type(), new TreeMap<>(Setting.texts(create.parameters())));
      case Operation.Configure configure ->
          NetworkCard.of(configure.type(), new TreeMap<>(Setting.texts(configure.set())));
      default -> List.of();
    };
  }

  void risk(String effect, List<Use> uses) {
    names(uses).forEach(guest -> review.risk(effect, guest));
  }

  /**
   * @param reason has {@code {}} in the place of the guests
   */
  void block(String reason, List<Use> uses) {
    List<String> names = names(uses);
    if (!names.isEmpty()) {
      review.block(
          reason.replace(
              "{}",
              names.size() > 5
                  ? names.getFirst() + " and " + (names.size() - 1) + " more guests"
                  : String.join(", ", names)));
    }
  }

  /** Reviews a change of the nodes that have some vnets. */
  void confine(Collection<String> vnets, List<String> before, List<String> after) {
    List<String> lost = before.stream().filter(node -> !after.contains(node)).toList();
    List<Use> uses = lost.isEmpty() ? List.of() : of(vnets);
    for (String node : lost) {
      block(
          node + " would lose the network of {}; migrate or reconnect them first",
          uses.stream().filter(use -> use.guest().node().equals(node)).toList());
    }
    risk("keep {} from migrating or failing over to " + String.join(", ", lost), uses);
  }

  private static List<String> names(List<Use> uses) {
    return uses.stream().map(use -> use.guest().subject()).distinct().toList();
  }
}
