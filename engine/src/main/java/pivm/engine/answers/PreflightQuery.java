package pivm.engine.answers;

import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.observe.Observer;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.edit.NamedGuest;
import pivm.engine.rails.Preflight;

/** Reads the facts that PIVM shows before it destroys a guest. */
public record PreflightQuery(int vmid) implements Query<Preflight> {
  @Override
  public Preflight answer(ClusterSession cluster, Visibility viewer) throws InterruptedException {
    var wanted = new TreeSet<>(List.of(vmid));
    Observer observer = cluster.connection().observer();
    Inventory seen = InventoryQuery.of(wanted).answer(cluster, viewer);
    ObservedGuest guest = NamedGuest.in(seen, vmid, cluster.connection().place());
    seen = observer.withUses(observer.details(seen, PlanningNeeds.forReview(wanted, seen)));
    return viewer.shown(
        cluster
            .context()
            .preflights()
            .of(Objects.requireNonNullElse(seen.guest(vmid), guest), seen));
  }
}
