package pivm.engine.workers.collection;

import java.util.List;
import java.util.SortedMap;
import pivm.engine.kinds.collection.CollectionPlanner;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.plan.KindPlanner;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.observe.KindObserver;
import pivm.engine.observe.UnreadableKind;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/**
 * Compares the declared objects of a collection with those in the cluster. This takes one API call;
 * only removals need additional calls.
 *
 * @param guests the guests whose entries may name objects
 */
public record CollectionKind(
    CollectionReading reading,
    DesiredObjects declared,
    DesiredState guests,
    SecretComparison secrets,
    RequestedFields fields)
    implements KindObserver {

  @Override
  public ObjectKind kind() {
    return reading.row().kind();
  }

  @Override
  public KindPlanner observe(Inventory inventory) {
    SortedMap<String, Json.Obj> objects;
    try {
      objects = reading.objects();
    } catch (ProxmoxException refused) {
      if (refused.concernsAllCalls()) {
        throw refused;
      }
      return new UnreadableKind(kind(), String.valueOf(refused.getMessage()).strip());
    }
    return planner(
        reading, secrets.withoutMet(declared, objects), guests, inventory, objects, fields);
  }

  static CollectionPlanner planner(
      CollectionReading reading,
      DesiredObjects wanted,
      DesiredState guests,
      Inventory inventory,
      SortedMap<String, Json.Obj> objects,
      RequestedFields fields) {
    List<ObjectDifference> differences =
        new CollectionPlanner(
                reading.row(), wanted, guests, reading.facts(inventory, objects, List.of()), fields)
            .differences();
    return new CollectionPlanner(
        reading.row(), wanted, guests, reading.facts(inventory, objects, differences), fields);
  }
}
