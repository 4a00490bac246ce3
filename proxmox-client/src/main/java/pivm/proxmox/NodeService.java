package pivm.proxmox;

import java.util.List;

/** One of the services that Proxmox watches on a node. */
public record NodeService(String name, String state, boolean installed) {
  public static List<NodeService> read(Proxmox proxmox, String node) {
    return proxmox.call(ApiCall.get("/nodes/" + node + "/services")).objects().stream()
        .map(row ->
            new NodeService(
                row.text("name", ""),
                row.text("state", "unknown"),
                !"not-found".equals(row.text("unit-state"))))
        .toList();
  }
}
