package pivm.engine.observe;

import java.util.TreeMap;
import pivm.engine.model.inventory.ClusterVotes;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/** Reads the votes of the nodes and the QDevice. */
public final class VoteReader {
  private VoteReader() {}

  public static ClusterVotes read(Proxmox proxmox) {
    try {
      var nodes = new TreeMap<String, Integer>();
      for (Json.Obj one : proxmox.call(ApiCall.get("/cluster/config/nodes")).objects()) {
        nodes.put(one.text("name", one.text("node", "")), (int) one.integer("quorum_votes", 1));
      }
      var withoutQdevice = new ClusterVotes(true, nodes, 0, false);
      if (nodes.size() < 2) {
        return withoutQdevice;
      }
      Json.Obj status = proxmox.call(ApiCall.get("/cluster/config/qdevice")).asObject();
      return status.members().isEmpty()
          ? withoutQdevice
          : withoutQdevice.with(
              status.text("Algorithm", ""), "Connected".equalsIgnoreCase(status.text("State")));
    } catch (ProxmoxException unreadable) {
      return ClusterVotes.UNKNOWN;
    }
  }
}
