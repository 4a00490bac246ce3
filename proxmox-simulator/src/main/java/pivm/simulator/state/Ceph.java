package pivm.simulator.state;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import pivm.simulator.json.Doc;

/**
 * A simulated Ceph installation in which every node has a monitor, an OSD and a full copy of the
 * data. Copies are degraded while a node is offline, and recover steadily afterwards. The answers
 * contain the same fields and messages as those of a real Ceph cluster.
 */
public final class Ceph {

  private String bucketSuffix = "";
  private static final int GROUPS = 129;
  private static final int OBJECTS_IN_GROUP = 100;

  private final SortedSet<String> flags = new TreeSet<>();
  private @Nullable Duration recovery;
  private int minSize = 2;
  private static final long OSD_BYTES = 1L << 40;
  private int otherHosts;
  private final Map<String, CephPool> pools = new LinkedHashMap<>();
  private final Set<String> absentFrom = new TreeSet<>();

  /**
   * Installs Ceph.
   *
   * @param toRecover recovery time after the start of a node
   */
  public void install(Duration toRecover) {
    recovery = toRecover;
    addPool(".mgr").options().putAll(Map.of("application", "mgr", "pg_num", "1"));
  }

  public Map<String, CephPool> pools() {
    return pools;
  }

  /** Returns a pool, and creates it with Ceph's defaults if it is missing. */
  public CephPool addPool(String name) {
    return pools.computeIfAbsent(name, _ -> new CephPool());
  }

  /** Leaves a node without Ceph's packages, and so without a monitor. */
  public void leaveOut(String node) {
    absentFrom.add(node);
  }

  /** Sets the minimum number of copies that must be online for data to be available. */
  public void minSize(int copies) {
    minSize = copies;
  }

  /** Sets or unsets a cluster flag such as {@code noout}. */
  public void flag(String word, boolean set) {
    if (set) {
      flags.add(word);
    } else {
      flags.remove(word);
    }
  }

  public boolean has(String flag) {
    return flags.contains(flag);
  }

  /**
   * Returns the Ceph installation on which an API call operates.
   *
   * @throws ApiError if Ceph is not installed
   */
  public Ceph installed(String node) {
    if (recovery == null || absentFrom.contains(node)) {
      throw ApiError.die("binary not installed: /usr/bin/ceph-mon");
    }
    return this;
  }

  /** Returns ceph.conf. */
  public String configuration(Cluster cluster) {
    List<String> monitors =
        cluster.nodes().stream()
            .filter(node -> !absentFrom.contains(node.name()))
            .map(Node::address)
            .toList();
    return "[global]\n\tcluster_network = %1$s/24\n\tmon_host = %2$s\n\tpublic_network = %1$s/24\n"
        .formatted(monitors.getFirst(), String.join(" ", monitors));
  }

  /** Returns the status in Proxmox's format. */
  public Doc status(Cluster cluster) {
    List<String> up = up(cluster);
    int down = cluster.nodes().size() - up.size();
    int degraded = down > 0 ? GROUPS : recovering(cluster);
    List<Doc> states = new ArrayList<>();
    var checks = new Doc();
    var groups = Doc.of("num_pgs", GROUPS);
    if (degraded > 0) {
      states.add(
          state(down > 0 ? "active+undersized+degraded" : "active+recovering+degraded", degraded));
      checks.put("PG_DEGRADED", warning("Degraded data redundancy: " + degraded + " pgs degraded"));
      groups.put("degraded_objects", degraded * OBJECTS_IN_GROUP);
    }
    if (degraded == 0) {
      states.add(state("active+clean", GROUPS - 1));
      states.add(state("active+clean+scrubbing+deep", 1));
    } else if (degraded < GROUPS) {
      states.add(state("active+clean", GROUPS - degraded));
    }
    if (down > 0) {
      checks.put("OSD_DOWN", warning(down + " osds down"));
    }
    if (!flags.isEmpty()) {
      checks.put("OSDMAP_FLAGS", warning(String.join(",", flags) + " flag(s) set"));
    }
    return Doc.of("pgmap", groups.put("pgs_by_state", states))
        .put(
            "fsid",
            UUID.nameUUIDFromBytes(cluster.name().getBytes(StandardCharsets.UTF_8)).toString())
        .put("quorum_names", up.stream().filter(node -> !absentFrom.contains(node)).toList())
        .put(
            "health",
            Doc.of("status", checks.names().isEmpty() ? "HEALTH_OK" : "HEALTH_WARN")
                .put("checks", checks));
  }

