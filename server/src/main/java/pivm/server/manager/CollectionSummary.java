package pivm.server.manager;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.orders.Manager;
import pivm.engine.report.ObjectState;
import pivm.server.service.Overview.Fact;

/** Summarizes a collection, such as storages or pools, for the start page. */
record CollectionSummary(DatacenterApi datacenter, ClusterCollection row)
    implements ManagedKinds.Source {
  @Override
  public boolean shows(ResourceKind<?> kind) {
    return kind.word().equals(row.word());
  }

  @Override
  public Fact fact(String summary) {
    String plural = ResourceKinds.of(row).plural();
    return new Fact(
        plural.substring(0, 1).toUpperCase(Locale.ROOT) + plural.substring(1),
        summary,
        "/datacenter");
  }

  @Override
  public String summary(Manager manager, Inventory inventory, AccessRights rights)
      throws InterruptedException {
    DesiredObjects declared;
    try {
      declared = manager.declared().of(ResourceKinds.of(row));
    } catch (PivmException invalid) {
      return row.toSee().holds(rights) ? ManagedKinds.UNREAD : "";
    }
    boolean visible =
        row.toSee().holds(rights)
            || declared.objects().keySet().stream().anyMatch(id -> row.toSee(id).holds(rights));
    if (declared.isEmpty() || !visible) {
      return "";
    }
    List<ObjectState> states = datacenter.managed(row, manager, rights);
    if (states == null) {
      return ManagedKinds.UNREAD;
    }
    return states.isEmpty()
        ? ""
        : Collections.frequency(states, ObjectState.IN_SYNC) + " of " + states.size() + " in sync";
  }
}
