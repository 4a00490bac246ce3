package pivm.engine.kinds.datacenter.access;

import java.util.Set;
import java.util.SortedMap;
import pivm.engine.kinds.collection.KeyedShape;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.model.access.AccessState;
import pivm.proxmox.json.Json;

/** Marks the groups that come from a directory. */
final class GroupShape extends KeyedShape {
  GroupShape() {
    super("groupid");
  }

  @Override
  public SortedMap<String, Json.Obj> list(String path, ObjectReader reader) {
    SortedMap<String, Json.Obj> groups = super.list(path, reader);
    Set<String> realms =
        AccessRows.REALMS.shape().list(AccessRows.REALMS.path(""), reader).keySet();
    groups.replaceAll((id, group) ->
        group.with(
            AccessNames.PROVIDED,
            Json.of(realms.stream().anyMatch(realm -> AccessState.isSyncedGroup(id, realm)))));
    return groups;
  }
}
