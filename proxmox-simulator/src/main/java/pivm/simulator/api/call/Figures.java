package pivm.simulator.api.call;

import java.util.Locale;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import pivm.simulator.config.Drive;
import pivm.simulator.config.Kind;
import pivm.simulator.json.Doc;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.ExtraLoad;
import pivm.simulator.state.FileSystem;
import pivm.simulator.state.Guest;
import pivm.simulator.state.Node;
import pivm.simulator.state.Statistics;

/** Usage statistics of guests and nodes, computed from each one's identity, workload and uptime. */
public final class Figures {
  private static final long NODE_DISK = 270_553_174_016L;
  private static final long NODE_DISK_USED = 28_170_293_248L;

  private Figures() {}

  /** Memory used by a running guest, in bytes. */
  static long memory(Guest guest) {
    return guest.isRunning() ? memoryUnder(guest, guest.memory()) : 0;
  }

  private static long memory(Guest guest, Statistics.Report report) {
    return report.isRunning() ? memoryUnder(guest, report.maxMemory()) : 0;
  }

  private static long memoryUnder(Guest guest, long limit) {
    var workload = guest.workload();
    return workload == null ? guest.memoryUnder(limit) : workload.memory(limit);
  }

  static double cpu(Guest guest) {
    return guest.isRunning() ? usualCpu(guest) : 0;
  }

  private static double usualCpu(Guest guest) {
    var workload = guest.workload();
    return workload == null ? (1 + guest.vmid() % 17) / 200.0 : workload.cpu();
  }

  private static double current(Guest guest) {
    var extraLoad = guest.extraLoad();
    return extraLoad != null && extraLoad.resource() == ExtraLoad.Resource.CPU
        ? 0.98
        : usualCpu(guest);
  }

  /** Network traffic of a guest since its start, in bytes. */
  public static long traffic(Guest guest, Cluster cluster) {
    return guest.uptime(cluster.time().millis()) * (100 + guest.vmid() % 50);
  }

  private static long disk(Guest guest) {
    boolean known = guest.kind() == Kind.LXC && guest.isRunning();
    return known ? FileSystem.root(guest).used() : 0;
  }

  /** Current memory usage of a node, in bytes. */
  static long memory(Cluster cluster, Node node) {
    return memory(cluster, node, Figures::memory);
  }

  /** Memory usage of a node according to the latest statistics, which may be out of date. */
  private static long reportedMemory(Cluster cluster, Node node) {
    return memory(
        cluster,
        node,
        guest -> {
          var report = cluster.statistics().of(guest.vmid());
          return report == null ? 0 : memory(guest, report);
        });
  }

  private static long memory(Cluster cluster, Node node, ToLongFunction<Guest> each) {
    long used = node.memory() / 20;
    for (var guest : cluster.guests()) {
      if (guest.node().equals(node.name())) {
        used += each.applyAsLong(guest);
      }
    }
    return Math.min(used, node.memory());
  }

  static double cpu(Cluster cluster, Node node) {
    double used = 0.01;
    for (var guest : cluster.guests()) {
      if (guest.node().equals(node.name())) {
        used += cpu(guest) * guest.cpus(node.cpus()) / node.cpus();
      }
    }
    return Math.min(used, 1);
  }

  /** Returns a guest in the format used by the node's guest list and by the guest's status call. */
  public static Doc status(Cluster cluster, Guest guest) {
    var config = guest.config();
    long now = cluster.time().millis();
    var node = cluster.node(guest.node());
    var doc = new Doc().put("vmid", guest.vmid()).put("name", guest.name());
    doc.put("status", guest.isRunning() ? "running" : "stopped");
    doc.put("cpus", guest.cpus(node.cpus())).put("maxmem", guest.memory());
    doc.put("maxdisk", guest.bootDiskSize()).put("disk", disk(guest));
    doc.put("mem", memory(guest)).put("cpu", cpu(guest)).put("uptime", guest.uptime(now));
    doc.put("netin", traffic(guest, cluster)).put("netout", traffic(guest, cluster) / 2);
    if (guest.kind() == Kind.QEMU) {
      doc.put("memhost", memory(guest));
      balloon(doc, guest);
      if (config.values().keySet().stream().anyMatch(k -> k.matches("serial\\d+"))) {
        doc.put("serial", 1);
      }
    } else {
      doc.put("type", "lxc").put("swap", 0).put("maxswap", config.number("swap", 0) << 20);
      doc.put("diskread", 0).put("diskwrite", 0);
    }
    if (guest.isTemplate()) {
      doc.put("template", 1);
    }
    doc.putIfPresent("lock", guest.lock()).putIfPresent("tags", config.get("tags"));
    if (guest.isRunning()) {
      doc.put("pid", guest.pid());
      pressure(doc, guest, now / 1000);
    }
    return doc;
  }

  /** Describes a guest using the latest statistics that its node reported. */
  public static Doc reportedStatus(Cluster cluster, Guest guest, Statistics.Report report) {
    var doc = status(cluster, guest).put("name", report.name()).put("status", report.status());
    doc.put("template", report.template() ? 1 : 0).put("uptime", report.uptime());
    doc.put("maxmem", report.maxMemory()).put("cpus", report.cpus());
    return doc.put("mem", memory(guest, report));
  }

  private static void balloon(Doc doc, Guest guest) {
    long balloon = guest.config().number("balloon", 0);
    if (balloon > 0) {
      doc.put("balloon_min", balloon << 20).put("shares", guest.config().number("shares", 1000));
    }
  }

