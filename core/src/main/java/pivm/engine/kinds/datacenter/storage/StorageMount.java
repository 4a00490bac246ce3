package pivm.engine.kinds.datacenter.storage;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.model.inventory.NodePath;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.manifest.Setting;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/**
 * Gives a new directory storage the mount point that its folder is on. Without it, Proxmox writes
 * to the node's own disk while the mount is missing (pve-storage, {@code activate_storage} in
 * src/PVE/Storage/DirPlugin.pm).
 */
record StorageMount(SortedMap<String, DesiredObject> declared, ObjectFacts facts) {
  private static final String FIELD = "is_mountpoint";

  SortedMap<String, DesiredObject> completed() {
    var all = new TreeMap<>(declared);
    all.replaceAll((id, entry) -> {
      String mount =
          entry.absent() || entry.settings().containsKey(FIELD) || facts.objects().containsKey(id)
              ? null
              : mountPoint(Setting.values(entry.settings()));
      return mount == null ? entry : entry.with(FIELD, Setting.of(mount));
    });
    return all;
  }

  /** The field is the same for all nodes, so none may be known to have a plain folder there. */
  private @Nullable String mountPoint(Map<String, String> storage) {
    String path = storage.get("path");
    if (path == null || !List.of("dir", "btrfs").contains(storage.getOrDefault("type", ""))) {
      return null;
    }
    Set<String> common = null;
    for (String node : facts.inventory().nodes().keySet()) {
      if (isOn(storage, node) && facts.inventory().online(node)) {
        List<String> seen =
            Reading.attempt(() -> facts.reader().systems().mountPoints(node)).orElse(List.of());
        var found = new HashSet<>(seen);
        ofProxmox(node, path).forEach(found::add);
        found.removeIf(one -> !one.matches("/.+") || !NodePath.isWithin(path, one));
        if (!seen.isEmpty() || !found.isEmpty()) {
          found.retainAll(common == null ? Set.copyOf(found) : common);
          common = found;
        }
      }
    }
    return common == null
        ? null
        : common.stream().max(Comparator.comparingInt(String::length)).orElse(null);
  }

  private static boolean isOn(Map<String, String> storage, String node) {
    Set<String> nodes = CollectionField.words(storage.get("nodes"));
    return nodes.isEmpty() || nodes.contains(node);
  }

  /** Returns the mount points that the API or the other storages tell of. */
  private Stream<String> ofProxmox(String node, String path) {
    var storages = new TreeMap<String, Map<String, String>>(facts.objects());
    declared.forEach((id, entry) -> storages.putIfAbsent(id, Setting.values(entry.settings())));
    Json disks =
        path.startsWith("/mnt/pve/")
            ? facts.find(ApiCall.get("/nodes/" + node + "/disks/directory"))
            : null;
    return Stream.concat(
        disks == null ? Stream.of() : disks.objects().stream().map(one -> one.text("path", "")),
        storages.entrySet().stream()
            .filter(one -> isOn(one.getValue(), node))
            .map(one -> mounted(one.getKey(), one.getValue())));
  }

  private static String mounted(String id, Map<String, String> storage) {
    String own = storage.getOrDefault(FIELD, "");
    return switch (storage.getOrDefault("type", "")) {
      case "nfs", "cifs", "cephfs" -> storage.getOrDefault("path", "/mnt/pve/" + id);
      case "zfspool" -> storage.getOrDefault("mountpoint", "");
      default -> own.matches("1|yes|on|true") ? storage.getOrDefault("path", "") : own;
    };
  }
}
