package pivm.proxmox;

import java.util.List;
import pivm.proxmox.json.Json;

/**
 * An entry of a node's list of network interfaces, which includes pending changes.
 *
 * @param address in CIDR notation, IPv4 if it has both; empty if it has none
 */
public record InterfaceEntry(String name, String type, String address, Json.Obj settings) {
  public static ApiCall call(String node) {
    return ApiCall.get("/nodes/" + node + "/network");
  }

  public static List<InterfaceEntry> read(Proxmox proxmox, String node) {
    return proxmox.call(call(node)).objects().stream()
        .map(row ->
            new InterfaceEntry(
                row.text("iface", ""),
                row.text("type", ""),
                row.text("cidr", row.text("cidr6", "")),
                row))
        .toList();
  }
}
