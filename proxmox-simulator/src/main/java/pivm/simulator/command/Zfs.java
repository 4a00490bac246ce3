package pivm.simulator.command;

import java.util.ArrayList;
import java.util.List;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Volume;

/** The commands of {@code zfs} that list, take and destroy snapshots of guests' volumes. */
final class Zfs {

  private final Cluster cluster;
  private final String node;

  Zfs(Cluster cluster, String node) {
    this.cluster = cluster;
    this.node = node;
  }

  private record Dataset(String name, Volume volume) {}

  /** Returns the exit code. */
  int run(List<String> words, Terminal terminal) {
    String last = words.getLast();
    String[] parts = last.split("@", 2);
    List<Dataset> named =
        datasets().stream()
            .filter(one -> !last.contains("/") || one.name().equals(parts[0]))
            .toList();
    if (named.isEmpty() && last.contains("/")) {
      terminal.err("cannot open '" + parts[0] + "': dataset does not exist\n");
      return 1;
    }
    if (words.getFirst().equals("list") && words.contains("snapshot")) {
      terminal.out(words.contains("-H") ? "" : "NAME\n");
      for (Dataset one : named) {
        one.volume()
            .snapshots()
            .forEach(snapshot -> terminal.out(one.name() + "@" + snapshot.name() + "\n"));
      }
      return 0;
    }
    if (parts.length < 2
        || !last.contains("/")
        || !List.of("snapshot", "destroy").contains(words.getFirst())) {
      terminal.err(
          "the simulator only knows zfs list -t snapshot, and zfs snapshot or destroy DATASET@NAME\n");
      return 2;
    }
    Volume volume = named.getFirst().volume();
    boolean takes = words.getFirst().equals("snapshot");
    if (takes == (volume.snapshot(parts[1]) != null)) {
      terminal.err(
          takes
              ? "cannot create snapshot '" + last + "': dataset already exists\n"
              : "could not find any snapshots to destroy; check snapshot names.\n");
      return 1;
    }
    if (takes) {
      cluster.storages().snapshot(volume, parts[1]);
    } else {
      volume.deleteSnapshot(parts[1]);
    }
    return 0;
  }

  private List<Dataset> datasets() {
    List<Dataset> found = new ArrayList<>();
    for (var storage : cluster.storages().all()) {
      if (storage.isZfs() && storage.isOn(node)) {
        String pool = storage.options().getOrDefault("pool", "rpool/data");
        storage
            .space(node)
            .volumes()
            .forEach(volume ->
                found.add(new Dataset(pool + "/" + volume.name().replaceFirst(".*/", ""), volume)));
      }
    }
    return found;
  }
}
