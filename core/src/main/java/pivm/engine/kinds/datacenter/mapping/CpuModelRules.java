package pivm.engine.kinds.datacenter.mapping;

import java.util.List;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.engine.model.outage.CpuTypes;
import pivm.engine.model.plan.ChangeAction;

/** Proxmox refuses a VM's CPU model until it exists, but removes one that VMs still use. */
final class CpuModelRules implements CollectionRules {
  @Override
  public List<RequiredPrivileges> privileges(ObjectDifference change) {
    return change.action() == ChangeAction.CREATE
        ? List.of(RequiredPrivileges.on("/mapping/cpu", "create CPU models", "Mapping.Modify"))
        : List.of();
  }

  @Override
  public boolean precedes(ObjectDifference change, Operation other, Inventory inventory) {
    return !change.removes() && users(change).needs(other, inventory);
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    if (change.removes()) {
      users(change).reviewRemoval(facts, review);
    }
  }

  private static VmUsage users(ObjectDifference change) {
    return new VmUsage(config ->
        CpuTypes.configured(config.nextValues()).equals(CpuModelShape.PREFIX + change.id()));
  }
}
