package pivm.simulator.fault;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import pivm.simulator.api.guest.PowerLoss;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Backups;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.ExtraLoad;
import pivm.simulator.state.Guest;
import pivm.simulator.state.NodeFiles;

/** The faults that can be injected into a running cluster. */
public enum FaultKind {
  NODE_OFF("node-off", "NODE", "the node has no power: offline, and nothing on it answers") {
    @Override
    Runnable begin(Cluster cluster, String on) {
      var node = cluster.node(on);
      node.online(false);
      return () -> node.online(true);
    }
  },
  NODE_CRASH("node-crash", "NODE", "the node and its guests are off; HA recovers after 2 minutes") {
    @Override
    Runnable begin(Cluster cluster, String on) {
      var node = cluster.node(on);
      PowerLoss.crash(cluster, node);
      return () -> PowerLoss.boot(cluster, List.of(node));
    }
  },
  API_DOWN("api-down", "NODE", "other nodes can't reach the node's API: 595") {
    @Override
    Runnable begin(Cluster cluster, String on) {
      var node = cluster.node(on);
      node.unreachable("Connection refused");
      return () -> node.unreachable(null);
    }
  },
  NO_QUORUM("no-quorum", "", "the cluster has no quorum: reads work, writes are refused") {
    @Override
    Runnable begin(Cluster cluster, String on) {
      cluster.loseQuorum(true);
      return () -> cluster.loseQuorum(false);
    }
  },
  LOCK("lock", "VMID", "the guest is locked, as by a backup that hangs") {
    @Override
    Runnable begin(Cluster cluster, String on) {
      var guest = guest(cluster, on);
      guest.checkLock();
      guest.config().put("lock", "backup");
      return () -> guest.config().remove("lock");
    }
  },
  NO_START("no-start", "VMID", "each start of the guest fails, and its log names no cause") {
    @Override
    Runnable begin(Cluster cluster, String on) {
      var guest = guest(cluster, on);
      guest.failsToStart(true);
      return () -> guest.failsToStart(false);
    }
  },
  MISSING_PATH("missing-path", "NODE:PATH", "a folder or device of the node is gone") {
    @Override
    Runnable begin(Cluster cluster, String on) {
      return path(cluster, on, false);
    }
  },
  NEW_PATH("new-path", "NODE:PATH", "the node has a new folder, or a new device in /dev") {
    @Override
    Runnable begin(Cluster cluster, String on) {
      return path(cluster, on, true);
    }
  },
  FULL("full", "STORAGE", "the storage is full on every node") {
    @Override
    Runnable begin(Cluster cluster, String on) {
      var storage = cluster.storages().get(on);
      cluster.nodes().forEach(node -> storage.space(node.name()).full(true));
      return () -> cluster.nodes().forEach(node -> storage.space(node.name()).full(false));
    }
  },
  BUSY_DISK("busy-disk", "VMID", "the guest waits for its disk, for 40 minutes already") {
    @Override
    Runnable begin(Cluster cluster, String on) {
      return addLoad(cluster, on, ExtraLoad.Resource.DISK);
    }
  },
  BUSY_CPU("busy-cpu", "VMID", "the guest uses all of its cores, for 40 minutes already") {
    @Override
    Runnable begin(Cluster cluster, String on) {
      return addLoad(cluster, on, ExtraLoad.Resource.CPU);
    }
  },
  BUSY_MEMORY("busy-memory", "VMID", "the guest lacks memory, for 40 minutes already") {
    @Override
    Runnable begin(Cluster cluster, String on) {
      return addLoad(cluster, on, ExtraLoad.Resource.MEMORY);
    }
  },
  FULL_DISK("full-disk", "VMID", "the guest's root file system is full") {
    @Override
    Runnable begin(Cluster cluster, String on) {
      var guest = guest(cluster, on);
      guest.full(true);
      return () -> guest.full(false);
    }
  },
  BAD_BLOCK(
      "bad-block",
      "VMID",
      "the guest's present disks have a block that can't be read, so backups fail") {
    @Override
    Runnable begin(Cluster cluster, String on) {
      var disks = Backups.disks(cluster, guest(cluster, on));
      disks.forEach(disk -> disk.damaged(true));
      return () -> disks.forEach(disk -> disk.damaged(false));
    }
  },
  FAILING_DISK(
      "failing-disk", "NODE", "the node's second disk fails in SMART, and in its ZFS pool") {
    @Override
    Runnable begin(Cluster cluster, String on) {
      var disk =
          cluster.node(on).disks().all().stream()
              .skip(1)
              .findFirst()
              .orElseThrow(() -> ApiError.parameter("on", on + " has no second disk"));
      disk.health = "FAILED!";
      disk.state = "FAULTED";
      return () -> {
        disk.health = "PASSED";
        disk.state = "ONLINE";
      };
    }
  },
  FAILED_SERVICE(
      "failed-service",
      "NODE",
      "the node's scheduler for backups and replication is reported as failed") {
    @Override
    Runnable begin(Cluster cluster, String on) {
      var failed = cluster.node(on).failedServices();
      failed.add("pvescheduler");
      cluster
          .node(on)
          .log(
              cluster.time().seconds(),
              "pvescheduler",
              "systemd[1]: pvescheduler.service: Failed with result 'exit-code'.");
      return () -> failed.remove("pvescheduler");
    }
  },
  SLOW("slow", "MILLISECONDS", "every answer is delayed by this time") {
    @Override
    Runnable begin(Cluster cluster, String on) {
      number(on, 600_000);
      return () -> {};
    }
  },
  CUT("cut", "PERCENT", "this share of requests ends without an answer") {
    @Override
    Runnable begin(Cluster cluster, String on) {
      number(on, 100);
      return () -> {};
    }
  };

