package pivm.engine.workers.collection;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.inventory.Inventory;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/** Reads the objects of a collection, along with the facts needed to review changes to them. */
public record CollectionReading(ClusterCollection row, Proxmox proxmox) {

  /**
   * Returns the visible objects as Proxmox returns them, by id.
   *
   * @throws ProxmoxException if they can't be read
   */
  public SortedMap<String, Json.Obj> objects() {
    var objects = new TreeMap<String, Json.Obj>();
    proxmox.call(row.listing()).objects().forEach(listed -> objects.put(row.id(listed), listed));
    if (row.isListedBriefly()) {
      objects.replaceAll((id, _) -> proxmox.call(row.call(ApiCall.Method.GET, id)).asObject());
    }
    return objects;
  }

  ObjectFacts facts(
      Inventory inventory, SortedMap<String, Json.Obj> objects, List<ObjectDifference> changes) {
    var values = new TreeMap<String, SortedMap<String, String>>();
    objects.forEach((id, object) -> values.put(id, row.values(object)));
    Map<ApiCall, Json> answers = new HashMap<>();
    Map<ApiCall, String> refusals = new HashMap<>();
    for (ApiCall call :
        changes.stream()
            .flatMap(change -> ObjectReview.reads(row, change, inventory).stream())
            .distinct()
            .toList()) {
      try {
        answers.put(call, proxmox.call(call));
      } catch (ProxmoxException refused) {
        if (refused.concernsAllCalls()) {
          throw refused;
        }
        refusals.put(call, String.valueOf(refused.getMessage()).strip());
      }
    }
    return new ObjectFacts(inventory, values, answers, refusals, List.of());
  }
}
