package pivm.engine.rails.rule;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.AddressFacts;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodeInterfaces;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.AddressUse;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.Verdict;
import pivm.proxmox.config.Subnet;

/**
 * Keeps guests and vnets off the nodes' own addresses and VLANs, whichever side changes. One
 * instance serves one review.
 */
public final class NodeAddressRail implements RailRule {
  private @Nullable ReservedAddresses reserved;

  private ReservedAddresses reserved(ProjectedCluster before) {
    if (reserved == null) {
      reserved = new ReservedAddresses(before.request().inventory());
    }
    return reserved;
  }

  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    AddressFacts facts = before.request().inventory().objects().addresses();
    if (facts.equals(AddressFacts.UNREAD)) {
      return List.of();
    }
    if (step.operation() instanceof NetworkOperation.Stage stage) {
      Set<String> added =
          collisions(stage.node(), facts.of(stage.node()).after(stage.calls()), before);
      added.removeAll(collisions(stage.node(), facts.of(stage.node()), before));
      return added.stream()
          .map(one ->
              Rail.ADDRESSES.blocks(step, one).advising("choose another, or change that first"))
          .toList();
    }
    AddressUse use = before.addresses();
    int vmid = step.vmid();
    if (!step.onGuest() || (use.goesBack(vmid) && !use.starts(vmid))) {
      return List.of();
    }
    String node = use.node(vmid);
    String first = use.goesBack(vmid) ? "do this while the guest stays stopped, then " : "";
    List<Verdict> verdicts = new ArrayList<>();
    for (NetworkCard card : use.connected(vmid)) {
      String would = card.key() + " of " + before.subject(step) + " would ";
      reserved(before).takenBy(card, node).stream()
          .filter(ReservedAddresses.Owner::isNode)
          .forEach(owner ->
              verdicts.add(
                  Rail.ADDRESSES
                      .blocks(step, would + taking(owner))
                      .advising(first + "use a unique address")));
      facts
          .of(node)
          .cutOffBy(card)
          .ifPresent(name ->
              verdicts.add(
                  Rail.ADDRESSES
                      .blocks(
                          step,
                          would
                              + "cut "
                              + node
                              + " off: it has its own address on "
                              + name
                              + ", and "
                              + card.bridge()
                              + " isn't VLAN-aware")
                      .advising(
                          first + "use another tag, or a bridge that has the node's address")));
    }
    return List.copyOf(verdicts);
  }

  static String taking(ReservedAddresses.Owner owner) {
    return "take the address " + Subnet.shortened(owner.address()) + " of " + owner.name();
  }

  /** A stopped guest is checked when it starts. */
  private Set<String> collisions(String node, NodeInterfaces interfaces, ProjectedCluster before) {
    Inventory inventory = before.request().inventory();
    var found = new LinkedHashSet<String>();
    BiConsumer<Optional<String>, String> cutOff =
        (lost, user) ->
            lost.ifPresent(name ->
                found.add(
                    "an address on "
                        + name
                        + " wouldn't work, because "
                        + user
                        + " takes that VLAN"));
    inventory
        .objects()
        .addresses()
        .vnets()
        .forEach((name, vnet) -> {
          if (!vnet.tags().isEmpty() && (vnet.nodes().isEmpty() || vnet.nodes().contains(node))) {
            cutOff.accept(
                interfaces.cutOffBy(vnet.bridge(), vnet.tags().getLast()), "the vnet " + name);
          }
        });
    List<NodeInterfaces.Own> addresses = interfaces.addresses();
    for (ObservedGuest guest : inventory.guests().values()) {
      for (NetworkCard card :
          guest.running() ? before.addresses().cards(guest.vmid()) : List.<NetworkCard>of()) {
        if (guest.node().equals(node)) {
          cutOff.accept(interfaces.cutOffBy(card), guest.subject());
        }
        addresses.stream()
            .filter(own ->
                card.networks().stream()
                        .anyMatch(one -> one.address().equals(own.address().address()))
                    && reserved(before)
                        .isIn(
                            card,
                            guest.node(),
                            ReservedAddresses.Segment.of(node, interfaces, own.name(), List.of())))
            .forEach(own -> found.add(own.name() + " would get the address of " + guest.subject()));
      }
    }
    return found;
  }
}
