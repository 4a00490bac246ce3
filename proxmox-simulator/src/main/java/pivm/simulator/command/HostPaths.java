package pivm.simulator.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.HostChanges;
import pivm.simulator.state.HostMounts;
import pivm.simulator.state.HostSystem;
import pivm.simulator.state.Node;
import pivm.simulator.state.NodeFiles;

/** The parts of {@link HostState} and {@link HostWork} for folders, shares and datasets. */
record HostPaths(Cluster cluster, Node node) {
  private static final String PLAIN = "755 root:root";

  private HostMounts mounts() {
    HostMounts mounts = node.host().mounts();
    node.disks().pools().keySet().forEach(pool -> mounts.datasets().putIfAbsent(pool, Map.of()));
    return mounts;
  }

  private NodeFiles files() {
    return new NodeFiles(cluster, node);
  }

  List<String> state(List<String> questions) {
    HostMounts mounts = mounts();
    List<String> lines = new ArrayList<>(List.of("helper nfs", "helper cifs"));
    mounts
        .mounted()
        .forEach(
            (path, source) -> lines.add("mounted " + path + " " + source.replace(" ", "\\040")));
    cluster.storages().all().stream()
        .filter(one -> one.isShared() && one.hasFiles() && one.isActive(node.name()))
        .forEach(one -> lines.add("mounted " + one.path() + " " + one.type()));
    mounts
        .shares()
        .forEach((path, share) -> {
          if (!mounts.answers(share)) {
            lines.add("silent " + path);
          }
        });
    mounts.atBoot().values().forEach(unit -> lines.add("at-boot " + unit));
    node.host().lines("/etc/fstab").forEach(line -> lines.add("fstab " + line.split("\\s+", 3)[1]));
    var paths = new TreeSet<String>();
    for (String question : questions) {
      String name = question.substring(question.indexOf(' ') + 1);
      switch (question.split(" ", 2)[0]) {
        case "path" -> paths.add(name);
        case "dataset" -> paths.add(mounts.mountpoint(name));
        case "folders" -> paths.addAll(mounts.owners().keySet());
        default -> {}
      }
    }
    for (String path : paths) {
      if (path.startsWith("/") && files().isFolder(path)) {
        String owner = mounts.owners().getOrDefault(path, PLAIN);
        lines.add("file " + path + " d " + owner.replaceAll("\\b0\\b", "root"));
        lines.add("ids " + path + " " + owner.split(" ", 2)[1].replace("root", "0"));
        lines.add("holds " + path + " " + String.join(" ", files().names(path)));
      }
    }
    mounts
        .datasets()
        .forEach((name, own) -> {
          lines.add(
              String.join(
                  " ",
                  "dataset",
                  name,
                  "filesystem",
                  own.getOrDefault("canmount", "on"),
                  mounts.mountpoint(name)));
          if (questions.contains("datasets") || questions.contains("dataset " + name)) {
            lines.add("property " + name + "@mountpoint default " + mounts.mountpoint(name));
            lines.add("property " + name + "@compression inherited on");
            own.forEach((property, value) ->
                lines.add("property " + name + "@" + property + " local " + value));
          }
        });
    return lines;
  }

  /** Returns false for an action that isn't one of these. */
  boolean act(String action, String name, List<String> rest) {
    HostMounts mounts = mounts();
    HostChanges changes = node.host().changes();
    switch (action) {
      case "newfolder" -> {
        String[] old = mounts.owners().getOrDefault(name, PLAIN).split(" ", 2);
        require(
            !files().isFolder(name)
                || mounts.shares().keySet().stream()
                    .noneMatch(one -> (name + "/").startsWith(one + "/"))
                || (rest.getFirst().matches("same|0?" + old[0])
                    && List.of("same", old[1]).contains(rest.getLast())),
            "the share has " + name + " already, with another owner or mode");
        act("folder", name, rest);
      }
      case "leave", "attach" -> {}
      case "folder" -> {
        make(name);
        String[] old = mounts.owners().getOrDefault(name, PLAIN).split(" ", 2);
        require(!rest.getLast().contains(HostSystem.UNKNOWN), "chown: invalid user");
        changes.set(
            mounts.owners(),
            name,
            (rest.getFirst().equals("same")
                    ? old[0]
                    : Integer.toOctalString(Integer.parseInt(rest.getFirst(), 8)))
                + " "
                + (rest.getLast().equals("same") ? old[1] : rest.getLast()));
      }
      case "rmdir", "unseal", "vacate" -> {
        require(!action.equals("rmdir") || files().names(name).isEmpty(), name + " stays");
        changes.set(node.host().folders(), name, false);
        changes.set(mounts.owners(), name, null);
      }
      case "vacant" -> vacant(name);
      case "seal" -> {
        if (!mounts.shares().containsKey(name)) {
          vacant(name);
          make(name);
        }
      }
      case "mount" -> {
        String share = mounts.share(rest.getFirst());
        require(
            mounts.shares().containsKey(name) || mounts.answers(share),
            "the share " + share + " doesn't answer within 30 seconds");
        changes.set(mounts.atBoot(), name, rest.getFirst());
        changes.set(mounts.shares(), name, share);
      }
      case "unmount" -> {
        changes.set(mounts.atBoot(), name, null);
        changes.set(mounts.shares(), name, null);
      }
      case "create" -> {
        require(
            mounts.datasets().containsKey(name.replaceFirst("/[^/]*$", "")),
            "parent does not exist");
        vacant(rest.getFirst());
        changes.set(mounts.datasets(), name, Map.of());
        rest.stream().skip(1).forEach(setting -> set(name, setting));
      }
      case "property" -> set(name, rest.getFirst());
      case "destroy" -> {
        require(files().names(mounts.mountpoint(name)).isEmpty(), name + " stays");
        changes.set(mounts.owners(), mounts.mountpoint(name), null);
        changes.set(mounts.datasets(), name, null);
      }
      default -> {
        return false;
      }
    }
    return true;
  }

  private void set(String dataset, String setting) {
    var own = new TreeMap<>(Objects.requireNonNull(mounts().datasets().get(dataset)));
    String[] words = setting.split("=", 2);
    own.compute(words[0], (_, _) -> words.length == 2 ? words[1] : null);
    node.host().changes().set(mounts().datasets(), dataset, own);
  }

  private void make(String path) {
    if (!path.isEmpty() && !files().isFolder(path)) {
      make(path.substring(0, path.lastIndexOf('/')));
      node.host().changes().set(node.host().folders(), path, true);
    }
  }

  private void vacant(String path) {
    require(files().names(path).isEmpty(), path + " holds files, which mounting would hide");
  }

  private static void require(boolean holds, String otherwise) {
    HostWork.require(holds, otherwise);
  }
}
