package pivm.engine.model.outage;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.ReplicationJob;

/** Finds the edits to the manifests that let a guest come back after an outage. */
final class OutageRemedies {
  private final Inventory inventory;
  private final HaAffinity affinity;

  OutageRemedies(Inventory inventory) {
    this.inventory = inventory;
    this.affinity = new HaAffinity(inventory);
  }

  /** Returns commands without the program's name; none if no edit is known to help. */
  List<String> of(GuestOutcome outcome) {
    if (outcome.fate() != GuestOutcome.Result.STAYS_DOWN) {
      return List.of();
    }
    return switch (outcome.cause()) {
      case NO_ONBOOT -> List.of("guest set " + outcome.guest().vmid() + " options.onboot=1");
      case NO_HA, LOCAL_DISK, STORAGE, BRIDGE, DEVICE -> recovery(outcome.guest());
      default -> List.of();
    };
  }

  /** HA doesn't check where a guest can start, so a rule has to keep it off the other nodes. */
  private List<String> recovery(ObservedGuest guest) {
    String service = HaPlacement.service(guest);
    List<String> others =
        affinity.preferred(
            service,
            inventory.nodes().keySet().stream()
                .filter(node -> !node.equals(guest.node()) && inventory.online(node))
                .toList());
    List<String> able = others.stream().filter(node -> starts(inventory, guest, node)).toList();
    String fields = guest.byHa() ? "" : " ha.state=started";
    if (able.isEmpty()
        && inventory.cluster().replication().isKnown()
        && inventory.cluster().replicationOf(guest.vmid()).isEmpty()) {
      able =
          others.stream()
              .filter(node -> starts(replicated(guest, node), guest, node))
              .limit(1)
              .toList();
      fields += " replicate=" + String.join(",", able);
    }
    boolean restricted = able.size() < others.size();
    if (able.isEmpty() || (restricted && !inventory.cluster().haRulesOf(service).isEmpty())) {
      return List.of();
    }
    List<String> commands = new ArrayList<>();
    if (!fields.isEmpty()) {
      commands.add("guest set " + guest.vmid() + fields);
    }
    if (restricted) {
      commands.add(
          "ha-rule add nodes-"
              + guest.vmid()
              + " type=node-affinity strict=true resources="
              + service
              + " nodes="
              + guest.node()
              + ","
              + String.join(",", able));
    }
    return List.copyOf(commands);
  }

  private Inventory replicated(ObservedGuest guest, String node) {
    return inventory.withCluster(
        inventory
            .cluster()
            .withReplication(
                List.of(
                    new ReplicationJob(
                        guest.vmid() + "-0",
                        guest.vmid(),
                        node,
                        true,
                        false,
                        new ReplicationJob.Status(Instant.EPOCH, 0, null)))));
  }

  private static boolean starts(Inventory state, ObservedGuest guest, String node) {
    return StartCheck.on(state, guest, node).answer() == StartCheck.Answer.YES;
  }
}
