package pivm.engine.kinds.datacenter.pool;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.kinds.collection.ObjectRunChanges;
import pivm.engine.kinds.datacenter.access.DeletedPermissions;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.engine.model.plan.UndoRemainder;
import pivm.engine.model.reference.GuestLinks;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.ApiCall;
import pivm.proxmox.PoolList;
import pivm.proxmox.json.Json;

/** Protects pools that are in use, and lets guests join a pool created by the same plan. */
final class PoolRules implements CollectionRules {

  @Override
  public boolean isOwn(String id) {
    return id.startsWith(Cluster.LOCK_POOLS)
        || id.startsWith(Cluster.MAINTENANCE_POOL)
        || id.equals(Cluster.SOURCE_POOL)
        || id.equals(Cluster.SECRETS_POOL);
  }

  /** This call lists all members, including those that the user isn't allowed to see. */
  private static ApiCall members(ObjectDifference change) {
    return PoolList.CALL.with("poolid", change.id());
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    String id = change.id();
    if (!change.removes()) {
      PoolShape.leaving(change)
          .forEach(storage -> review.risk("take storage {} from the pool's users", storage));
      return;
    }
    var inside = new LinkedHashSet<String>();

    for (Json.Obj pool : facts.answer(members(change), "its members", review).objects()) {
      for (Json.Obj member : pool.get("members").objects()) {
        long vmid = member.integer("vmid", 0);
        List<String> leaving =
            facts.steps(one ->
                one.vmid() == vmid
                    && (one instanceof Operation.SetPool || one instanceof Operation.Destroy));
        review.waitFor(leaving);
        if (leaving.isEmpty()) {
          inside.add(vmid == 0 ? "storage " + member.text("storage", "") : "guest " + vmid);
        }
      }
    }
    if (!inside.isEmpty()) {
      review.block("it contains " + SpelledNumbers.first(1, inside));
    }
    if (!facts.steps(one -> GuestLinks.usedBy(one, PoolRows.POOLS.word()).contains(id)).isEmpty()) {
      review.block("this plan puts a guest into it; take the pool out of that guest's entry");
    }
    review.risk("delete the {} on it", "permissions");
  }

  @Override
  public List<RequiredPrivileges> privileges(ObjectDifference change) {
    return Stream.concat(PoolShape.joining(change).stream(), PoolShape.leaving(change).stream())
        .map(storage ->
            RequiredPrivileges.on(
                "/storage/" + storage,
                "change a pool's storages",
                "Datastore.Allocate",
                "Permissions.Modify"))
        .toList();
  }

  @Override
  public Inventory provide(ObjectDifference change, Inventory inventory) {
    return inventory.withCluster(inventory.cluster().withPool(change.id()));
  }

  @Override
  public List<UndoRemainder> lasting(ObjectRunChanges done) {
    return DeletedPermissions.areLost(done)
        ? done.lost(
            "any permissions on it were deleted with it",
            "grant them again under Datacenter > Permissions")
        : List.of();
  }
}
