package pivm.engine.rails.consequence;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import pivm.engine.model.inventory.ReplicationJob;

/** Compares the nodes that a guest is replicated to. */
final class ReplicaChanges {
  private ReplicaChanges() {}

  /** Jobs are matched by id, because a migration changes their targets. */
  static void compare(GuestComparison guest) {
    if (guest.was() == null
        || Objects.equals(
            guest.before().inventory().cluster().replication(),
            guest.after().inventory().cluster().replication())) {
      return;
    }
    Map<String, String> before = targets(guest.before(), guest.will().vmid());
    Map<String, String> after = targets(guest.after(), guest.will().vmid());
    before.forEach((id, target) -> {
      if (!after.containsKey(id)) {
        guest.worse(
            Consequence.Topic.REPLICATION,
            "no longer replicated to " + target,
            Consequence.Approval.of("stop replicating {} to " + target).about("stopped", target));
      }
    });
    after.forEach((id, target) -> {
      if (!before.containsKey(id)) {
        guest.note(
            Consequence.Topic.REPLICATION,
            Consequence.Direction.BETTER,
            "replicated to " + target + " once the job has run");
      }
    });
  }

  private static Map<String, String> targets(ClusterState state, int vmid) {
    var targets = new TreeMap<String, String>();
    state.inventory().cluster().replicationOf(vmid).stream()
        .filter(ReplicationJob::enabled)
        .forEach(job -> targets.put(job.id(), job.target()));
    return targets;
  }
}
