package pivm.proxmox;

import java.util.List;
import java.util.stream.Stream;
import pivm.proxmox.json.Json;

/**
 * A node's DNS settings.
 *
 * @param search the search domain; empty if not set
 */
public record NodeDns(String search, List<String> servers) {
  /** The side effect of each write (pve-common, {@code update_etc_resolv_conf} in INotify.pm). */
  public static final String LOSS =
      "if /etc/resolv.conf has more than one search domain or three name servers, Proxmox drops the others, which its API doesn't show";

  public static NodeDns read(Proxmox proxmox, String node) {
    Json.Obj dns = proxmox.call(ApiCall.get("/nodes/" + node + "/dns")).asObject();
    return new NodeDns(
        dns.text("search", ""),
        Stream.of("dns1", "dns2", "dns3")
            .map(key -> dns.text(key, ""))
            .filter(one -> !one.isEmpty())
            .toList());
  }
}
