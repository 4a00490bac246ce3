package pivm.engine.kinds.datacenter.system;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectRunChanges;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.NodeSystem;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.UndoRemainder;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.json.Json;

/** A collection whose objects provide folders for data. None is removed while it holds any. */
abstract class PathShape extends SystemShape {
  /** The member that says why an object can't be removed. */
  static final String KEPT = "kept";

  /** Returns the folder that an object with these fields provides; null if it has none. */
  abstract @Nullable String folder(String key, Map<String, String> values);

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
        ? new UndoRemainder(done.subject(), "it stays, because " + now.text(KEPT), "")
        : null;
  }

  static @Nullable FieldChange silence(String path, NodeSystem system) {
    var tree = new NodeTree(system);
    return tree.silentShare(path)
        .map(one -> trouble("no answer", tree.source(one) + " doesn't answer; check its server"))
        .orElse(null);
  }

  static FieldChange trouble(String state, String reason) {
    return new FieldChange("running", state, "usable", ChangeEffect.PENDING, reason);
  }

  /** Returns what a change means to a container that uses the folder; null if nothing. */
  @Nullable String effectOnUsers(ObjectDifference change) {
    return change.removes() ? "can't start without it" : null;
  }

  @Override
  public List<String> warnings(ObjectDifference change, ObjectFacts then) {
    List<String> all = new ArrayList<>(super.warnings(change, then));
    String effect = effectOnUsers(change);
    String path = folder(row().key(change.id()), change.before());
    if (effect != null && path != null) {
      Pattern used =
          Pattern.compile(
              "(?m)(^|,volume=|^volume=|^lxc\\.mount\\.entry: )" + Pattern.quote(path) + "[/, ]");
      then.inventory().guests().values().stream()
          .filter(one -> one.type() == GuestType.LXC && one.node().equals(row().owner(change.id())))
          .filter(one -> Reading.attempt(() -> uses(then.config(one.vmid()), used)).orElse(false))
          .forEach(one -> all.add(one.subject() + " uses " + path + ", and " + effect));
    }
    return all;
  }

  private static boolean uses(@Nullable GuestConfig config, Pattern used) {
    return config != null
        && config.values().entrySet().stream()
            .filter(one -> one.getKey().matches("mp\\d+|" + GuestConfig.RAW))
            .anyMatch(one -> used.matcher(one.getValue()).find());
  }
}
