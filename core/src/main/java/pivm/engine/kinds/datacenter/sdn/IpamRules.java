package pivm.engine.kinds.datacenter.sdn;

import java.util.List;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.proxmox.json.Json;

/** Proxmox always has the IPAM {@code pve}. */
final class IpamRules implements CollectionRules {
  @Override
  public boolean isBuiltIn(String id, Json.Obj seen) {
    return id.equals("pve");
  }

  @Override
  public List<String> faults(DesiredObject entry) {
    return entry.absent() && entry.id().equals("pve")
        ? List.of("it is built in and can't be removed; delete this entry")
        : List.of();
  }
}
