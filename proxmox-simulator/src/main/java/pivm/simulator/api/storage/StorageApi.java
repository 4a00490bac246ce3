package pivm.simulator.api.storage;

import java.util.ArrayList;
import java.util.List;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.History;
import pivm.simulator.api.call.Router;
import pivm.simulator.json.Doc;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Node;
import pivm.simulator.state.Storage;

/** {@code /nodes/{node}/storage}: the state and usage of storages. */
public final class StorageApi {
  static final long NEW_CAPACITY = 250L << 30;

  private StorageApi() {}

  public static void register(Router router) {
    StorageConfigApi.register(router);
    router.get("/nodes/{node}/storage", StorageApi::onNode);
    router.get("/nodes/{node}/storage/{storage}/status", StorageApi::status);
    router.get("/nodes/{node}/storage/{storage}/rrddata", c -> History.of(c, existing(c, "")));
    ContentApi.register(router);
    UploadApi.register(router);
    DownloadApi.register(router);
  }

  static String content(Storage storage) {
    return storage.content().isEmpty() ? "none" : String.join(",", storage.content());
  }

  static boolean isVisible(Call call, Storage storage) {
    return call.permissions()
        .mayAny("/storage/" + storage.id(), "Datastore.Audit", "Datastore.AllocateSpace");
  }

  static Storage existing(Call call, String prefix) {
    String id = call.need("storage");
    var storage = call.cluster().storages().find(id);
    if (storage == null) {
      throw ApiError.die(prefix + "storage '" + id + "' does not exist");
    }
    return storage;
  }

  /** Returns the state of a storage on a node. */
  private static Doc figures(Storage storage, Node node) {
    boolean enabled = storage.isOn(node.name()) && !storage.isDisabled();
    boolean active = storage.isActive(node.name());
    var space = storage.space(node.name());
    return new Doc()
        .put("type", storage.type())
        .put("content", content(storage))
        .put("shared", storage.isShared() ? 1 : 0)
        .put("enabled", enabled ? 1 : 0)
        .put("active", active ? 1 : 0)
        .put("total", active ? space.total() : 0)
        .put("used", active ? space.used() : 0)
        .put("avail", active ? space.available() : 0);
  }

  private static List<Doc> onNode(Call call) {
    var node = call.cluster().node(call.node());
    var one = call.get("storage");
    if (one != null && call.cluster().storages().find(one) == null) {
      throw noSuchStorage();
    }
    var content = call.get("content");
    List<Doc> found = new ArrayList<>();
    for (var storage : call.cluster().storages().all()) {
      boolean usable = storage.isOn(node.name()) && !storage.isDisabled();
      if ((one == null || one.equals(storage.id()))
          && isVisible(call, storage)
          && (!call.flag("enabled") || usable)
          && (content == null || Call.list(content).stream().anyMatch(storage::allows))) {
        var doc = figures(storage, node).put("storage", storage.id());
        if (storage.isActive(node.name())) {
          var space = storage.space(node.name());
          doc.put("used_fraction", (double) space.used() / Math.max(1, space.total()));
        }
        found.add(doc);
      }
    }
    return found;
  }

  private static ApiError noSuchStorage() {
    return ApiError.parameter("storage", "No such storage.");
  }

  private static Doc status(Call call) {
    var storage = call.cluster().storages().find(call.need("storage"));
    if (storage == null) {
      throw noSuchStorage();
    }
    return figures(storage, call.cluster().node(call.node()));
  }

  /** Returns a storage in the format of the cluster's resource list. */
  public static Doc resource(Storage storage, Node node) {
    var doc =
        new Doc()
            .put("id", "storage/" + node.name() + "/" + storage.id())
            .put("type", "storage")
            .put("storage", storage.id())
            .put("node", node.name())
            .put("plugintype", storage.type())
            .put("content", content(storage))
            .put("shared", storage.isShared() ? 1 : 0);
    if (!node.isFresh() || !storage.isActive(node.name())) {
      return doc.put("status", "unknown");
    }
    var space = storage.space(node.name());
    return doc.put("status", "available").put("maxdisk", space.total()).put("disk", space.used());
  }
}
