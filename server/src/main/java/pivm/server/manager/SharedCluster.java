package pivm.server.manager;

import java.util.List;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.orders.Manager;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.gitops.agent.AgentState;
import pivm.gitops.cluster.ManagedCluster;
import pivm.gitops.fleet.Fleet;
import pivm.gitops.fleet.Roster;
import pivm.server.service.ClusterSummary;
import pivm.server.service.ClusterSummary.Group;
import pivm.server.service.ManagersView;

/** A cluster that several managers serve. */
public record SharedCluster(Fleet fleet, ManagedCluster cluster) {

  /** Logins need no manifests, and so work without the database. */
  ManagerFactory connections(String version) {
    return actor ->
        Manager.open(
            cluster.settings(), new ManagerCaller(actor, version, NetworkConfirmation.NOBODY));
  }

  boolean isOwn() {
    return fleet.has(cluster.name());
  }

  ManagersView managers(AccessRights rights) {
    Roster roster = fleet.roster();
    boolean sees = new Visibility(rights).seesEverything();
    return new ManagersView(
        sees ? roster.managers().stream().map(Roster.Manager::name).toList() : List.of(),
        sees ? roster.managerOf(cluster.name()) : null,
        fleet.awaySince());
  }

  /**
   * Summarizes a cluster that this manager doesn't hold in memory, by what its agent has stored.
   */
  ClusterSummary summary(AccessRights rights) {
    if (fleet.awaySince() != null || !new Visibility(rights).seesEverything()) {
      return ClusterSummary.unseen(Group.NOT_KNOWN, "It hasn't been read here");
    }
    AgentState state = cluster.records().ask(AgentState.stored());
    Group group =
        switch (state.status().state()) {
          case UNREACHABLE -> Group.UNREACHABLE;
          case NEEDS_APPROVAL -> Group.APPROVAL;
          case DIFFERS, DECLINED, WAITS, FAILED, REFUSED ->
              state.seen() == null ? Group.NOT_KNOWN : Group.DIFFERS;
          case APPLIED, SCHEDULED, SUSPENDED -> Group.NOT_KNOWN;
        };
    return new ClusterSummary(
        group,
        state.status().plain(),
        "Open it to see its nodes and risks.",
        0,
        null,
        null,
        List.of(),
        0,
        group == Group.APPROVAL ? "/plan" : "/");
  }
}
