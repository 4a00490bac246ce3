package pivm.engine.kinds.datacenter.system;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.model.inventory.NodeSystem;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.ChangeAction;
import pivm.proxmox.json.Json;

/** Folders with their owners. A key is the path without its first slash. */
final class NodeFolders extends PathShape {
  private static final String WRITTEN = "folder:/";

  @Override
  public List<String> questions(String key, Map<String, String> wanted) {
    return Stream.concat(
            Stream.of("paths", "path /" + key),
            Stream.of("holds /" + key).filter(_ -> NodeSystem.isRemoved(wanted)))
        .toList();
  }

  @Override
  public List<String> survey() {
    return List.of("paths", "folders");
  }

  @Override
  @Nullable String forbidden(String key) {
    String reason = ReservedPaths.ofFolder("/" + key);
    return reason == null ? null : "this folder can't be declared: " + reason;
  }

  /** A folder that a mount will hide isn't the one that is meant. */
  @Override
  public SortedMap<String, Json.Obj> objects(NodeSystem system) {
    var tree = new NodeTree(system);
    var all = new TreeMap<String, Json.Obj>();
    Stream.concat(asked(system).keySet().stream(), system.recorded(WRITTEN).keySet().stream())
        .forEach(key -> {
          String path = "/" + key;
          if (tree.silentShare(path).isPresent()) {
            all.put(key, Json.object().put(KEPT, "its share doesn't answer").build());
          } else if (tree.isFolder(path) && tree.unmounted(path).isEmpty()) {
            String mode = NodeSystem.words(system.fact("file", path)).get(1);
            all.put(
                key,
                Json.object()
                    .put("mode", "0".repeat(4 - mode.length()) + mode)
                    .put("owner", owner(path, wanted(system, key, "owner"), system))
                    .putIfPresent(KEPT, whyKept(path, tree))
                    .build());
          }
        });
    return all;
  }

  @Override
  public String state(String key, NodeSystem system) {
    if (forbidden(key) != null) {
      return "unknown: it is reserved";
    }
    Json.Obj folder = objects(system).get(key);
    if (folder == null) {
      return "not there, or below a mount that isn't mounted";
    }
    return folder.has("mode")
        ? "exists, with owner " + folder.text("owner") + " and mode " + folder.text("mode")
        : "unknown: " + folder.text(KEPT);
  }

  /**
   * The user and the group are each given by name, unless they are the number that is wanted.
   * Otherwise, declaring another number would change the spelling, like an edit on the node.
   */
  private static String owner(String path, @Nullable String wanted, NodeSystem system) {
    String[] names = NodeSystem.words(system.fact("file", path)).get(2).split(":", -1);
    String[] numbers = system.fact("ids", path).split(":", -1);
    String[] parts = Objects.requireNonNullElse(wanted, "").split(":", -1);
    for (int i = 0; i < 2 && parts.length == 2 && numbers.length == 2; i++) {
      names[i] = parts[i].equals(numbers[i]) ? numbers[i] : names[i];
    }
    return String.join(":", names);
  }

  private static @Nullable String whyKept(String path, NodeTree tree) {
    if (tree.isMounted(path)) {
      return tree.isUnmountedToo(path) ? null : tree.source(path) + " is mounted on it";
    }
    return tree.staying(path).isEmpty() ? null : "it holds " + NodeTree.some(tree.staying(path));
  }

  @Override
  public Json.Obj imported(Json.Obj entry) {
    Json.Obj rest = "root:root".equals(entry.text("owner")) ? entry.without("owner") : entry;
    return "0755".equals(rest.text("mode")) ? rest.without("mode") : rest;
  }

  @Override
  void write(String key, ObjectDifference change, SystemDraft draft) {
    String path = "/" + key;
    NodeSystem system = draft.before();
    var tree = new NodeTree(system);
    NodeTree.checkReachable(path, draft);
    draft.remember(WRITTEN + key, change.removes() ? null : "");
    if (change.removes()) {
      refuseRemoval(whyKept(path, tree), draft);
      if (!tree.isMounted(path)) {
        draft.run(SystemDraft.Stage.OLD_PATHS, path, "rmdir " + path);
      }
      return;
    }
    String real = system.fact("real", path);
    if (system.fact("file", path).startsWith("l") || ReservedPaths.ofFolder(real) != null) {
      draft.refuse("it leads to " + real + "; declare a folder by its real path");
    } else if (system.has("file", path) && !tree.isFolder(path)) {
      draft.refuse("it exists, but is no folder");
    }
    if (change.changes("owner")) {
      draft.note("what it holds keeps its owners");
    }
    Map<String, String> written = Setting.values(change.written());
    draft.run(
        SystemDraft.Stage.FOLDERS,
        path,
        String.join(
            " ",
            change.action() == ChangeAction.CREATE ? "newfolder" : "folder",
            path,
            written.getOrDefault("mode", SystemDraft.SAME),
            written.getOrDefault("owner", SystemDraft.SAME)));
  }
}
