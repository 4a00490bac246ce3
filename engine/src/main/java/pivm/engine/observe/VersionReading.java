package pivm.engine.observe;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.HostingFacts;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.UnreadPart;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.schema.ProxmoxVersion;

/** Reads the nodes' versions, which differ while a cluster is being updated. */
public final class VersionReading {
  private VersionReading() {}

  /** Adds the versions of the online nodes, unless the inventory has them or there is no API. */
  public static Inventory completed(Proxmox proxmox, Observer observer, Inventory inventory) {
    return observer instanceof FilesystemObserver ? inventory : completed(proxmox, inventory);
  }

  public static Inventory completed(Proxmox proxmox, Inventory inventory) {
    var versions = new HashMap<>(inventory.hosting().versions());
    List<UnreadPart> unread = new CopyOnWriteArrayList<>();
    versions.putAll(
        of(
            proxmox,
            inventory.nodes().keySet().stream()
                .filter(node -> inventory.online(node) && !versions.containsKey(node))
                .toList(),
            unread));
    return inventory.withHosting(inventory.hosting().withVersions(versions, unread));
  }

  /** Returns the versions of some nodes, without those that can't be read. */
  public static Map<String, ProxmoxVersion> of(Proxmox proxmox, List<String> nodes) {
    return of(proxmox, nodes, new CopyOnWriteArrayList<>());
  }

  private static Map<String, ProxmoxVersion> of(
      Proxmox proxmox, List<String> nodes, List<UnreadPart> unread) {
    var versions = new ConcurrentHashMap<String, ProxmoxVersion>();
    var _ =
        ParallelReads.mapSlow(
            nodes,
            node ->
                Optional.ofNullable(read(proxmox, node, unread))
                    .map(ProxmoxVersion::parse)
                    .map(version -> versions.put(node, version)));
    return versions;
  }

  private static @Nullable String read(Proxmox proxmox, String node, List<UnreadPart> unread) {
    return ClusterAnswers.tolerate(
        proxmox,
        ApiCall.get("/nodes/" + node + "/version"),
        HostingFacts.versionOf(node),
        unread,
        answer -> answer.asObject().text("version", ""));
  }
}
