package pivm.simulator.api.cluster;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Figures;
import pivm.simulator.api.call.Router;
import pivm.simulator.json.Doc;

/** {@code /cluster/metrics/export}: the current metrics, with one entry per metric. */
public final class MetricsApi {
  private final long now;
  private final List<Doc> entries = new ArrayList<>();

  private MetricsApi(long now) {
    this.now = now;
  }

  public static void register(Router router) {
    router.get("/cluster/metrics/export", MetricsApi::export);
  }

  private static Doc export(Call call) {
    var cluster = call.cluster();
    var metrics = new MetricsApi(cluster.time().seconds());
    for (var node : cluster.nodes()) {
      if (node.isOnline()) {
        var figures = Figures.node(cluster, node, true);
        metrics.common("node/" + node.name(), figures, "maxcpu");
        metrics.add("node/" + node.name(), "cpu_current", figures.get("cpu"));
      }
    }
    for (var guest : cluster.guests()) {
      String id = guest.kind().word() + "/" + guest.vmid();
      var figures = Figures.status(cluster, guest);
      metrics.common(id, figures, "cpus");
      if (guest.isRunning()) {
        metrics.add(id, "cpu_current", figures.get("cpu"));
        metrics.add(id, "net_in", figures.get("netin"));
        metrics.add(id, "net_out", figures.get("netout"));
      }
    }
    for (var node : cluster.nodes()) {
      for (var storage : cluster.storages().all()) {
        if (node.isOnline() && storage.isOn(node.name()) && !storage.isDisabled()) {
          var space = storage.space(node.name());
          String id = "storage/" + node.name() + "/" + storage.id();
          metrics.add(id, "disk_total", space.total());
          metrics.add(id, "disk_used", space.used());
        }
      }
    }
    return Doc.of("data", metrics.entries);
  }

  private void common(String id, Doc figures, String cpus) {
    add(id, "uptime", figures.get("uptime"));
    add(id, "cpu_max", figures.get(cpus));
    add(id, "mem_total", figures.get("maxmem"));
    add(id, "mem_used", figures.get("mem"));
    add(id, "disk_total", figures.get("maxdisk"));
  }

  private void add(String id, String metric, @Nullable Object value) {
    entries.add(
        new Doc()
            .put("id", id)
            .put("metric", metric)
            .put("timestamp", now)
            .put("type", metric.startsWith("net_") ? "derive" : "gauge")
            .put("value", value));
  }
}
