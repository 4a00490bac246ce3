package pivm.engine.rails.rule;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.AddressUse;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.Verdict;

/**
 * Blocks changes to a guest that would get the MAC or IP address of another guest, because neither
 * guest would be reliably reachable, or an address that can't work. None of the guest's steps are
 * run, because an earlier step may do harm: a guest that is being re-created, for example, is
 * destroyed first.
 */
public final class AddressRail implements RailRule {

  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    AddressUse addresses = before.addresses();
    if (addresses.goesBack(step.vmid())
        || before.request().overrides().undone().contains(step.vmid())) {
      // See AddressRisks.
      return List.of();
    }
    List<Verdict> clashes = new ArrayList<>();
    addresses
        .gained(step.vmid())
        .forEach((address, card) -> {
          for (AddressUse.Holder other : addresses.others(step.vmid(), address)) {
            if (!isIntentional(step.vmid(), other.guest().vmid(), address, before.request())) {
              clashes.add(clash(step, address, card, other, before));
            }
          }
        });
    for (NetworkCard card : addresses.readdressed(step.vmid())) {
      for (String fault : card.faults()) {
        clashes.add(
            Rail.ADDRESSES.blocks(step, card.key() + " of " + before.subject(step) + " " + fault));
      }
    }
    return List.copyOf(clashes);
  }

  /**
   * Two declared guests may share an address on purpose if only one runs at a time. The manifest
   * reader has already warned about the duplicate, and {@link AddressRisks} asks if both would run.
   */
  static boolean isIntentional(
      int vmid, int other, AddressUse.Address address, ReviewRequest request) {
    return declares(request.entry(vmid), address) && declares(request.entry(other), address);
  }

  private static boolean declares(@Nullable DesiredGuest entry, AddressUse.Address address) {
    return entry != null && AddressUse.declared(entry).contains(address);
  }

  private static Verdict clash(
      Step step,
      AddressUse.Address address,
      String card,
      AddressUse.Holder other,
      ProjectedCluster before) {
    return Rail.ADDRESSES
        .blocks(
            step,
            card
                + " of "
                + before.subject(step)
                + " would get the "
                + address.kind()
                + " address "
                + address.text()
                + ", which "
                + other.card()
                + " of "
                + other.guest().subject()
                + " on "
                + other.guest().node()
                + " has on "
                + address.segment())
        .advising(
            address.kind().equals("MAC")
                ? "remove the address to let Proxmox choose one"
                : "use a unique address, or "
                    + card
                    + (address.text().contains(":") ? ".ip6=auto" : ".ip=dhcp"));
  }
}
