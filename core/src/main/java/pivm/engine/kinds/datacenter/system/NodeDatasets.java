package pivm.engine.kinds.datacenter.system;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.kinds.collection.ObjectRunChanges;
import pivm.engine.model.inventory.NodePath;
import pivm.engine.model.inventory.NodeSystem;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.UndoRemainder;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.json.Json;

/**
 * ZFS file systems. A field is a property that is set on the dataset itself. An inherited one also
 * counts if it is as wanted.
 */
final class NodeDatasets extends PathShape {
  static final String GUARDED = "guarded";
  private static final String MOUNTPOINT = ZfsProperties.MOUNTPOINT;

  /** What the installer makes (pve-installer, Proxmox/Install.pm). */
  private static final String INSTALLED = "rpool(/data|/var-lib-vz|/ROOT(/.*)?)?";

  /** A storage names a dataset by the folder of its volumes, whatever its mount point is. */
  @Override
  Stream<String> paths(String key, Map<String, String> values) {
    return Stream.concat(super.paths(key, values), Stream.of("/dev/zvol/" + key));
  }

  @Override
  public List<String> questions(String key, Map<String, String> wanted) {
    var all = new ArrayList<>(MountGuard.questions());
    all.add("dataset " + key);
    String path = wanted.getOrDefault(MOUNTPOINT, "");
    if (path.startsWith("/")) {
      all.addAll(List.of("path " + path, "covers " + path));
    }
    if (NodeSystem.isRemoved(wanted)) {
      all.add("empty " + key);
    }
    return all;
  }

  @Override
  public List<String> survey() {
    return Stream.concat(MountGuard.questions().stream(), Stream.of("datasets")).toList();
  }

  @Override
  @Nullable String forbidden(String key) {
    return key.matches(DatasetTree.OF_GUESTS)
        ? "this is a guest's disk, which Proxmox owns; remove the entry"
        : null;
  }

  @Override
  @Nullable String folder(String key, Map<String, String> values) {
    String path = values.getOrDefault(MOUNTPOINT, "/" + key);
    return path.startsWith("/") ? path : null;
  }

  /**
   * The plan says where a new dataset will be, so that guests can wait for that folder. It only
   * mentions the guard if an existing one lacks it.
   */
  @Override
  public DesiredObject complete(DesiredObject entry, ObjectFacts facts) {
    return entry.absent()
        ? entry
        : Reading.attempt(() -> completed(entry, system(row().owner(entry.id()), facts.reader())))
            .orElse(entry);
  }

  private DesiredObject completed(DesiredObject entry, NodeSystem system) {
    var datasets = new DatasetTree(system);
    String name = row().key(entry.id());
    if (datasets.exists(name)) {
      return datasets.isUnguarded(name)
              && entry.value(GUARDED) == null
              && !entry.ignored().contains(GUARDED)
          ? entry.with(GUARDED, Setting.of("1"))
          : entry;
    }
    String path = datasets.mountpoint(name);
    return entry.settings().containsKey(MOUNTPOINT)
            || !datasets.answers()
            || row().field(MOUNTPOINT).problem(path) != null
        ? entry
        : entry.with(MOUNTPOINT, Setting.of(path));
  }

  /** A dataset without a folder needs no guard, whatever its entry says. */
  @Override
  public SortedMap<String, Json.Obj> objects(NodeSystem system) {
    var datasets = new DatasetTree(system);
    var all = new TreeMap<String, Json.Obj>();
    // What is left of one that is gone can still be removed.
    MountGuard.listed(MountGuard.DATASET, system).values().stream()
        .filter(name -> NodeSystem.ABSENT.equals(asked(system).get(name)))
        .forEach(name -> all.put(name, Json.object().build()));
    if (!datasets.answers()) {
      asked(system)
          .keySet()
          .forEach(name -> all.put(name, Json.object().put(KEPT, "ZFS doesn't answer").build()));
    }
    for (String name : system.all("dataset").keySet()) {
      Map<String, String> properties = properties(name, system);
      if (!properties.isEmpty() && !datasets.isVolume(name)) {
        Json.Builder object = fields(name, properties, system);
        boolean plain = DatasetTree.parent(name) == null && object.build().members().isEmpty();
        all.put(
            name,
            object
                .put(
                    BUILT_IN,
                    !asked(system).containsKey(name)
                        && (plain
                            || name.matches(INSTALLED)
                            || datasets.presentMountpoint(name).equals("legacy")))
                .putIfPresent(
                    GUARDED,
                    datasets.isUnguarded(name)
                            || (datasets.guardedFolder(name) == null
                                && "0".equals(wanted(system, name, GUARDED)))
                        ? "0"
                        : null)
                .putIfPresent(KEPT, datasets.whyKept(name))
                .build());
      }
    }
    return all;
  }

