package pivm.engine.procedures.kit;

import java.util.List;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.json.Json;

/**
 * Reserves the addresses that SDN's DHCP gave the guests. Otherwise each gets the next free one
 * when it starts.
 */
public record LeaseRestore(Kit kit, Proxmox proxmox) {
  static final String PATH = "/cluster/sdn/ipams/pve/status";

  /** Returns the problems. */
  public List<String> run() {
    var calls = new RestoreCalls(proxmox);
    for (Json.Obj lease : kit.missingIn(proxmox, PATH, "vnet", "mac", "subnet")) {
      String path = "/cluster/sdn/vnets/" + lease.text("vnet") + "/ips";
      String subject = "the DHCP address " + lease.text("ip");
      // Only an update takes the VMID (pve-network, API2/Network/SDN/Ips.pm).
      if (lease.text("mac") != null
          && calls.send(subject, ApiCall.post(path), lease, "zone", "ip", "mac")
          && lease.text("vmid") != null) {
        calls.send(subject, ApiCall.put(path), lease, "zone", "ip", "mac", "vmid");
      }
    }
    return calls.problems();
  }
}
