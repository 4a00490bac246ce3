package pivm.engine.rails.rule;

import java.util.List;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.plan.Advice;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.Verdict;

/** Warns if PIVM can't lock out other managers of the cluster. This rail never blocks a step. */
public final class OtherManagersRail implements RailRule {
  private static final String POOLS = "/pool";

  @Override
  public List<Verdict> check(ProjectedCluster start) {
    AccessRights rights = start.inventory().rights();
    if (rights.has(POOLS, "Pool.Allocate") && rights.has(POOLS, "Pool.Audit")) {
      return List.of();
    }
    return List.of(
        Rail.MANAGERS
            .allows(
                null,
                "PIVM can't lock out other managers of this cluster or share holds with them, because that requires"
                    + " Pool.Allocate and Pool.Audit on "
                    + POOLS)
            .advising(
                Advice.command(
                    "grant them",
                    start
                        .request()
                        .grant()
                        .command(POOLS, List.of("Pool.Allocate", "Pool.Audit")))));
  }
}