  @Override
  public String state(String key, NodeSystem system) {
    var datasets = new DatasetTree(system);
    if (!datasets.answers()) {
      return "unknown";
    }
    var words = new StringBuilder(datasets.isMounted(key) ? "mounted" : "not mounted");
    Map<String, String> properties = properties(key, system);
    for (String property : List.of("used", "usedbysnapshots", "available")) {
      String bytes = properties.getOrDefault(property, "").replaceFirst(".* ", "");
      if (bytes.matches("\\d{1,18}")) {
        words
            .append("; ")
            .append(SpelledNumbers.size(Long.parseLong(bytes)))
            .append(' ')
            .append(property.equals("usedbysnapshots") ? "in snapshots" : property);
      }
    }
    return words.toString();
  }

  /** Returns {@code SOURCE VALUE} by property. */
  private static Map<String, String> properties(String name, NodeSystem system) {
    var all = new TreeMap<String, String>();
    system
        .all("property")
        .subMap(name + "@", name + "A")
        .forEach((key, value) -> all.put(key.substring(name.length() + 1), value));
    return all;
  }

  private Json.Builder fields(String name, Map<String, String> properties, NodeSystem system) {
    Json.Builder object = Json.object();
    List<String> user = new ArrayList<>();
    properties.forEach((property, line) -> {
      String[] words = line.split(" ", 2);
      boolean own = isLocal(line);
      String value = words.length > 1 ? words[1] : "";
      // A timer reads in a sandbox, where all is mounted read-only and nosuid.
      if (words[0].equals("temporary") && ZfsProperties.MOUNT_OPTIONS.contains(property)) {
        value = value.equals("on") ? "off" : "on";
      }
      CollectionField field = row().fields().get(property);
      if (field == null) {
        if (own && property.contains(":")) {
          user.add(property + "=" + value);
        }
        return;
      }
      String normal = field.normal(Json.of(value));
      boolean isSet = own || property.equals("casesensitivity");
      if (!normal.equals(field.unset())
          && (isSet
              || (normal.equals(wanted(system, name, property))
                  && staysInherited(name, property, normal, system)))) {
        object.put(property, normal);
      }
    });
    return object.putIfPresent(ZfsProperties.USER, user.isEmpty() ? null : String.join(" ", user));
  }

  private static boolean isLocal(String sourceAndValue) {
    return sourceAndValue.startsWith("local") || sourceAndValue.startsWith("received");
  }

  /** False if the entry of a dataset above is about to take an inherited value away. */
  private boolean staysInherited(String name, String property, String value, NodeSystem system) {
    for (String above = DatasetTree.parent(name);
        above != null;
        above = DatasetTree.parent(above)) {
      String line = properties(above, system).getOrDefault(property, "");
      String wanted = wanted(system, above, property);
      if (wanted != null && !wanted.isEmpty()) {
        // If it has another value already, this one comes from a dataset between them.
        return wanted.equals(value)
            || line.startsWith("temporary")
            || !value.equals(row().field(property).normal(Json.of(line.replaceFirst("\\S* ", ""))));
      } else if (isLocal(line)) {
        return wanted == null;
      }
    }
    return true;
  }

  /** Which inherited values show depends on what is wanted. */
  @Override
  public boolean isSame(Map<String, String> planned, Map<String, String> now) {
    return now.entrySet().stream()
        .allMatch(one -> planned.getOrDefault(one.getKey(), one.getValue()).equals(one.getValue()));
  }

