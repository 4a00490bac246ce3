package pivm.engine.plan;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.GuestChoice;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.ContainerUpdates;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.Plan;
import pivm.engine.observe.inside.GuestShell;
import pivm.engine.plan.pipeline.EntryIdentities;
import pivm.engine.plan.pipeline.Pipeline;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.plan.result.PlanRenewal;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.procedures.guestupdate.ContainerPatching;
import pivm.engine.procedures.guestupdate.PatchScope;
import pivm.engine.procedures.hostupdate.HostUpdate;
import pivm.engine.rails.Actor;
import pivm.engine.request.EndedUpdates;
import pivm.engine.request.Request;
import pivm.proxmox.GuestType;

/** Plans the requests that update guests and nodes. */
record UpdateRequests(
    ClusterParts parts,
    DeclaredResources declared,
    Workspace workspace,
    Pipeline pipeline,
    PlanApprovals answers) {

  PreparedPlan guests(
      Request request, GuestType type, SortedSet<Integer> named, @Nullable EndedUpdates ended)
      throws InterruptedException {
    PatchScope scope = PatchScope.of(type, named, byTimer());
    return guests(request, ended == null ? scope : scope.after(ended.results()), null);
  }

  PreparedPlan hosts(Request.UpdateHosts request) throws InterruptedException {
    HostUpdate.Prepared prepared = prepare(request);
    PlanningResult planned =
        answers.planDirectly(pipeline, declared, new TreeSet<>(), (_, _) -> prepared.plan());
    return new PreparedPlan(
        request, planned, List.of(), new TreeMap<>(), prepared.packages(), PlanRenewal.none());
  }

  PreparedPlan all(Request.UpdateAll request) throws InterruptedException {
    UpdateAllRun updateRun = parts.updateAll();
    PatchScope scope = updateRun.scope(request, byTimer(), parts.context().time().now());
    boolean reached = scope.stage() == PatchScope.Stage.AFTER_NODES;
    HostUpdate.Prepared nodes =
        reached && updateRun.hosts().open().isEmpty()
            ? null
            : prepare(new Request.UpdateHosts(List.of(), reached, request.staying()));
    PreparedPlan preparedPlan = guests(request, scope, nodes);
    PlanRenewal renewal =
        approved -> {
          if (!request.goesOn()) {
            updateRun.begin(request, parts.context().time().now());
          }
          return preparedPlan.renewal().renew(approved);
        };
    return new PreparedPlan(
        request,
        preparedPlan.planned(),
        scope.allVms() ? List.of() : unselectedVms(preparedPlan.planned().inventory()),
        preparedPlan.leftOut(),
        nodes == null ? null : nodes.packages(),
        renewal);
  }

  /**
   * Returns a note if the combined update of guests and nodes skips running VMs; otherwise returns
   * an empty list.
   */
  private List<String> unselectedVms(Inventory seen) {
    ContainerUpdates settings = declared.of(ResourceKinds.CONTAINER_UPDATES);
    long left =
        seen.guests().values().stream()
            .filter(guest -> guest.type() == GuestType.QEMU && guest.running())
            .filter(guest -> !GuestChoice.any(settings.vms(), guest))
            .count();
    return left == 0
        ? List.of()
        : List.of(
            CountedNouns.of(left, "running VM isn't", "running VMs aren't")
                + " updated; to include VMs, list them under vms in the container update"
                + " manifest");
  }

  private boolean byTimer() {
    return parts.context().actor() instanceof Actor.Timer;
  }

  private HostUpdate.Prepared prepare(Request.UpdateHosts request) throws InterruptedException {
    HostUpdate update = new MaintenanceRequests(parts, declared).hostUpdate(request);
    PipelineContext context = parts.context();
    return update.prepare(
        context.observer(),
        context.proxmox(),
        declared.of(ResourceKinds.HOST_UPDATES),
        request.goesOn() ? update.open() : request.nodes(),
        request.goesOn(),
        context.window(),
        context.policy(),
        context.time().now());
  }

  /**
   * @param nodes the nodes to update in the same run; null for none
   */
  private PreparedPlan guests(
      Request request, PatchScope scope, HostUpdate.@Nullable Prepared nodes)
      throws InterruptedException {
    PipelineContext context = parts.context();
    ContainerPatching.Prepared prepared =
        parts
            .patching()
            .prepare(
                context.observer(),
                new GuestShell(context.proxmox(), context.shell(), context.time()),
                declared.of(ResourceKinds.CONTAINER_UPDATES),
                scope);
    PlanningResult planned = reviewed(prepared, nodes);
    PlanRenewal renewal =
        new PatchRenewal(
            parts.patching(),
            context.observer(),
            prepared,
            (now, approved) -> pipeline.again(reviewed(now, nodes), approved.request().given()),
            overtaken -> workspace.remark(overtaken(overtaken, planned.inventory())));
    return new PreparedPlan(request, planned, List.of(), prepared.left(), null, renewal);
  }

  private PlanningResult reviewed(
      ContainerPatching.Prepared guests, HostUpdate.@Nullable Prepared nodes)
      throws InterruptedException {
    return answers.planDirectly(
        pipeline,
        declared,
        guests.guests(),
        (inventory, entries) -> {
          Plan plan =
              guests.plan(
                  inventory,
                  EntryIdentities.withoutReplaced(parts.context(), entries, inventory),
                  parts.context().settings().fromGit()
                      || workspace.option(Workspace.APPLIED_COMMIT) != null);
          if (declared.of(ResourceKinds.CONTAINER_UPDATES).tryFirst()) {
            plan =
                RehearsalPlanning.of(parts, declared, workspace, null).triedFirst(plan, inventory);
          }
          return nodes == null ? plan : UpdateAllRun.together(plan, nodes.after(plan));
        });
  }

  private static String overtaken(SortedSet<Integer> vmids, Inventory seen) {
    List<String> names =
        seen.guests().values().stream()
            .filter(guest -> vmids.contains(guest.vmid()))
            .map(guest -> guest.type().manifestName() + " " + guest.vmid())
            .toList();
    return "Another run changed "
        + String.join(", ", names)
        + " after this run was planned, so the plan was updated.";
  }
}
