package pivm.engine.kinds.datacenter.system;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectRunChanges;
import pivm.engine.kinds.datacenter.storage.StorageRows;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.NodePath;
import pivm.engine.model.inventory.NodeSystem;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.UndoRemainder;
import pivm.proxmox.json.Json;

/** A collection whose objects provide folders for data. None is removed while it holds any. */
abstract class PathShape extends SystemShape {
  /** The member that says why an object can't be removed. */
  static final String KEPT = "kept";

  /** Returns the folder that an object with these fields provides; null if it has none. */
  @Nullable String folder(String key, Map<String, String> values) {
    return "/" + key;
  }

  @Override
  @Nullable String unusable(String key, NodeSystem system) {
    return silence("/" + key, system);
  }

  @Override
  public List<Address> provides(ObjectDifference change) {
    return change.removes()
        ? List.of()
        : paths(row().key(change.id()), change.after())
            .map(path -> new Address(Address.PATHS, row().owner(change.id()), path))
            .toList();
  }

  /** Returns the paths that guests and storages find once the object exists. */
  Stream<String> paths(String key, Map<String, String> values) {
    return Stream.ofNullable(folder(key, values));
  }

  /** People write a path with its first slash, and often with a last one. */
  @Override
  public String normalId(String id) {
    return id.replaceAll("/+", "/").replaceFirst("/$", "");
  }

  static void refuseRemoval(@Nullable String whyKept, SystemDraft draft) {
    if (whyKept != null) {
      draft.refuse(
          whyKept + ", and PIVM never deletes data; to leave it as it is, delete its entry");
    }
  }

  @Override
  public @Nullable UndoRemainder notUndone(ObjectRunChanges done, Json.@Nullable Obj now) {
    return done.isCreated() && now != null && now.has(KEPT)
        ? done.remainder("it stays, because " + now.text(KEPT), "")
        : null;
  }

  static @Nullable String silence(String path, NodeSystem system) {
    var tree = new NodeTree(system);
    return tree.silentShare(path)
        .map(one -> tree.source(one) + " doesn't answer; check its server")
        .orElse(null);
  }

  /** Returns what a change means to a container that uses the folder; null if nothing. */
  @Nullable String effectOnUsers(ObjectDifference change) {
    return change.removes() ? "can't start without it" : null;
  }

  /** Returns the folder that an object has before a change. */
  String presentFolder(ObjectDifference change, NodeSystem system) {
    return "/" + row().key(change.id());
  }

  /** True if all that a run did was to turn on a flag of an existing object. */
  static boolean onlyTurnedOn(String flag, ObjectRunChanges done) {
    return !done.isCreated()
        && !done.removed()
        && done.fields().stream()
            .allMatch(one -> one.path().equals(flag) && "0".equals(one.from()));
  }

  @Override
  public List<String> warnings(ObjectDifference change, ObjectFacts then) {
    var all = new LinkedHashSet<>(super.warnings(change, then));
    String node = row().owner(change.id());
    String effect = effectOnUsers(change);
    if (effect != null) {
      String path = presentFolder(change, system(node, then.reader()));
      BindMount.on(node, then).stream()
          .filter(one -> one.uses(path))
          .forEach(one -> all.add(one.guest().subject() + " uses " + path + ", and " + effect));
    }
    String mounted = folder(row().key(change.id()), change.after());
    if (mounted != null
        && change.action() == ChangeAction.CREATE
        && !row().equals(SystemRows.FOLDERS)) {
      BindMount.on(node, then).stream()
          .filter(one -> one.misses(mounted))
          .map(one ->
              "%s only gets an empty folder for it through %s; give it a mount point for %s too"
                  .formatted(one.guest().subject(), one.source(), mounted))
          .forEach(all::add);
      Reading.attempt(() -> unawareStorages(mounted, then)).orElse(List.of()).forEach(all::add);
    }
    return List.copyOf(all);
  }

  /** See {@code activate_storage} in pve-storage, src/PVE/Storage/DirPlugin.pm. */
  private static List<String> unawareStorages(String folder, ObjectFacts then) {
    return then.objects(StorageRows.STORAGES).entrySet().stream()
        .filter(one ->
            "dir".equals(one.getValue().get("type"))
                && NodePath.isWithin(one.getValue().getOrDefault("path", ""), folder)
                && one.getValue().getOrDefault("is_mountpoint", "no").matches("no|0|off|false"))
        .map(one ->
            "the storage %s won't notice if it isn't mounted; give that is_mountpoint=%s"
                .formatted(one.getKey(), folder))
        .toList();
  }
}
