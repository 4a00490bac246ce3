package pivm.engine.kinds.datacenter.system;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.model.inventory.NodePath;
import pivm.engine.model.inventory.NodeSystem;
import pivm.engine.text.SpelledNumbers;

/** A node's folders and what is mounted on them, beside the entries that provide them. */
public record NodeTree(NodeSystem system) {

  /** Returns the folders on which something is mounted, or should be. */
  public static List<String> mountPoints(NodeSystem system) {
    var tree = new NodeTree(system);
    return Stream.of(
            Stream.of("/"),
            system.all("mounted").keySet().stream()
                .filter(one -> tree.isOwnMount(one) && !tree.isUnmountedToo(one)),
            system.all("fstab").keySet().stream(),
            tree.declared())
        .flatMap(paths -> paths)
        .toList();
  }

  /** A service's sandbox mounts folders such as /home onto themselves, or hides them. */
  private boolean isOwnMount(String path) {
    return !source(path).equals("tmpfs")
        && system.all("mounted").keySet().stream()
            .filter(above -> !above.equals(path))
            .filter(above -> above.equals("/") || NodePath.isWithin(path, above))
            .noneMatch(above -> source(above).equals(source(path)));
  }

  private Stream<String> declared() {
    return Stream.concat(
        wanted(SystemRows.MOUNTS).map("/"::concat),
        wanted(SystemRows.DATASETS)
            .flatMap(name -> Stream.ofNullable(new DatasetTree(system).folder(name))));
  }

  boolean isFolder(String path) {
    return system.fact("file", path).startsWith("d ");
  }

  boolean isMounted(String path) {
    return system.has("mounted", path);
  }

  /** Returns the share or dataset that is mounted on a folder; empty if nothing is. */
  String source(String path) {
    return system.fact("mounted", path).replace("\\040", " ");
  }

  /** Returns the mounted share that has a path, if its server doesn't answer. */
  Optional<String> silentShare(String path) {
    return system.all("silent").keySet().stream()
        .filter(one -> NodePath.isWithin(path, one))
        .findFirst();
  }

  /** Returns the folders at or above a path on which something should be mounted, but isn't. */
  List<String> unmounted(String path) {
    String storage =
        SystemShape.of(SystemRows.FOLDERS).asked(system).containsKey(path.replaceFirst("^/", ""))
            ? path.replaceFirst("^(/mnt/pve/[^/]+).*|.*", "$1")
            : "";
    return Stream.of(
            declared(),
            MountGuard.listed(MountGuard.SHARE, system).keySet().stream(),
            system.all("fstab").keySet().stream()
                .filter(one -> system.fact("fstab", one).isEmpty()),
            Stream.of(storage).filter(one -> !one.isEmpty()))
        .flatMap(paths -> paths)
        .filter(one -> NodePath.isWithin(path, one) && !isMounted(one))
        .distinct()
        .toList();
  }

  /** Returns the keys of the entries that aren't absent. */
  Stream<String> wanted(ClusterCollection row) {
    return SystemShape.of(row).asked(system).entrySet().stream()
        .filter(one -> !one.getValue().equals(NodeSystem.ABSENT))
        .map(Map.Entry::getKey);
  }

  /** Returns the first names in a folder; only some folders are asked for them. */
  List<String> names(String path) {
    return NodeSystem.words(system.fact("holds", path));
  }

  /** Like {@link #names}, without those that are removed themselves. */
  List<String> staying(String path) {
    return names(path).stream().filter(name -> !goes(path + "/" + name)).toList();
  }

  private boolean goes(String path) {
    String key = path.substring(1);
    if (isMounted(path) || isRemoved(SystemRows.MOUNTS, key)) {
      return isUnmountedToo(path);
    }
    return isRemoved(SystemRows.FILES, key)
        || (isRemoved(SystemRows.FOLDERS, key) && staying(path).isEmpty());
  }

  /** True if the share or dataset on a folder is removed, and its folder with it. */
  boolean isUnmountedToo(String path) {
    return isRemoved(SystemRows.MOUNTS, path.substring(1))
        || (isRemoved(SystemRows.DATASETS, source(path))
            && new DatasetTree(system).whyKept(source(path)) == null);
  }

  boolean isRemoved(ClusterCollection row, String key) {
    return NodeSystem.isRemoved(SystemShape.of(row).asked(system).getOrDefault(key, Map.of()));
  }

  /** Names a few of the things in a folder. */
  static String some(List<String> names) {
    return names.size() > 3
        ? String.join(", ", names.subList(0, 3)) + " and more"
        : SpelledNumbers.list(names);
  }

  /** Refuses a path that isn't where it seems to be, or won't be after the run. */
  static void checkReachable(String path, SystemDraft draft) {
    var tree = new NodeTree(draft.before());
    tree.silentShare(path)
        .ifPresent(one ->
            draft.refuse(
                "the share "
                    + tree.source(one)
                    + " at "
                    + one
                    + " doesn't answer; check its server"));
    tree.unmounted(path).stream()
        .filter(one -> !draft.provides(one))
        .forEach(one ->
            draft.refuse(
                "nothing is mounted at "
                    + one
                    + ", so this would land on the disk below; mount that first"));
  }

  /** Refuses to mount something where it would hide files. */
  static void checkVacant(String path, SystemDraft draft) {
    NodeSystem system = draft.before();
    var tree = new NodeTree(system);
    if (system.has("real", path)) {
      draft.refuse(path + " leads to " + system.fact("real", path) + "; use that path");
    } else if (tree.isMounted(path)) {
      draft.refuse(tree.source(path) + " is mounted at " + path + "; unmount it first");
    } else if (system.has("file", path) && !tree.isFolder(path)) {
      draft.refuse(path + " is no folder");
    } else if (!tree.names(path).isEmpty()) {
      draft.refuse(
          path
              + " holds "
              + some(tree.names(path))
              + ", which mounting would hide; move that away, or choose another folder");
    }
  }
}
