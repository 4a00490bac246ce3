package pivm.engine.kinds.collection;

import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Place;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.CommitOperation;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Step;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/** Checks the writes of a transaction against the cluster, and finds the calls that revert them. */
public record StagedWrites(Family family, List<CommitOperation.Write> writes) {
  /** Reviews the writes again, right before the first is sent; returns null if they may be sent. */
  public @Nullable String objection(ObjectReader reader) {
    var facts = new HashMap<ClusterCollection, ObjectFacts>();
    for (CommitOperation.Write write : writes) {
      ObjectOperation operation = write.operation();
      ClusterCollection row = family.row(operation.kind());
      ObjectFacts then =
          facts.computeIfAbsent(row, _ -> new ObjectFacts(row, reader, null, stepsBesides(row)));
      if (!Objects.equals(
          then.objects().get(operation.id()),
          operation.action() == ChangeAction.CREATE ? null : write.before())) {
        return operation.subject()
            + " was changed by someone else after the plan was made; plan again";
      }
      ObjectReview review = ObjectReview.of(row, ObjectDifference.madeBy(write), then);
      if (!review.obstacles().isEmpty()) {
        return operation.subject() + ": " + String.join("; ", review.obstacles());
      } else if (!operation.risks().containsAll(review.risks())) {
        return "the change of "
            + operation.subject()
            + " would now be more destructive than the plan showed; plan again";
      }
      then.assume(ObjectDifference.madeBy(write));
    }
    return null;
  }

  private List<Step> stepsBesides(ClusterCollection row) {
    return writes.stream()
        .map(CommitOperation.Write::operation)
        .filter(one -> !one.kind().equals(row.kind()))
        .map(one -> new Step(one.subject(), List.of(), one, ""))
        .toList();
  }

  /** Returns the calls that give an object its former fields; none if the write had no effect. */
  public List<ApiCall> reverting(CommitOperation.Write write, ObjectReader reader) {
    ObjectOperation operation = write.operation();
    ClusterCollection row = family.row(operation.kind());
    var former = new TreeMap<String, Setting>();
    operation.values().keySet().forEach(name -> former.put(name, new Setting.Unset()));
    write.before().forEach((name, value) -> former.put(name, Setting.of(value)));
    lasting(write).forEach(former::remove);
    Json.Obj seen = reader.object(row, operation.id());
    ObjectDifference back =
        ObjectDifference.of(
            row,
            new DesiredObject(
                new Place(row.manifest(), 1, 1),
                operation.id(),
                operation.action() == ChangeAction.CREATE,
                former),
            seen == null ? null : row.values(seen),
            Set.of());
    return back == null ? List.of() : row.shape().calls(row, back, ObjectFacts.now(row, reader));
  }

  /** Describes the fields that stay when the writes are reverted. */
  public List<String> lasting() {
    return writes.stream()
        .flatMap(write ->
            lasting(write)
                .map(name ->
                    write.operation().subject() + " keeps " + name + ", which Proxmox can't unset"))
        .toList();
  }

  private Stream<String> lasting(CommitOperation.Write write) {
    ObjectOperation operation = write.operation();
    return operation.values().keySet().stream()
        .filter(name ->
            operation.action() == ChangeAction.CHANGE
                && !write.before().containsKey(name)
                && !family.row(operation.kind()).canUnset(name, write.before()));
  }
}
