package pivm.simulator.records;

import java.time.Duration;
import java.util.Map;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.json.Doc;

/**
 * What is known about the recorded installation: its artefacts, and what happened beside the calls.
 */
final class Expectations {
  private Expectations() {}

  /**
   * The recorded requests that are answered otherwise, each with the reason. Whoever adds one says
   * why it can't be alike.
   */
  static final Map<String, String> NAMED =
      Map.ofEntries(
          Map.entry(
              "before any storage.cfg exists (implicit local)",
              "a simulated cluster has a storage.cfg"),
          Map.entry("GET /cluster/resources", "the guest was told of before its clone had a name"),
          Map.entry(
              "log of a running task (no TASK OK line yet)",
              "the disk was resized on the simulated node and not on the recorded one"),
          Map.entry("GET /nodes/pve-01/certificates/info", "a simulated node has no certificates"),
          Map.entry("GET /nodes/pve-01/journal", "the recorded body is packed"),
          Map.entry("GET /cluster/jobs/schedule-analyze", "calendar events are not worked out"),
          Map.entry("GET /cluster/acme/plugins", "the recorded list lacks the one there always is"),
          Map.entry(
              "GET /cluster/metrics/export", "the recorded node had not gathered any figures yet"),
          Map.entry("GET /nodes/pve-01/rrddata", "the same"),
          Map.entry("GET /nodes/pve-01/storage/local/rrddata", "the same"),
          Map.entry("GET /nodes/pve-01/qemu/110/rrddata", "the same"),
          Map.entry("GET /nodes/pve-01/lxc/202/rrddata", "the same"));

  /** Whether the answer says more about the recorded installation than about Proxmox. */
  static boolean isArtefact(String label, Doc request, Doc response) {
    String path = String.valueOf(request.get("path"));
    String text = response.toString() + request;
    return NAMED.containsKey(label)
        || text.contains("apparmor")
        || text.contains("genisoimage")
        || text.contains("sendmail")
        || text.contains("ifreload")
        || text.contains("OVMF_CODE")
        || text.contains("throttle node")
        || text.contains("lxc-checkpoint")
        || text.contains("no such logical volume")
        || text.contains("index.html.tpl")
        || path.contains("/api2/xml")
        || path.contains("/api2/extjs")
        || label.contains("text/plain")
        || label.contains("broken JSON")
        || label.equals("unknown file")
        || label.contains("log download")
        || label.contains("(appears")
        || label.startsWith("backup of a missing");
  }

  /** Whether the call failed on the recorded node alone: what it would have done did not happen. */
  static boolean isSkipped(Doc request, Doc response) {
    String text = response.toString();
    String parameters = String.valueOf(request.get("params"));
    boolean running =
        parameters.contains("\"newid\":111")
            || parameters.contains("\"disk\":\"scsi0\",\"storage\":\"dir2\"}");
    return text.contains("apparmor")
        || text.contains("OVMF_CODE")
        || text.contains("no such logical volume")
        || (String.valueOf(request.get("path")).contains("vzdump") && parameters.contains("110"))
        || (running && String.valueOf(request.get("path")).contains("/110/"));
  }

  /** A message without what depends on the place. */
  static String plain(String text) {
    return text.replaceAll("\\.tmp\\.\\d+", ".tmp.N")
        .replaceAll("vzdump-lxc-(\\d+)-[\\d_-]+", "vzdump-lxc-$1-TIME")
        .strip();
  }

  /** Does what happened on the recorded node beside the calls. */
  static void prepare(SimulatedCluster cluster, String label) {
    switch (label) {
      case "locked VM config" -> lock(cluster, 110);
      case "start after pending changes" -> unlock(cluster, 110);
      case "GET /nodes/pve-01/hosts" -> leaveTraces(cluster);
      // The recorded node had no waiting updates.
      case "GET /nodes/pve-01/apt/update" ->
          cluster.change(c -> {
            var system = c.node("pve-01").system();
            system.packages().putAll(system.newer());
          });
      case "start locked CT" -> lock(cluster, 202);
      case "start a long task" -> awaitStatistics(cluster);
      case "backup CT" -> unlock(cluster, 202);
      case "other node: pveproxy stopped" ->
          cluster.change(c -> c.node("pve-b").unreachable("Connection refused"));
      case "nodes, pve-b left, no quorum" -> cluster.change(c -> c.node("pve-b").online(false));
      case "other node unreachable (link down)" ->
          cluster.change(c -> c.node("pve-b").unreachable("No route to host"));
      case "after pve-b is back" ->
          cluster.change(c -> {
            c.node("pve-b").unreachable(null);
            c.node("pve-b").online(true);
          });
      default -> {}
    }
  }

  /** The recorded node had been asked the same before, and kept some of it. */
  private static void leaveTraces(SimulatedCluster cluster) {
    cluster.change(c -> {
      var settings = c.settings();
      settings.table("/nodes/pve-01/config").put("", Doc.of("description", "node note\n"));
      c.firewall()
          .write(
              "firewall/101.fw",
              "[OPTIONS]\nenable: 1\npolicy_in: DROP\n[RULES]\nIN SSH(ACCEPT)\n");
    });
  }

  private static void lock(SimulatedCluster cluster, int vmid) {
    cluster.change(c -> {
      var guest = c.findGuest(vmid);
      if (guest != null) {
        guest.config().put("lock", "backup");
      }
    });
  }

  private static void unlock(SimulatedCluster cluster, int vmid) {
    cluster.change(c -> {
      var guest = c.findGuest(vmid);
      if (guest != null) {
        guest.config().remove("lock");
      }
    });
  }

  /** Waits for an update of the statistics. On the recorded node, none fell into the next calls. */
  private static void awaitStatistics(SimulatedCluster cluster) {
    long[] millis = {0};
    cluster.change(all -> millis[0] = all.time().millis());
    cluster.advance(Duration.ofMillis(10_000 - millis[0] % 10_000));
  }
}
