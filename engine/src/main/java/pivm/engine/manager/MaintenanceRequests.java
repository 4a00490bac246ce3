package pivm.engine.manager;

import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.nodeupdate.HostUpdate;
import pivm.engine.kinds.nodeupdate.MaintenanceForecast;
import pivm.engine.kinds.nodeupdate.NodeMaintenance;
import pivm.engine.kinds.nodeupdate.OutOfService;
import pivm.engine.manager.pipeline.PipelineContext;
import pivm.engine.manager.pipeline.PlanRenewal;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.rails.move.Evacuation;
import pivm.engine.rails.move.StayingGuests;
import pivm.engine.report.DateText;

/** Forecasts requests that empty nodes or bring them back, so that users can make their choices. */
public final class MaintenanceRequests {
  private final ClusterParts parts;
  private final DeclaredResources declared;

  MaintenanceRequests(ClusterParts parts, DeclaredResources declared) {
    this.parts = parts;
    this.declared = declared;
  }

  public MaintenanceForecast forecast(Request.Maintenance request) throws InterruptedException {
    PipelineContext around = parts.around();
    var terms =
        new NodeMaintenance.Terms(
            request.node(),
            declared.relations(),
            request.staying(),
            parts.held(),
            request.window(),
            around.window(),
            around.time().now());
    return request.end()
        ? parts.maintenance().returning(terms)
        : parts.maintenance().emptying(terms, request.reason());
  }

  /** The guests that an update of nodes can't move, and for which no choice was made yet. */
  public List<Evacuation.Fate> undecided(Request.UpdateHosts request) {
    HostUpdate update = hostUpdate(request);
    return update.undecided(
        parts.around().observer(),
        declared.of(ResourceKinds.HOST_UPDATES),
        request.goesOn() ? update.open() : request.nodes(),
        parts.around().policy());
  }

  /** The update of nodes, with the choices for guests that can't move. */
  HostUpdate hostUpdate(Request.UpdateHosts request) {
    return parts
        .hostUpdate()
        .with(
            declared::relations, Objects.requireNonNullElse(request.staying(), StayingGuests.NONE));
  }

  public MaintenanceSchedule schedule() {
    return new MaintenanceSchedule(parts.around().store());
  }

  /** Describes the scheduled maintenances, each with the command that cancels it. */
  List<String> scheduled() {
    var dates = new DateText(ZoneId.systemDefault(), parts.around().time().now(), false);
    return schedule().all().stream()
        .map(one ->
            one.words(dates)
                + "; to cancel: pivm node maintenance "
                + one.request().node()
                + " --cancel")
        .toList();
  }

  /**
   * Any run for a node replaces what was scheduled for it, which would otherwise follow unasked.
   */
  PlanRenewal unscheduling(String node) {
    return agreed -> {
      schedule().cancel(node);
      return agreed;
    };
  }

  public List<OutOfService> outOfService(Inventory inventory) {
    return parts.maintenance().outOfService(inventory);
  }
}
