package pivm.engine.model.outage;

import java.util.ArrayList;
import java.util.List;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.ReplicationJob;
import pivm.proxmox.GuestType;

/**
 * The steps that start a guest from its replica when its node is dead (Proxmox's manual, "Migrating
 * a guest in case of Error"). PIVM doesn't take them, since it can't know that the node is off
 * rather than cut off.
 */
public final class ReplicaStart {
  private ReplicaStart() {}

  /**
   * Returns no steps if its node is online, if HA recovers it, or if no online node is known to
   * have a replica.
   */
  public static List<String> steps(ObservedGuest guest, Inventory seen) {
    boolean quorate = !Boolean.FALSE.equals(seen.cluster().quorate());
    String target =
        seen.cluster().replicationOf(guest.vmid()).stream()
            .filter(job -> !job.removing())
            .map(ReplicationJob::target)
            .filter(seen::online)
            .findFirst()
            .orElse(null);
    if (target == null || seen.online(guest.node()) || (quorate && guest.byHa())) {
      return List.of();
    }
    List<String> offline =
        seen.nodes().keySet().stream().filter(node -> !seen.online(node)).toList();
    List<String> steps =
        new ArrayList<>(
            List.of(
                "Switch "
                    + (quorate ? guest.node() : String.join(" and ", offline))
                    + " off at the mains, or the guest may run twice."));
    if (!quorate) {
      steps.add(
          "As root on " + target + ": pvecm expected " + (seen.nodes().size() - offline.size()));
    }
    if (guest.byHa()) {
      steps.add("Wait a few minutes for HA to recover it.");
      return List.copyOf(steps);
    }
    String folder = guest.type() == GuestType.QEMU ? "qemu-server" : "lxc";
    steps.add(
        "As root on %s: mv /etc/pve/nodes/%s/%s/%d.conf /etc/pve/nodes/%s/%s/"
            .formatted(target, guest.node(), folder, guest.vmid(), target, folder));
    steps.add("pivm guest start " + guest.vmid());
    return List.copyOf(steps);
  }
}
