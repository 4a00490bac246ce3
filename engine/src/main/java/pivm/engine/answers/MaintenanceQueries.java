package pivm.engine.answers;

import java.util.List;
import java.util.Optional;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.stored.MaintenanceSchedule;
import pivm.engine.plan.stored.ScheduledMaintenance;
import pivm.engine.procedures.maintenance.MaintenanceForecast;
import pivm.engine.rails.WindowState;
import pivm.engine.rails.move.Evacuation;
import pivm.engine.request.Request;
import pivm.proxmox.TimeSource;

/** Questions about emptying a node and bringing it back. */
public final class MaintenanceQueries {
  private MaintenanceQueries() {}

  /** Where each guest would go. */
  public record Forecast(Request.Maintenance request) implements Query<MaintenanceForecast> {
    @Override
    public MaintenanceForecast answer(ClusterSession cluster, Visibility viewer)
        throws InterruptedException {
      return cluster.maintenance().forecast(request);
    }
  }

  /** The guests that can't leave the request's nodes, and about which nobody has decided. */
  public record Undecided(Request request) implements Query<List<Evacuation.GuestMove>> {
    @Override
    public List<Evacuation.GuestMove> answer(ClusterSession cluster, Visibility viewer)
        throws InterruptedException {
      return cluster.maintenance().undecided(request).stream()
          .filter(move -> viewer.seesGuest(move.guest().vmid()))
          .toList();
    }
  }

  public static final Query<WindowState> WINDOW = (cluster, _) -> cluster.context().window();

  /** What waits for the window on a node. */
  public static RecordQuery<Optional<ScheduledMaintenance>> scheduled(String node) {
    return (store, _) ->
        Optional.ofNullable(new MaintenanceSchedule(store, TimeSource.system()).of(node));
  }
}
