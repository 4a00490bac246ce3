package pivm.engine.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.reference.Link;
import pivm.engine.model.reference.LostNames;
import pivm.engine.model.reference.Reference;
import pivm.engine.plan.edit.KindEntries;
import pivm.engine.plan.pipeline.Pipeline;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.request.Request;
import pivm.engine.run.workers.collection.CollectionReading;
import pivm.proxmox.ProxmoxException;

/**
 * Lets a plan say what still names the objects that it removes or renames. Nothing is read for a
 * plan that does neither.
 */
record DanglingNames(
    PipelineContext context, DeclaredResources declared, Workspace workspace, Request request)
    implements Pipeline.Addition {
  @Override
  public Pipeline.Draft to(Pipeline.Draft draft) {
    var lost = new LostNames(draft.plan(), draft.inventory());
    Set<String> kinds = lost.kinds();
    if (kinds.isEmpty()) {
      return draft;
    }
    Set<Address> changed =
        draft.plan().changes().stream()
            .filter(one -> one.action() != ChangeAction.REPORT)
            .map(one -> one.about().address())
            .collect(Collectors.toSet());
    List<Reference> references = new ArrayList<>();

    ResourceKinds.ALL.forEach(
        kind -> KindEntries.of(kind).references(declared).forEach(references::add));
    // These requests edit the manifests afterwards.
    references.removeIf(one ->
        (request instanceof Request.Act && one.link().endsByItself())
            || (request instanceof Request.Undo
                && (changed.contains(one.from()) || one.link().field().equals("needs"))));
    Set<List<Object>> known =
        references.stream()
            .map(one -> List.<Object>of(one.from(), one.to()))
            .collect(Collectors.toSet());
    var reading = new CollectionReading(context.proxmox(), draft.inventory());
    ClusterCollections.ALL.stream()
        .filter(row -> !row.shape().needsShell())
        .flatMap(row -> inCluster(row, kinds, reading))
        .filter(one ->
            !changed.contains(one.from()) && !known.contains(List.<Object>of(one.from(), one.to())))
        .forEach(references::add);
    return new Pipeline.Draft(lost.noted(references), draft.inventory());
  }

  /** Other links are checked when their objects are planned, or ended by Proxmox. */
  private Stream<Reference> inCluster(
      ClusterCollection row, Set<String> kinds, CollectionReading reading) {
    List<Link> links =
        row.links().stream()
            .filter(link -> link.onRemoval() == Link.OnRemoval.WARNS && kinds.contains(link.kind()))
            .toList();
    if (links.isEmpty() || !row.toSee().holds(reading.inventory().rights())) {
      return Stream.empty();
    }
    try {
      return reading.values(row).entrySet().stream()
          .flatMap(one ->
              Reference.in(
                  row.asSubject(one.getKey()).address(),
                  row.subject(one.getKey()),
                  links,
                  one.getValue()));
    } catch (ProxmoxException refused) {
      workspace.remark(
          "warning: the %s can't be read, and may name what this plan removes: %s"
              .formatted(row.kind().plural(), ObjectReader.reason(refused)));
      return Stream.empty();
    }
  }
}
