package pivm.engine.kinds.datacenter.system;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.Family;
import pivm.engine.kinds.collection.FamilyCommit;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.model.operation.CommitOperation;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.SystemChange;
import pivm.engine.model.plan.Step;

/**
 * Gathers each node's changes into one transaction. A node only begins once the one before it has
 * succeeded.
 */
public final class SystemCommit implements FamilyCommit {
  @Override
  public boolean covers(ClusterCollection row) {
    return row.shape().needsShell();
  }

  @Override
  public List<String> notes() {
    return List.of("root changes one node at a time; what has no note takes effect at once");
  }

  @Override
  public List<Step> arrange(Family family, List<Step> steps, ObjectReader reader) {
    var byNode = new TreeMap<String, List<Step>>();
    var first = new TreeSet<String>();
    List<Step> all = new ArrayList<>();
    for (Step step : steps) {
      ClusterCollection row =
          step.operation() instanceof ObjectOperation write
              ? family.rows().stream()
                  .filter(one -> one.kind().equals(write.kind()))
                  .findFirst()
                  .orElse(null)
              : null;
      if (row != null && covers(row) && step.transaction() == null) {
        byNode.computeIfAbsent(step.node(), _ -> new ArrayList<>()).add(step);
        all.add(
            step.withAfter(new TreeSet<>(Set.of(id(step.node())))).inTransaction(id(step.node())));
      } else {
        all.add(step);
        // Packages need their sources and name servers.
        if (row != null) {
          first.add(step.id());
        }
      }
    }
    ObjectFacts now = ObjectFacts.now(SystemRows.SYSCTLS, reader);
    byNode.forEach((node, members) -> {
      List<ObjectOperation> onNode =
          steps.stream()
              .filter(step -> step.node().equals(node))
              .map(Step::operation)
              .filter(ObjectOperation.class::isInstance)
              .map(ObjectOperation.class::cast)
              .toList();
      List<CommitOperation.Write> writes =
          members.stream()
              .map(step -> (ObjectOperation) step.operation())
              .map(write ->
                  new CommitOperation.Write(
                      AptForecast.addTo(write, onNode, () -> SystemShape.system(node, reader)),
                      now.objects(family.row(write.kind()))
                          .getOrDefault(write.id(), new TreeMap<>())))
              .toList();
      all.add(
          new Step(id(node), first, new SystemChange(node, writes), node)
              .withLanes(members.getFirst().lanes())
              .inTransaction(id(node)));
      first.clear();
      first.add(id(node));
    });
    return all;
  }

  private static String id(String node) {
    return SystemChange.KIND.word() + "/" + node + "/apply";
  }
}
