package pivm.simulator.api.storage;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.config.Digests;
import pivm.simulator.json.Doc;
import pivm.simulator.json.JsonIn;
import pivm.simulator.schema.ApiTable;
import pivm.simulator.settings.Plugin;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Storage;

/** {@code /storage}: the definitions of storages (pve-storage, API2/Storage/Config.pm). */
final class StorageConfigApi {
  private static final String CREATE = "create storage failed: ";
  private static final String UPDATE = "update storage failed: ";
  private static final String KEY = "encryption-key";
  private static final String MASTER_KEY = "master-pubkey";
  private static final String CHAIN = "snapshot-as-volume-chain";

  /** Proxmox keeps these in files of their own, and never returns them. */
  private static final Set<String> HIDDEN = Set.of("password", "keyring");

  private StorageConfigApi() {}

  static void register(Router router) {
    router.get("/storage", StorageConfigApi::list);
    router.post("/storage", StorageConfigApi::create);
    router.get("/storage/{storage}", c -> shown(c.cluster(), StorageApi.existing(c, "")));
    router.put("/storage/{storage}", StorageConfigApi::update);
    router.delete("/storage/{storage}", StorageConfigApi::delete);
  }

  private static String digest(Cluster cluster) {
    var text = new StringBuilder();
    for (var storage : cluster.storages().all()) {
      text.append(storage.type()).append(": ").append(storage.id());
      storage.options().forEach((k, v) -> text.append("\n\t").append(k).append(' ').append(v));
      text.append("\n\n");
    }
    return Digests.sha1(text.toString());
  }

  private static Doc shown(Cluster cluster, Storage storage) {
    var doc = new Doc().put("storage", storage.id()).put("type", storage.type());
    var method = Objects.requireNonNull(ApiTable.get().method("POST", "/storage"));
    storage
        .options()
        .forEach((name, value) -> {
          if (name.equals("content-dirs")) {
            var folders = new Doc();
            StoragePlugin.folders(value).forEach(folders::put);
            doc.put(name, folders);
          } else if (!HIDDEN.contains(name)) {
            doc.put(name, method.typed(name, value));
          }
        });
    if (storage.hasFiles()) {
      doc.put("path", storage.path());
    }
    if (storage.isShared() || Set.of("iscsidirect", "zfs", "drbd").contains(storage.type())) {
      doc.put("shared", 1);
    }
    return doc.put("content", StorageApi.content(storage)).put("digest", digest(cluster));
  }

  private static List<Doc> list(Call call) {
    var type = call.get("type");
    List<Doc> found = new ArrayList<>();
    for (var storage : call.cluster().storages().all()) {
      if ((type == null || type.equals(storage.type())) && StorageApi.isVisible(call, storage)) {
        found.add(shown(call.cluster(), storage));
      }
    }
    return found;
  }

  private static Doc create(Call call) {
    String id = call.need("storage");
    String type = call.need("type");
    var plugin = StoragePlugin.of(type);
    var options = new LinkedHashMap<>(call.rest());
    options.keySet().removeAll(Set.of("storage", "type"));
    if (Set.of("nfs", "cifs", "cephfs").contains(type)) {
      options.putIfAbsent("path", "/mnt/pve/" + id);
    }
    Map<String, String> secrets = takeSecrets(plugin, options);
    plugin.options().check("", options, true);
    plugin.decode("", options);
    if (type.equals("dir") || type.equals("btrfs")) {
      options.computeIfPresent("path", (_, path) -> folder(path));
    }
    call.cluster().checkWritable(CREATE, "storage_cfg");
    if (call.cluster().storages().find(id) != null) {
      throw ApiError.die(CREATE + "storage ID '" + id + "' already defined");
    }
    options.putIfAbsent("content", plugin.usual());
    if (secrets.containsKey(MASTER_KEY) && !secrets.containsKey(KEY)) {
      throw ApiError.die(
          CREATE + "'master-pubkey' can only be used together with 'encryption-key'");
    } else if (type.equals("esxi") && !secrets.containsKey("password")) {
      throw ApiError.die(CREATE + "missing password");
    } else if (type.equals("pbs")
        && !secrets.containsKey("password")
        && !options.containsKey("disable")
        && !call.cluster().storages().survivesWithoutPassword(id)) {
      // Proxmox activates a new storage, for which it logs in to the server.
      throw ApiError.die(CREATE + id + ": error fetching datastores - 401 Unauthorized");
    }
    added(call.cluster(), type, options);
    checkMounted(call, id, options);
    var answer = new Doc().put("storage", id).put("type", type);
    options.putAll(kept(CREATE, call, secrets, answer));
    call.cluster().storages().define(id, type, options, StorageApi.NEW_CAPACITY);
    activate(call.cluster(), call.cluster().storages().get(id));
    written(call.cluster());
    return answer;
  }

