package pivm.proxmox;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An entry of the list of nodes, which every user may read.
 *
 * @param memory in bytes; null if unknown
 * @param fingerprint that of the certificate which its API presents; null if unknown
 */
public record NodeEntry(
    String name, boolean online, @Nullable Long memory, @Nullable String fingerprint) {
  public static List<NodeEntry> read(Proxmox proxmox) {
    return proxmox.call(ApiCall.get("/nodes")).objects().stream()
        .map(row ->
            new NodeEntry(
                row.text("node", ""),
                "online".equals(row.text("status")),
                row.integer("maxmem"),
                row.text("ssl_fingerprint")))
        .toList();
  }

  public static List<String> names(Proxmox proxmox) {
    return read(proxmox).stream().map(NodeEntry::name).toList();
  }
}
