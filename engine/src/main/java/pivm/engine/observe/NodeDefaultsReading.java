package pivm.engine.observe;

import java.time.ZoneId;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.backup.BackupStatus;
import pivm.engine.model.backup.Retention;
import pivm.engine.model.inventory.BackupSetup;
import pivm.engine.model.inventory.BackupSetup.NodeDefaults;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/** Reads the settings of nodes that affect backup jobs. What can't be read stays unknown. */
public final class NodeDefaultsReading {
  private final Proxmox proxmox;
  private final Inventory inventory;

  private NodeDefaultsReading(Proxmox proxmox, Inventory inventory) {
    this.proxmox = proxmox;
    this.inventory = inventory;
  }

  /**
   * Adds the settings of the given nodes.
   *
   * @param zoneOnly true if no job relies on the nodes' default storage or retention
   */
  public static Inventory completed(
      Proxmox proxmox, Inventory inventory, Collection<String> nodes, boolean zoneOnly) {
    var reading = new NodeDefaultsReading(proxmox, inventory);
    BackupSetup setup = inventory.cluster().backups();
    var all = new HashMap<>(setup.nodes());
    ParallelReads.mapSlow(
            nodes.stream().filter(inventory::online).toList(),
            node -> Map.entry(node, reading.of(node, zoneOnly)))
        .forEach(read -> all.put(read.getKey(), read.getValue()));
    return inventory.withCluster(inventory.cluster().withBackups(setup.withNodes(all)));
  }

  private NodeDefaults of(String node, boolean zoneOnly) {
    if (zoneOnly) {
      return new NodeDefaults(zone(node), null, null, null);
    }
    ApiCall call = ApiCall.get("/nodes/" + node + "/vzdump/defaults");
    Json.Obj defaults = ask(call);
    if (defaults == null) {
      return new NodeDefaults(zone(node), null, retention(call, node), excludedPaths(call, node));
    }
    String storage = defaults.text("storage", "");
    Storage usual = inventory.storage(storage);
    return new NodeDefaults(
        zone(node),
        storage,
        usual == null || !hasRetention(usual) ? retention(defaults) : retention(call, node),
        excludedPaths(defaults));
  }

  /** Proxmox only answers about a storage that takes backups, which its default may not. */
  private @Nullable List<String> excludedPaths(ApiCall call, String node) {
    return inventory.storages().values().stream()
        .filter(one -> BackupStatus.holdsBackups(one) && one.onNode(node))
        .map(one -> ask(call.with("storage", one.id())))
        .filter(Objects::nonNull)
        .findFirst()
        .map(NodeDefaultsReading::excludedPaths)
        .orElse(null);
  }

  private static List<String> excludedPaths(Json.Obj defaults) {
    String paths = FieldTexts.of(defaults).getOrDefault("exclude-path", "");
    return paths.isEmpty() ? List.of() : List.of(paths.split(","));
  }

  /** A storage's retention hides the node's in the answer, so this asks about one without. */
  private @Nullable String retention(ApiCall call, String node) {
    return inventory.storages().values().stream()
        .filter(one -> BackupStatus.holdsBackups(one) && one.onNode(node) && !hasRetention(one))
        .findFirst()
        .map(one -> ask(call.with("storage", one.id())))
        .map(NodeDefaultsReading::retention)
        .orElse(null);
  }

  /** Returns the different time zones of the nodes that answer. */
  public static List<ZoneId> zones(Proxmox proxmox, Inventory inventory) {
    var reading = new NodeDefaultsReading(proxmox, inventory);
    return ParallelReads.map(
            inventory.onlineNodes(), node -> Optional.ofNullable(reading.zone(node)))
        .stream()
        .flatMap(Optional::stream)
        .distinct()
        .toList();
  }

  private static boolean hasRetention(Storage storage) {
    return storage.fields().containsKey(Retention.FIELD);
  }

  private static String retention(Json.Obj defaults) {
    return FieldTexts.of(defaults).getOrDefault(Retention.FIELD, Retention.KEEP_ALL.toString());
  }

  private @Nullable ZoneId zone(String node) {
    return NodeClock.zone(proxmox, node);
  }

  /** There is no API to ask if PIVM only reads a copy of the cluster's files. */
  private Json.@Nullable Obj ask(ApiCall call) {
    try {
      return proxmox.call(call).asObject();
    } catch (ProxmoxException unread) {
      return null;
    }
  }
}
