package pivm.engine.manager.edit;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionImport;
import pivm.engine.manager.ClusterManager;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.workers.collection.CollectionReading;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/**
 * The manifest changes that import existing objects, such as storages and pools.
 *
 * @param unread the collections that could not be read completely
 * @param leftOut the objects and fields that were read, but that a manifest can't declare
 */
public record ObjectAdoption(
    List<ManifestChange.DeclareObjects> changes,
    List<UnreadPart> unread,
    List<UnreadPart> leftOut) {

  /**
   * Reads the objects that aren't declared in the manifests yet.
   *
   * @param updated the collections whose declared objects are imported again too
   * @throws pivm.engine.PivmException if a manifest has errors
   */
  public static ObjectAdoption of(
      ClusterManager manager,
      Collection<ClusterCollection> rows,
      Collection<ClusterCollection> updated) {
    List<ManifestChange.DeclareObjects> changes = new ArrayList<>();
    List<UnreadPart> unread = new ArrayList<>();
    List<UnreadPart> leftOut = new ArrayList<>();
    AccessRights rights =
        manager.connection().observer().observe(ObservationRequest.of(new TreeSet<>())).rights();
    for (ClusterCollection row : rows) {
      if (!manager.connection().hasApi()) {
        unread.add(
            new UnreadPart(
                row.kind().noun() + "s",
                "they are read through the API, which --pmxcfs alone doesn't reach; add --endpoint"));
        continue;
      }
      RequiredPrivileges toSee = row.toSee();
      if (!toSee.holds(rights)) {
        unread.add(row.hidden());
      }
      SortedMap<String, Json.Obj> seen = new TreeMap<>();
      try {
        seen.putAll(new CollectionReading(row, manager.connection().proxmox()).objects());
      } catch (ProxmoxException.Forbidden hidden) {
        if (toSee.holds(rights)) {
          throw hidden;
        }
      }
      manager.declared().of(ResourceKinds.of(row)).objects().values().stream()
          .filter(object -> object.absent() || !updated.contains(row))
          .forEach(object -> seen.remove(object.id()));
      List<Json.Obj> entries =
          CollectionImport.entries(row, seen, manager.declared().guests(), leftOut::add);
      if (!entries.isEmpty()) {
        changes.add(new ManifestChange.DeclareObjects(row.word(), entries, updated.contains(row)));
      }
    }
    return new ObjectAdoption(changes, unread, leftOut);
  }
}