  /** An injected overload is backdated by this much in the guest's statistics. */
  private static final Duration STRAINED = Duration.ofMinutes(40);

  private final String word;
  private final String on;
  private final String meaning;

  FaultKind(String word, String on, String meaning) {
    this.word = word;
    this.on = on;
    this.meaning = meaning;
  }

  /** The name on the command line. */
  public String word() {
    return word;
  }

  /** The required argument, such as {@code NODE}; empty if there is none. */
  public String on() {
    return on;
  }

  public String meaning() {
    return meaning;
  }

  /**
   * Starts the fault.
   *
   * @return an action that ends it
   */
  abstract Runnable begin(Cluster cluster, String on);

  static FaultKind of(String word) {
    for (var kind : values()) {
      if (kind.word.equals(word)) {
        return kind;
      }
    }
    String known = Arrays.stream(values()).map(FaultKind::word).collect(Collectors.joining(", "));
    throw ApiError.parameter("fault", "'" + word + "' is none of: " + known);
  }

  private static Guest guest(Cluster cluster, String on) {
    var guest = cluster.findGuest((int) number(on, 999_999_999));
    if (guest == null) {
      throw ApiError.parameter("on", "there is no guest " + on);
    }
    return guest;
  }

  private static Runnable path(Cluster cluster, String on, boolean appears) {
    if (!on.matches("[^:]+:/.+")) {
      throw ApiError.parameter("on", "must be like pve-1:/srv/media, not '" + on + "'");
    }
    String node = on.substring(0, on.indexOf(':'));
    String path = on.substring(node.length() + 1);
    var files = new NodeFiles(cluster, node);
    if (files.has(path) == appears) {
      throw ApiError.parameter("on", node + (appears ? " already has " : " has no ") + path);
    }
    if (appears) {
      files.make(path);
      return () -> files.remove(path);
    }
    files.remove(path);
    return () -> files.make(path);
  }

  private static Runnable addLoad(Cluster cluster, String on, ExtraLoad.Resource resource) {
    var guest = guest(cluster, on);
    guest.extraLoad(new ExtraLoad(resource, cluster.time().millis() - STRAINED.toMillis()));
    return () -> guest.extraLoad(null);
  }

  private static long number(String text, long most) {
    if (text.matches("\\d{1,9}") && Long.parseLong(text) <= most) {
      return Long.parseLong(text);
    }
    throw ApiError.parameter("on", "must be a whole number up to " + most + ", not '" + text + "'");
  }
}
