package pivm.engine.rails.rule;

import java.util.ArrayList;
import java.util.List;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.operation.WorkDescription;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.Verdict;

/**
 * Blocks all changes if the cluster has no quorum. Also blocks changes on nodes that are offline.
 */
public final class QuorumRail implements RailRule {

  @Override
  public List<Verdict> check(ProjectedCluster start) {
    if (start.plan().steps().isEmpty()) {
      return List.of();
    }
    Cluster cluster = start.inventory().cluster();
    Boolean quorate = cluster.quorate();
    if (!Boolean.TRUE.equals(quorate)
        && start.plan().steps().stream().allMatch(QuorumRail::needsNone)) {
      String what = start.plan().hasStep(Step::isCommand) ? "a command" : "a shutdown";
      return List.of(Rail.QUORUM.allows(null, what + " needs no quorum"));
    }
    if (quorate == null && cluster.name() != null) {
      return List.of(
          Rail.QUORUM
              .blocks(
                  null,
                  "the quorum status of the cluster "
                      + cluster.name()
                      + " could not be read, so nothing is changed")
              .advising(Advice.command("to check, run on a node", "pvecm status")));
    }
    if (quorate != null && !quorate) {
      return List.of(
          Rail.QUORUM
              .blocks(
                  null,
                  "the cluster "
                      + (cluster.name() == null ? "" : cluster.name() + " ")
                      + "has no quorum: nothing can be changed until enough of its nodes are back")
              .advising(Advice.command("to check, run on a node that is up", "pvecm status")));
    }
    return List.of(known(cluster));
  }

  /**
   * Describes the quorum. If the token can't read the cluster's status, the quorum is unknown;
   * Proxmox itself still refuses changes when there is no quorum.
   */
  private static Verdict known(Cluster cluster) {
    if (cluster.name() != null) {
      return Rail.QUORUM.allows(null, "the cluster " + cluster.name() + " has quorum");
    }
    return cluster.quorate() == null
        ? Rail.QUORUM
            .allows(null, "the quorum status could not be read")
            .advising("without quorum, Proxmox rejects all changes")
        : Rail.QUORUM.allows(null, "a single node doesn't need quorum");
  }

  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    List<Verdict> verdicts = new ArrayList<>();
    if (!endsMaintenanceOfRemovedNode(step, before)) {
      offline(step, before.node(step), before, verdicts);
    }
    String target =
        switch (step.operation()) {
          case Operation.Migrate migrate -> migrate.target();
          case Operation.Clone clone -> clone.target();
          default -> null;
        };
    if (target != null) {
      offline(step, target, before, verdicts);
    }
    return verdicts;
  }

  private static boolean needsNone(Step step) {
    return step.isCommand() || step.has(WorkDescription.Trait.WITHOUT_QUORUM);
  }

  private static void offline(
      Step step, String node, ProjectedCluster before, List<Verdict> verdicts) {
    if (!before.inventory().online(node)) {
      verdicts.add(
          before.blocked(
              Rail.QUORUM,
              step,
              "can't be changed: the node "
                  + node
                  + (before.inventory().node(node) == null ? " is not known" : " is offline")));
    }
  }

  /** Such steps only delete the record of the maintenance. */
  private static boolean endsMaintenanceOfRemovedNode(Step step, ProjectedCluster before) {
    return step.has(WorkDescription.Trait.PART)
        && step.operation() instanceof Work work
        && work.kind().equals(MaintenanceOperation.KIND)
        && before.inventory().node(step.node()) == null;
  }
}