  private static List<String> up(Cluster cluster) {
    return cluster.nodes().stream().filter(Node::isOnline).map(Node::name).toList();
  }

  /** The number of placement groups that are still catching up on writes after a node's restart. */
  private int recovering(Cluster cluster) {
    long totalSeconds = recovery == null ? 0 : recovery.toSeconds();
    long now = cluster.time().millis();
    long left =
        cluster.nodes().stream()
            .filter(node -> node.boots() > 1)
            .mapToLong(node -> totalSeconds - node.uptime(now))
            .max()
            .orElse(0);
    return left <= 0 ? 0 : (int) Math.ceilDiv(GROUPS * left, totalSeconds);
  }

  /** Returns the CRUSH tree (pve-manager, PVE/API2/Ceph/OSD.pm). */
  public Doc osds(Cluster cluster) {
    var online = new LinkedHashMap<String, Boolean>();
    cluster.nodes().forEach(node -> online.put(node.name() + bucketSuffix, node.isOnline()));
    IntStream.rangeClosed(1, otherHosts).forEach(host -> online.put("store-" + host, true));
    long used =
        pools.values().stream()
            .mapToLong(
                pool -> pool.number("stored") * pool.number("size") / Math.max(1, pool.number("k")))
            .sum();
    List<Doc> hosts = new ArrayList<>();
    online.forEach((host, up) -> {
      int id = hosts.size();
      Doc osd =
          Doc.of("id", id)
              .put("name", "osd." + id)
              .put("type", "osd")
              .put("host", host)
              .put("status", up ? "up" : "down")
              .put("device_class", "hdd")
              .put("total_space", OSD_BYTES)
              .put("bytes_used", used / online.size())
              .put("in", 1)
              .put("leaf", 1);
      hosts.add(bucket(-3 - 2 * id, host, "host", List.of(osd)));
    });
    return Doc.of(
        "root", Doc.of("leaf", 0).put("children", List.of(bucket(-1, "default", "root", hosts))));
  }

  /** Adds hosts that aren't nodes to the CRUSH tree, each with one OSD. */
  public void otherHosts(int count) {
    otherHosts = count;
  }

  /** Gives each node's bucket in the CRUSH map a name other than the node's: {@code pve-1-ssd}. */
  public void bucketSuffix(String suffix) {
    bucketSuffix = suffix;
  }

  /** The metadata of the daemons; only that of the OSDs is simulated. */
  public Doc metadata(Cluster cluster) {
    List<Doc> osds = new ArrayList<>();
    cluster
        .nodes()
        .forEach(node -> osds.add(Doc.of("id", osds.size()).put("hostname", node.name())));
    return Doc.of("osd", osds);
  }

  private static Doc bucket(int id, String name, String type, List<Doc> children) {
    return Doc.of("id", id)
        .put("name", name)
        .put("type", type)
        .put("leaf", 0)
        .put("children", children);
  }

  /** Answers {@code ok-to-stop} for a daemon that is up. */
  public Doc mayStop(Cluster cluster, String service) {
    int left = up(cluster).size() - 1;
    if (service.equals("mon")) {
      return left * 2 > cluster.nodes().size()
          ? Doc.of("safe", true)
          : refusal("not enough monitors would be available after stopping mons");
    }
    return left >= minSize
        ? Doc.of("safe", true)
        : refusal(
            "unsafe to stop osd(s) at this time (" + GROUPS + " PGs are or would become offline)");
  }

  private static Doc refusal(String message) {
    return Doc.of("safe", false).put("status", message);
  }

  private static Doc state(String name, int count) {
    return Doc.of("state_name", name).put("count", count);
  }

  private static Doc warning(String message) {
    return Doc.of("severity", "HEALTH_WARN")
        .put("summary", Doc.of("message", message).put("count", 1))
        .put("muted", false);
  }
}
