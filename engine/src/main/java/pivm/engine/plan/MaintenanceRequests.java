package pivm.engine.plan;

import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.plan.Plan;
import pivm.engine.observe.VoteReader;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.plan.result.PlanRenewal;
import pivm.engine.plan.stored.MaintenanceSchedule;
import pivm.engine.procedures.hostupdate.HostUpdate;
import pivm.engine.procedures.maintenance.MaintenanceForecast;
import pivm.engine.procedures.maintenance.NodeMaintenance;
import pivm.engine.procedures.maintenance.OutOfService;
import pivm.engine.rails.Hold;
import pivm.engine.rails.move.Evacuation;
import pivm.engine.rails.move.StayingGuests;
import pivm.engine.report.DateText;
import pivm.engine.request.Request;

/**
 * Predicts the effects of emptying a node or returning it to service, so that users can decide in
 * advance what happens to the guests.
 */
public final class MaintenanceRequests {
  private final ClusterParts parts;
  private final DeclaredResources declared;

  MaintenanceRequests(ClusterParts parts, DeclaredResources declared) {
    this.parts = parts;
    this.declared = declared;
  }

  public MaintenanceForecast forecast(Request.Maintenance request) throws InterruptedException {
    NodeMaintenance.Parameters parameters =
        parameters(request.node(), request.staying(), request.window());
    return request.end()
        ? parts.maintenance().returning(parameters)
        : parts.maintenance().emptying(parameters, request.reason(), request.stopped() != null);
  }

  /** Returns the guests that can't be moved, unless the user has chosen what happens to them. */
  public List<Evacuation.GuestMove> undecided(Request request) throws InterruptedException {
    return switch (request) {
      case Request.Maintenance emptying when !emptying.end() ->
          forecast(emptying).guests().of(Evacuation.MoveMethod.UNDECIDED);
      case Request.RebootNode reboot when keepsQuorumWithout(reboot.node()) ->
          undecided(new Request.Maintenance(reboot.node(), false, "", reboot.staying(), false));
      case Request.UpdateHosts update -> inUpdate(update);
      case Request.UpdateAll all when !all.goesOn() ->
          inUpdate(new Request.UpdateHosts(List.of(), false, all.staying()));
      default -> List.of();
    };
  }

  private List<Evacuation.GuestMove> inUpdate(Request.UpdateHosts request) {
    HostUpdate update = hostUpdate(request);
    return update.undecided(
        parts.context().observer(),
        parts.context().proxmox(),
        declared.of(ResourceKinds.HOST_UPDATES),
        request.goesOn() ? update.open() : request.nodes(),
        parts.context().policy());
  }

  /**
   * Returns the component that updates nodes, configured with the user's choices for guests that
   * can't be moved.
   */
  HostUpdate hostUpdate(Request.UpdateHosts request) {
    return parts
        .hostUpdate()
        .with(
            declared::relations, Objects.requireNonNullElse(request.staying(), StayingGuests.NONE));
  }

  /** False if a node can't be restarted, whatever becomes of its guests. */
  private boolean keepsQuorumWithout(String node) {
    return VoteReader.read(parts.context().proxmox())
        .without(node, parts.context().observer().outline());
  }

  public MaintenanceSchedule schedule() {
    return new MaintenanceSchedule(parts.context().store(), parts.context().time());
  }

  /** Describes each scheduled maintenance, along with the command that cancels it. */
  List<String> scheduled() {
    var dates = new DateText(ZoneId.systemDefault(), parts.context().time().now(), false);
    return schedule().all().stream()
        .map(one ->
            one.words(dates)
                + "; to cancel: pivm node maintenance "
                + one.request().node()
                + " --cancel")
        .toList();
  }

  /**
   * Any run for a node cancels that node's scheduled maintenance. Otherwise, the maintenance would
   * start later without asking the user.
   */
  PlanRenewal unscheduling(String node) {
    return approved -> {
      schedule().cancel(node);
      return approved;
    };
  }

  public List<OutOfService> outOfService(Inventory inventory) {
    return parts.maintenance().outOfService(inventory);
  }

  Plan reboot(Request.RebootNode request) throws InterruptedException {
    return parts
        .maintenance()
        .rebooting(
            parameters(request.node(), request.staying(), false),
            declared.of(ResourceKinds.HOST_UPDATES),
            request.goesOn());
  }

  private NodeMaintenance.Parameters parameters(
      String node, StayingGuests chosen, boolean windowed) {
    PipelineContext context = parts.context();
    return new NodeMaintenance.Parameters(
        node,
        declared.relations(),
        chosen,
        context.books().holds().values().stream()
            .filter(hold -> !hold.hasExpired(context.time().now()))
            .map(Hold::vmid)
            .collect(Collectors.toSet()),
        windowed,
        context.window(),
        context.time().now());
  }
}