  /**
   * The node that answers activates a new storage (DirPlugin.pm, {@code activate_storage}). Only
   * the mounts below /mnt/pve that other storages make are known here.
   */
  private static void checkMounted(Call call, String id, Map<String, String> options) {
    String mount = options.getOrDefault("is_mountpoint", "");
    if (mount.matches("/mnt/pve/[^/]+")
        && !mount.equals(options.get("path"))
        && call.cluster().storages().find(mount.substring("/mnt/pve/".length())) == null
        && call.cluster().nodes().stream()
            .noneMatch(node -> node.host().mounts().mounted().containsKey(mount))) {
      throw ApiError.die(
          "%sunable to activate storage '%s' - directory is expected to be a mount point but is not mounted: '%s'"
              .formatted(CREATE, id, mount));
    }
  }

  /** Makes the folder for a storage's content, as {@code activate_storage} does. */
  private static void activate(Cluster cluster, Storage storage) {
    cluster.nodes().stream()
        .filter(node -> storage.hasFiles() && !storage.isDisabled() && storage.isOn(node.name()))
        .map(node -> node.host().folders())
        .filter(folders -> folders.contains(storage.path()))
        .forEach(folders -> folders.add(storage.path() + "/images"));
  }

  private static Map<String, String> takeSecrets(
      StoragePlugin plugin, Map<String, String> options) {
    var secrets = new LinkedHashMap<>(options);
    secrets.keySet().retainAll(Set.of("password", "keyring", KEY, MASTER_KEY));
    secrets.keySet().removeIf(name -> !plugin.options().has(name));
    options.keySet().removeAll(secrets.keySet());
    return secrets;
  }

  private static String folder(String path) {
    if (!path.matches("/[-/a-zA-Z0-9_.@]+")) {
      throw ApiError.die("illegal path for directory storage: " + path);
    }
    return (path + "/")
        .replaceAll("/(\\.?/)+", "/")
        .replaceFirst("^(/\\.\\.)+/", "/")
        .replaceFirst("(?<=.)/$", "");
  }

  /** Does what each plugin's {@code on_add_hook} does. */
  private static void added(Cluster cluster, String type, Map<String, String> options) {
    if (type.equals("zfspool")) {
      options.putIfAbsent("mountpoint", "/" + options.get("pool"));
    } else if (type.equals("zfs") && !options.containsKey("zfs-base-path")) {
      String provider = options.getOrDefault("iscsiprovider", "");
      if (!Set.of("comstar", "istgt", "iet", "LIO").contains(provider)) {
        throw ApiError.die(
            CREATE + provider + ": unknown iscsi provider. Available [comstar, istgt, iet, LIO]");
      }
      options.put("zfs-base-path", provider.equals("comstar") ? "/dev/zvol/rdsk" : "/dev/zvol");
    } else if (options.containsKey("base")) {
      String id = options.get("base").replaceFirst(":.*", "");
      var base = cluster.storages().find(id);
      if (base == null) {
        throw ApiError.die(CREATE + "base storage ID '" + id + "' does not exist");
      } else if (!base.type().equals("iscsi")) {
        throw ApiError.die(CREATE + "unsupported base type '" + base.type() + "'");
      }
    }
  }