  /** For a container, the values are strings (pve-container, src/PVE/LXC.pm {@code vmstatus}). */
  private static void pressure(Doc doc, Guest guest, long seconds) {
    Pressure.of(guest, seconds)
        .forEach((name, value) ->
            doc.put(
                name,
                guest.kind() == Kind.LXC
                    ? String.format(Locale.ROOT, "%.2f", value.doubleValue())
                    : value));
  }

  /** Returns a guest in the format of the cluster's resource list. */
  public static Doc resource(Cluster cluster, Guest guest, @Nullable String pool) {
    var doc = new Doc().put("id", guest.kind().word() + "/" + guest.vmid());
    doc.put("type", guest.kind().word()).put("vmid", guest.vmid()).put("node", guest.node());
    doc.putIfPresent("pool", pool);
    var ha = cluster.haOf(guest);
    if (ha != null) {
      doc.put("hastate", ha.requestedState().equals("ignored") ? "ignored" : ha.crmState());
    }
    doc.putIfPresent("lock", guest.lock()).putIfPresent("tags", guest.config().get("tags"));
    var report = cluster.statistics().of(guest.vmid());
    return report == null
        ? doc.put("status", "unknown")
        : reportedStatus(doc, report, guest, cluster);
  }

  /**
   * Adds the values that come from the latest statistics. All other values reflect the current
   * state.
   */
  private static Doc reportedStatus(
      Doc doc, Statistics.Report report, Guest guest, Cluster cluster) {
    long memory = memory(guest, report);
    doc.put("name", report.name()).put("status", report.status());
    doc.put("template", report.template() ? 1 : 0);
    doc.put("maxcpu", report.cpus()).put("cpu", report.isRunning() ? current(guest) : 0);
    doc.put("maxmem", report.maxMemory()).put("mem", memory);
    doc.put("memhost", guest.kind() == Kind.QEMU ? memory : 0);
    doc.put("maxdisk", guest.bootDiskSize()).put("disk", disk(guest));
    doc.put("netin", traffic(guest, cluster)).put("netout", traffic(guest, cluster) / 2);
    doc.put("diskread", 0).put("diskwrite", 0);
    return doc.put("uptime", report.uptime());
  }

  /** Returns a node in the format of the node list. */
  public static Doc node(Cluster cluster, Node node, boolean withFigures) {
    var doc = new Doc().put("id", "node/" + node.name()).put("type", "node");
    doc.put("node", node.name()).put("status", node.isOnline() ? "online" : "offline");
    doc.put("level", "");
    if (withFigures) {
      doc.put("maxcpu", node.cpus()).put("maxmem", node.memory()).put("maxdisk", NODE_DISK);
      if (node.isOnline()) {
        doc.put("cpu", cpu(cluster, node)).put("mem", reportedMemory(cluster, node));
        doc.put("disk", NODE_DISK_USED).put("uptime", node.uptime(cluster.time().millis()));
      }
    }
    return doc;
  }

  /** Returns the detailed status of a node. */
  public static Doc nodeStatus(Cluster cluster, Node node) {
    long used = memory(cluster, node);
    var memory = new Doc().put("total", node.memory()).put("used", used);
    memory.put("free", node.memory() - used).put("available", node.memory() - used);
    var root = new Doc().put("total", NODE_DISK).put("used", NODE_DISK_USED);
    root.put("avail", NODE_DISK - NODE_DISK_USED).put("free", NODE_DISK - NODE_DISK_USED);
    var cpu = new Doc().put("cpus", node.cpus()).put("cores", node.cpus()).put("sockets", 1);
    var model = node.hardware().cpu();
    cpu.put("model", model.model()).put("mhz", "2600.000").put("hvm", node.hasKvm() ? "1" : "");
    cpu.put("flags", model.flags()).put("user_hz", 100).put("family", model.family());
    cpu.put("vendor", model.vendor());
    var kernel = new Doc().put("sysname", "Linux").put("release", Node.RUNNING_KERNEL);
    kernel.put("version", "#1 SMP PREEMPT_DYNAMIC PMX 6.17.2-1").put("machine", "x86_64");
    String load = String.format(Locale.ROOT, "%.2f", cpu(cluster, node) * node.cpus());
    return new Doc()
        .put("pveversion", "pve-manager/" + node.version() + "/14a22df35955d97d")
        .put("kversion", "Linux 6.17.2-1-pve #1 SMP PREEMPT_DYNAMIC PMX 6.17.2-1")
        .put("current-kernel", kernel)
        .put("boot-info", Doc.of("mode", "legacy-bios"))
        .put("uptime", node.uptime(cluster.time().millis()))
        .put("cpu", cpu(cluster, node))
        .put("cpuinfo", cpu)
        .put("memory", memory)
        .put("swap", new Doc().put("total", 0).put("used", 0).put("free", 0))
        .put("rootfs", root)
        .put("ksm", Doc.of("shared", 0))
        .put("idle", 0)
        .put("wait", 0)
        .put("loadavg", java.util.List.of(load, load, load));
  }

  /** Returns the network cards of a running VM. */
  public static Doc cards(Cluster cluster, Guest guest) {
    var cards = new Doc();
    for (String key : guest.config().values().keySet()) {
      if (key.startsWith("net")) {
        long bytes = traffic(guest, cluster);
        cards.put(
            "tap" + guest.vmid() + "i" + key.substring(3),
            new Doc().put("netin", bytes).put("netout", bytes / 2));
      }
    }
    return cards;
  }

  /** Returns the size given in a drive's config value, in bytes. */
  public static long size(String drive) {
    return Drive.parse(drive).size();
  }
}