  @Override
  void write(String key, ObjectDifference change, SystemDraft draft) {
    var datasets = new DatasetTree(draft.before());
    String pool = key.split("/", 2)[0];
    if (!datasets.answers()) {
      draft.refuse("ZFS doesn't answer; see zpool status on the node");
    } else if (change.removes() && !datasets.exists(key)) {
      draft.note("it is gone or not imported, so containers only stop waiting for it");
      MountGuard.set(MountGuard.DATASET, key, null, draft);
    } else if (!datasets.exists(pool)) {
      List<String> pools =
          draft.before().all("dataset").keySet().stream()
              .filter(one -> !one.contains("/"))
              .toList();
      draft.refuse(
          draft.before().node()
              + " has no ZFS pool "
              + pool
              + (pools.isEmpty() ? "" : ", only " + SpelledNumbers.list(pools))
              + "; create or import it first, which PIVM doesn't do");
    } else if (datasets.isVolume(key)) {
      draft.refuse("it is a volume, and only file systems can be declared");
    } else if (change.removes()) {
      String path = datasets.presentMountpoint(key);
      refuseRemoval(datasets.whyKept(key), draft);
      draft.note("it is only destroyed if it is still empty then");
      MountGuard.set(MountGuard.DATASET, key, null, draft);
      draft.run(SystemDraft.Stage.OLD_PATHS, path, "destroy " + key);
    } else {
      if (change.action() == ChangeAction.CREATE) {
        create(key, change, draft);
      } else {
        change(key, change, draft);
      }
      MountGuard.set(
          MountGuard.DATASET,
          key,
          "0".equals(change.after().get(GUARDED)) ? null : datasets.guardedFolder(key),
          draft);
    }
  }

  private void create(String name, ObjectDifference change, SystemDraft draft) {
    var datasets = new DatasetTree(draft.before());
    for (String parent = DatasetTree.parent(name);
        parent != null && !datasets.exists(parent);
        parent = DatasetTree.parent(parent)) {
      if (!asked(draft.before()).containsKey(parent)) {
        draft.note("it also creates " + parent + ", which an undo leaves");
        draft.run(
            SystemDraft.Stage.DATASETS, datasets.rank(parent), creation(parent, List.of(), draft));
      }
    }
    var values = new TreeMap<>(Setting.values(change.written()));
    values.remove(GUARDED);
    values.remove(MOUNTPOINT, datasets.inherited(name));
    values.entrySet().removeIf(one -> one.getValue().equals(row().field(one.getKey()).unset()));
    List<String> properties =
        new ArrayList<>(NodeSystem.words(values.getOrDefault(ZfsProperties.USER, "")));
    values.remove(ZfsProperties.USER);
    values.forEach((property, value) -> properties.add(property + "=" + value));
    draft.run(SystemDraft.Stage.DATASETS, datasets.rank(name), creation(name, properties, draft));
  }

  private static String creation(String name, List<String> properties, SystemDraft draft) {
    String path = new DatasetTree(draft.before()).folder(name);
    if (path != null) {
      checkPlace(path, draft);
    }
    return String.join(" ", "create", name, path == null ? "-" : path, String.join(" ", properties))
        .strip();
  }

  private static void checkPlace(String path, SystemDraft draft) {
    String reserved = path.matches("\\S+") ? ReservedPaths.ofMount(path) : "it has a space";
    if (reserved != null) {
      draft.refuse("it can't be mounted on " + path + ": " + reserved);
    }
    NodeTree.checkVacant(path, draft);
  }

  private static void change(String name, ObjectDifference change, SystemDraft draft) {
    var datasets = new DatasetTree(draft.before());
    List<String> settings = new ArrayList<>();
    for (String property : change.written().keySet()) {
      String value = change.after().get(property);
      if (property.equals(GUARDED)) {
        draft.note(
            "containers that use it "
                + ("0".equals(value) ? "also start while it isn't" : "only start while it is")
                + " mounted");
      } else if (property.equals(ZfsProperties.USER)) {
        Set<String> kept = names(value);
        names(change.before().get(property)).stream()
            .filter(one -> one.contains(":") && !kept.contains(one))
            .forEach(settings::add);
        settings.addAll(NodeSystem.words(Objects.requireNonNullElse(value, "")));
      } else if (value != null || ZfsProperties.LIMITS.contains(property)) {
        settings.add(property + "=" + Objects.requireNonNullElse(value, "none"));
      } else {
        // This one can't be inherited.
        settings.add(property.equals("canmount") ? "canmount=on" : property);
      }
    }
    List<String> inherited =
        settings.stream().filter(SystemRows.DATASETS.fields()::containsKey).toList();
    if (!inherited.isEmpty()) {
      draft.note("it inherits " + SpelledNumbers.list(inherited) + " again");
    }
    if (change.changes("casesensitivity")) {
      draft.refuse("ZFS only sets casesensitivity when it creates a dataset");
    }
    boolean moves = !datasets.mountpoint(name).equals(datasets.presentMountpoint(name));
    List<String> harmful =
        settings.stream()
            .filter(one ->
                one.matches("readonly=on|(exec|setuid|devices)=off")
                    || (one.matches("canmount=(off|noauto)") && datasets.isMounted(name))
                    || (moves && one.startsWith(MOUNTPOINT)))
            .toList();
    if (!harmful.isEmpty()
        && (datasets.isVital(name) || datasets.presentMountpoint(name).equals("/var/lib/vz"))) {
      draft.refuse(
          "the node's own system or guests' disks depend on it, so it can't get "
              + SpelledNumbers.list(harmful));
    }
    if (settings.contains("sync=disabled")) {
      draft.note("a power cut then loses the last seconds of writes that were confirmed");
    }
    // Changes come before creations, whose ranks are paths.
    actions(name, settings, moves, draft)
        .forEach(action -> draft.run(SystemDraft.Stage.DATASETS, " " + name, action));
  }