  /** Returns what is kept of the secrets: of a key, its fingerprint or 1 (PBSPlugin.pm). */
  private static Map<String, String> kept(
      String prefix, Call call, Map<String, String> secrets, Doc answer) {
    var kept = new LinkedHashMap<>(secrets);
    kept.computeIfPresent(MASTER_KEY, (_, _) -> "1");
    String key = secrets.get(KEY);
    if (key != null) {
      String file = key.equals("autogen") ? generatedKey(call) : key;
      kept.put(KEY, fingerprint(prefix, file));
      answer.put("config", Doc.of(KEY, file));
      call.cluster()
          .privateFiles()
          .put("priv/storage/" + call.need("storage") + ".enc", file + "\n");
    }
    return kept;
  }

  private static String generatedKey(Call call) {
    String digits =
        (call.cluster().random().uuid() + call.cluster().random().uuid()).replace("-", "");
    return "{\"kdf\":null,\"data\":\"%s\",\"fingerprint\":\"%s\"}"
        .formatted(Digests.sha1(digits), digits.replaceAll("..(?!$)", "$0:"));
  }

  private static String fingerprint(String prefix, String file) {
    Object parsed;
    try {
      parsed = JsonIn.read(file);
    } catch (IllegalArgumentException notJson) {
      parsed = null;
    }
    if (parsed instanceof Doc key && key.has("data")) {
      return Objects.requireNonNullElse(key.text("fingerprint"), "1");
    }
    throw ApiError.die(
        prefix + "Value does not seems like a valid, JSON formatted encryption key!");
  }

  private static Doc update(Call call) {
    var digest = call.get("digest");
    if (digest != null && !digest.equals(digest(call.cluster()))) {
      throw ApiError.die(
          UPDATE + "detected modified configuration - file changed by other user? Try again.");
    }
    var storage = StorageApi.existing(call, UPDATE);
    call.cluster().checkWritable(UPDATE, "storage_cfg");
    var plugin = StoragePlugin.of(storage.type());
    var options = call.rest();
    options.keySet().removeAll(Set.of("storage", "delete", "digest"));
    List<String> deleted = Call.list(call.get("delete"));
    Map<String, String> secrets = takeSecrets(plugin, options);
    plugin.options().check(UPDATE, options, false);
    plugin.decode(UPDATE, options);
    plugin.options().checkDeleted(UPDATE, deleted, options);
    if ("1".equals(storage.options().get(CHAIN))
        && (deleted.contains(CHAIN) || "0".equals(options.get(CHAIN)))
        && storage.space(call.entryNode()).volumes().stream()
            .anyMatch(v -> v.format().equals("qcow2"))) {
      throw ApiError.die(
          UPDATE + storage.id() + " - cannot disable '" + CHAIN + "' while a qcow2 image exists");
    }
    var answer = new Doc().put("storage", storage.id()).put("type", storage.type());
    options.putAll(kept(UPDATE, call, secrets, answer));
    deleted.forEach(storage.options()::remove);
    storage.options().putAll(options);
    if (deleted.contains("content")) {
      storage.options().put("content", plugin.usual());
    }
    if (storage.id().equals("local")) {
      storage.options().remove("nodes");
    }
    written(call.cluster());
    return answer;
  }

  private static @Nullable Void delete(Call call) {
    var storages = call.cluster().storages();
    var storage = StorageApi.existing(call, "delete storage failed: ");
    call.cluster().checkWritable("delete storage failed: ", "storage_cfg");
    if (storages.all().stream()
        .anyMatch(one -> one.options().getOrDefault("base", "").startsWith(storage.id() + ":"))) {
      throw ApiError.die(
          "delete storage failed: can't remove storage - storage is used as base of another storage");
    }
    if (storage.id().equals("local")) {
      // Proxmox adds this storage whenever the file lacks it.
      storage.options().clear();
      storage.options().put("path", "/var/lib/vz");
      storage.options().put("prune-backups", "keep-all=1");
      storage.options().put("content", "backup,images,iso,rootdir,snippets,vztmpl");
    } else {
      storages.remove(storage.id());
      // It has been active meanwhile, and the folders that it has made stay.
      activate(call.cluster(), storage);
    }
    call.cluster().access().forgetStorage(storage.id());
    written(call.cluster());
    return null;
  }

  private static void written(Cluster cluster) {
    Plugin.rewrite(cluster.storages().all().stream().map(Storage::options).toList());
    cluster.changed();
  }
}
