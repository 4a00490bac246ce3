package pivm.engine.answers;

import java.time.Instant;
import java.util.Optional;
import java.util.TreeSet;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.NodeClock;
import pivm.engine.observe.Observer;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.backup.SafetyCopies;
import pivm.engine.request.Request;
import pivm.proxmox.TimeSource;

/**
 * Asks for the request that deletes the expired safety copies of declared guests. It leaves out
 * guests that are on hold, or whose copies only go with an approval.
 */
public record ExpiredCopies() implements Query<Optional<Request.Act>> {
  /** Asks for the time before which copies count as old, by the nodes' clock. */
  public record OldBefore() implements Query<Instant> {
    @Override
    public Instant answer(ClusterSession cluster, Visibility viewer) {
      return SafetyCopies.oldBefore(
          cluster.workspace().settings(),
          NodeClock.agreed(cluster.connection().proxmox(), TimeSource.system().now()));
    }
  }

  @Override
  public Optional<Request.Act> answer(ClusterSession cluster, Visibility viewer)
      throws InterruptedException {
    var expire = new GuestActionPlanner.ExpireSnapshots(new OldBefore().answer(cluster, viewer));
    Observer observer = cluster.connection().observer();
    var guests = new TreeSet<>(InventoryQuery.OUTLINE.answer(cluster, viewer).guests().keySet());
    guests.removeIf(vmid -> cluster.declared().guests().guest(vmid) == null);
    guests.retainAll(ClusterCopies.read(observer, guests).withExpired(expire.before()));
    if (!guests.isEmpty()) {
      PlanningResult planned = cluster.plan(new Request.Act(guests, expire)).planned();
      guests.retainAll(planned.reviewed().runnable().stream().map(Step::vmid).toList());
      guests.removeIf(vmid -> planned.request().activeHold(vmid) != null);
    }
    return guests.isEmpty() ? Optional.empty() : Optional.of(new Request.Act(guests, expire));
  }
}