  /**
   * ZFS mounts over files ({@code overlay} in zfsprops(7)), and leaves a folder behind on which a
   * container would start.
   */
  private static List<String> actions(
      String name, List<String> settings, boolean moves, SystemDraft draft) {
    var datasets = new DatasetTree(draft.before());
    boolean mounted = datasets.isMounted(name);
    boolean leaves = mounted && (moves || settings.contains("canmount=off"));
    String path = datasets.possibleFolder(name);
    String old = datasets.presentMountpoint(name);
    List<String> children =
        datasets
            .below(name)
            .filter(one ->
                datasets.presentMountpoint(one).startsWith(old + "/")
                    || (moves && datasets.presentMountpoint(one).equals(old)))
            .toList();
    if ((moves || leaves) && !children.isEmpty()) {
      draft.refuse(
          "that would also move or unmount "
              + NodeTree.some(children)
              + "; do it with zfs set on the node, while no guest uses them");
    }
    List<String> all = new ArrayList<>();
    boolean arrives = path != null && (moves || (!mounted && settings.contains("canmount=on")));
    if (path != null && arrives) {
      checkPlace(path, draft);
      all.add("vacant " + path);
    }
    if (leaves) {
      all.add("leave " + name);
    }
    // It must not be mounted on its old folder first.
    settings.stream()
        .sorted(Comparator.comparing("canmount=on"::equals))
        .forEach(one -> all.add("property " + name + " " + one));
    if (arrives && (mounted || datasets.folder(name) != null)) {
      all.add("attach " + name);
    }
    if (leaves && (path == null || !NodePath.isWithin(path, old))) {
      all.add("vacate " + old);
    }
    return all;
  }

  private static Set<String> names(@Nullable String properties) {
    return NodeSystem.words(Objects.requireNonNullElse(properties, "")).stream()
        .map(word -> word.split("=", 2)[0])
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Override
  @Nullable String effectOnUsers(ObjectDifference change) {
    return change.changes(MOUNTPOINT)
            || (change.changes("canmount")
                && change.after().getOrDefault("canmount", "").matches("off|noauto"))
        ? "can't start without it"
        : super.effectOnUsers(change);
  }

  @Override
  String presentFolder(ObjectDifference change, NodeSystem system) {
    return new DatasetTree(system).presentMountpoint(row().key(change.id()));
  }

  /** ZFS can't destroy what a container has mounted. */
  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    super.review(change, facts, review);
    if (change.removes()) {
      String node = row().owner(change.id());
      String path = presentFolder(change, system(node, facts.reader()));
      BindMount.on(node, facts).stream()
          .filter(one -> one.guest().running() && one.uses(path))
          .forEach(
              one -> review.block(one.guest().subject() + " is running with it; stop that first"));
    }
  }

  @Override
  public @Nullable UndoRemainder notUndone(ObjectRunChanges done, Json.@Nullable Obj now) {
    return onlyTurnedOn(GUARDED, done)
        ? done.remainder("containers still wait for it", "")
        : super.notUndone(done, now);
  }

  @Override
  @Nullable String unusable(String key, NodeSystem system) {
    var datasets = new DatasetTree(system);
    if (!datasets.answers()) {
      return "ZFS doesn't answer; see zpool status on the node";
    }
    return datasets.exists(key) && datasets.folder(key) != null && !datasets.isMounted(key)
        ? "it isn't mounted; run on the node: zfs mount -l " + key
        : null;
  }
}
