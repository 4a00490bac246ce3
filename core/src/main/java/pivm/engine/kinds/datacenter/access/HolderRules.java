package pivm.engine.kinds.datacenter.access;

import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.collection.ObjectRunChanges;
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
  public List<UndoRemainder> lasting(ObjectRunChanges done) {
    return DeletedPermissions.areLost(done)
        ? done.lost(
            "permissions that Proxmox deleted with it aren't restored, unless this plan lists them",
            "declare them, then run: pivm apply permissions")
        : List.of();
  }

  static Set<String> startingWith(String prefix, SortedMap<String, ?> objects) {
    return objects.subMap(prefix, prefix + Character.MAX_VALUE).keySet();
  }
}
