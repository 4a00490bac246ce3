package pivm.engine.kinds.datacenter.access;

import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.kinds.collection.ObjectRunChanges;
import pivm.engine.model.access.AccessHolder;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.UndoRemainder;
import pivm.proxmox.json.Json;

/** The rules for groups, users and tokens, whose permissions Proxmox silently deletes with them. */
class HolderRules implements CollectionRules {
  @Override
  public boolean isBuiltIn(String id, Json.Obj seen) {
    return seen.flag(AccessNames.PROVIDED);
  }

  @Override
  public boolean isSpared(String id, ObjectReader reader) {
    return AccessNames.isConnected(id, reader);
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    if (!change.removes()) {
      return;
    }
    review.after().addAll(facts.steps(one -> isNeededBy(change.id(), one)));
    for (ClusterCollection row : dependents()) {
      if (!row.toSee().holds(facts.inventory().rights())) {
        review.risk("delete {}", "any " + row.kind().plural() + " that it has");
        continue;
      }
      startingWith(change.id(), facts.objects(row)).stream()
          .filter(id -> takesAlong(change.id(), row.kind(), id))
          .forEach(id -> review.risk("delete {}", row.subject(id)));
    }
  }

  @Override
  public List<ClusterCollection> dependents() {
    return List.of(PermissionRows.PERMISSIONS);
  }

  @Override
  public boolean takesAlong(String id, ObjectKind kind, String other) {
    if (!other.startsWith(id)) {
      return false;
    }
    if (kind.equals(PermissionRows.PERMISSIONS.kind())) {
      String holder = PermissionId.of(other).holder();
      return id.equals(holder) || id.equals(AccessHolder.account(holder).user());
    }
    return kind.equals(AccessRows.TOKENS.kind()) && id.equals(AccessHolder.account(other).user());
  }

  @Override
  public boolean isNeededBy(String id, Operation operation) {
    return operation instanceof ObjectOperation write && takesAlong(id, write.kind(), write.id());
  }

  @Override
  public List<UndoRemainder> lasting(ObjectRunChanges done) {
    return done.removed()
        ? done.lost(
            "permissions that Proxmox deleted with it aren't restored, unless this plan lists them",
            "declare them, then run: pivm apply permissions")
        : List.of();
  }

  /** Blocks a change that needs a missing object. One that PIVM isn't allowed to see may exist. */
  static void require(ClusterCollection row, String id, ObjectFacts facts, ObjectReview review) {
    if (row.toSee(id).holds(facts.inventory().rights()) && !facts.objects(row).containsKey(id)) {
      review.block(row.notCreated(id) + NearestName.hint(id, facts.objects(row).keySet()));
    }
  }

  static Set<String> startingWith(String prefix, SortedMap<String, ?> objects) {
    return objects.subMap(prefix, prefix + Character.MAX_VALUE).keySet();
  }
}
