package pivm.engine.plan;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import pivm.engine.PivmException;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.firewall.FirewallPlanner;
import pivm.engine.kinds.firewall.FirewallRequest;
import pivm.engine.kinds.firewall.FirewallUndo;
import pivm.engine.manifests.Workspace;
import pivm.engine.memory.RunChanges;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredFirewall;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.plan.Sides;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.FirewallSource;
import pivm.engine.plan.pipeline.Pipeline;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.rails.Actor;
import pivm.engine.report.SameReasons;
import pivm.engine.request.Request;

/** Adds the declared firewall to the plans of requests. Without one, nothing is read. */
record FirewallPlanning(
    PipelineContext context, DeclaredResources declared, Workspace workspace, Set<String> told) {
  FirewallPlanning(PipelineContext context, DeclaredResources declared, Workspace workspace) {
    this(context, declared, workspace, ConcurrentHashMap.newKeySet());
  }

  /**
   * The kind {@code firewall} includes the guests' firewalls, unless the request selects guests
   * itself.
   */
  Pipeline.Addition of(Request.Reconcile request, Sides sides) {
    boolean shared = request.resources().contains(ResourceKinds.FIREWALL);
    if (!shared && !request.resources().contains(ResourceKinds.GUESTS)) {
      return following();
    }
    DesiredFirewall all = shared ? declared.firewall() : inForce();
    return all.owners().isEmpty()
        ? Pipeline.Addition.NONE
        : draft ->
            add(
                FirewallRequest.of(
                        all, shared, declared.guests().only(request.guests()), request.requested())
                    .with(sides),
                draft);
  }

  /** Gives the guests that a command creates their rules, and lets maintained sets follow it. */
  Pipeline.Addition following() {
    return draft ->
        draft.plan().steps().stream().map(Step::operation).anyMatch(FirewallRequest::follows)
            ? add(FirewallRequest.following(inForce()), draft)
            : draft;
  }

  /** Lets maintained sets follow what has already happened to some guests. */
  Pipeline.Addition updating(Set<Integer> members) {
    return draft -> add(new FirewallRequest(inForce(), Map.of(), members), draft);
  }

  /**
   * @param begun true if an earlier attempt hasn't finished
   * @param found is told what the undo leaves, and how it edits the manifests
   */
  Pipeline.Addition undoing(RunChanges done, boolean begun, Consumer<FirewallUndo.Result> found) {
    ObservedChange manual = done.observed();
    FirewallScope owner = manual == null ? null : manual.object().firewall();
    FirewallUndo undo =
        manual == null || owner == null
            ? new FirewallUndo(done.firewalls())
            : new FirewallUndo(
                owner,
                manual.firewall(ObservedChange.Field::from),
                manual.firewall(ObservedChange.Field::to),
                begun);
    if (undo.isEmpty()) {
      return following();
    }

    return draft -> {
      Inventory inventory =
          new FirewallSource(context.proxmox(), context.observer(), context.shell())
              .withConfigs(draft.inventory(), undo.owners());
      FirewallUndo.Result result = undo.plan(declared.firewall(), inventory, draft.plan());
      found.accept(result);
      return add(result.request(), new Pipeline.Draft(draft.plan(), inventory));
    };
  }

  /** An error in the firewall's manifest must not keep anybody from restoring a guest. */
  private DesiredFirewall inForce() {
    DesiredState guests = declared.guests();
    try {
      return declared.of(ResourceKinds.FIREWALL).with(guests);
    } catch (PivmException invalid) {
      workspace.remark(
          "warning: the cluster's @ sets aren't updated: " + invalid.lines().getFirst());
      return DesiredFirewall.NONE.with(guests);
    }
  }

  private Pipeline.Draft add(FirewallRequest request, Pipeline.Draft draft) {
    if (request.declared().owners().isEmpty()) {
      return draft;
    }
    FirewallPlanner.Result result =
        FirewallPlanner.plan(
            request.withEntries(declared.guests()),
            new FirewallSource(context.proxmox(), context.observer(), context.shell()),
            draft.plan(),
            draft.inventory(),
            draft.inventory().nodes().keySet().stream().anyMatch(context.shell()::reaches));
    if (!(context.actor() instanceof Actor.Timer || context.actor() instanceof Actor.Commit)) {
      // A command plans again to verify its run.
      result
          .plan()
          .changes()
          .forEach(
              change -> change.notes().forEach(note -> told.add(change.subject() + ": " + note)));
      SameReasons.ofLines(result.warnings().stream().filter(told::add).toList())
          .forEach(line -> workspace.remark("note: " + line));
    }
    return new Pipeline.Draft(result.plan(), result.inventory());
  }
}
