package pivm.proxmox;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** An entry of the list of nodes, with its memory in bytes if that is known. */
public record NodeEntry(String name, boolean online, @Nullable Long memory) {
  public static List<NodeEntry> read(Proxmox proxmox) {
    return proxmox.call(ApiCall.get("/nodes")).objects().stream()
        .map(row ->
            new NodeEntry(
                row.text("node", ""), "online".equals(row.text("status")), row.integer("maxmem")))
        .toList();
  }

  public static List<String> names(Proxmox proxmox) {
    return read(proxmox).stream().map(NodeEntry::name).toList();
  }
}
