package pivm.simulator.api.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.config.Drive;
import pivm.simulator.config.Keys;
import pivm.simulator.json.Doc;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Guest;

/**
 * Replication jobs. They only run on request; their schedules are ignored (pve-manager,
 * PVE/API2/ReplicationConfig.pm and Replication.pm).
 */
public final class ReplicationApi {
  private static final String JOBS = "/cluster/replication";

  private static final String STATES = "replication states";

  private ReplicationApi() {}

  public static void register(Router router) {
    router.post(JOBS, ReplicationApi::create);
    router.get("/nodes/{node}/replication", ReplicationApi::onNode);
    router.get("/nodes/{node}/replication/{id}/status", c -> status(c, c.need("id"), job(c)));
    router.get(
        "/nodes/{node}/replication/{id}/log",
        c -> {
          job(c);
          return List.of(new Doc().put("n", 1).put("t", "no content"));
        });
    router.post(
        "/nodes/{node}/replication/{id}/schedule_now",
        c -> {
          replicate(c.cluster(), c.need("id"), job(c));
          return null;
        });
  }

  private static void replicate(Cluster cluster, String id, Doc job) {
    var guest = cluster.findGuest(Integer.parseInt(id.substring(0, id.indexOf('-'))));
    if (guest == null) {
      return;
    }
    for (String value : guest.config().values().values()) {
      var volume = cluster.storages().find(guest.node(), Drive.parse(value).volume());
      var storage = volume == null ? null : cluster.storages().find(volume.id().split(":", 2)[0]);
      if (volume != null
          && storage != null
          && storage.type().equals("zfspool")
          && !value.contains("replicate=0")) {
        cluster.storages().replicate(storage, volume, String.valueOf(job.text("target")));
      }
    }
    cluster.settings().table(STATES).put(id, new Doc().put("last_sync", cluster.time().seconds()));
  }

  private static Map<String, Doc> jobs(Call call) {
    return call.cluster().settings().table(JOBS);
  }

  private static Doc job(Call call) {
    var job = jobs(call).get(call.need("id"));
    if (job == null) {
      throw ApiError.die("no such replication job '" + call.need("id") + "'");
    }
    return job;
  }

  private static @Nullable Void create(Call call) {
    String id = call.need("id");
    int dash = id.indexOf('-');
    int vmid = Integer.parseInt(id.substring(0, dash));
    var guest = call.cluster().findGuest(vmid);
    String target = call.need("target");
    if (guest == null) {
      throw ApiError.die("Guest '" + vmid + "' does not exist.");
    }
    if (call.cluster().findNode(target) == null) {
      throw ApiError.die("Target '" + target + "' does not exist.");
    }
    if (guest.node().equals(target)) {
      throw ApiError.die("Source and target must not be identical");
    }
    checkVolumes(call.cluster(), guest);
    if (jobs(call).containsKey(id)) {
      throw ApiError.die("replication job '" + id + "' already exists");
    }
    call.cluster().checkWritable("", "replication_cfg");
    var job = new Doc().put("type", call.need("type")).put("guest", vmid).put("target", target);
    job.put("jobnum", Integer.parseInt(id.substring(dash + 1))).put("source", guest.node());
    for (String name : List.of("schedule", "comment")) {
      job.putIfPresent(name, call.get(name));
    }
    if (call.has("rate")) {
      job.put("rate", Double.valueOf(call.need("rate")));
    }
    if (call.flag("disable")) {
      job.put("disable", 1);
    }
    jobs(call).put(id, job);
    return null;
  }

  /** Only ZFS supports incremental replication (pve-storage, volume_has_feature). */
  private static void checkVolumes(Cluster cluster, Guest guest) {
    guest
        .config()
        .values()
        .forEach((key, value) -> {
          var drive = Drive.parse(value);
          var id = drive.storage();
          if (id != null
              && Keys.holdsVolume(guest.kind(), key)
              && !drive.isCdrom()
              && !value.contains("replicate=0")
              && !cluster.storages().get(id).type().equals("zfspool")) {
            throw ApiError.die("missing replicate feature on volume '" + drive.volume() + "'");
          }
        });
  }

  private static List<Doc> onNode(Call call) {
    List<Doc> found = new ArrayList<>();
    call.cluster()
        .settings()
        .rows(JOBS)
        .forEach((id, job) -> {
          if (call.node().equals(job.text("source"))
              && call.get("guest", String.valueOf(job.text("guest"))).equals(job.text("guest"))) {
            found.add(status(call, id, job));
          }
        });
    return found;
  }

  private static Doc status(Call call, String id, Doc job) {
    return new Doc()
        .putAll(job)
        .put("id", id)
        .put("vmtype", "qemu")
        .put("last_sync", 0)
        .put("last_try", 0)
        .put("fail_count", 0)
        .put("next_sync", 0)
        .put("duration", 0)
        .putAll(call.cluster().settings().rows(STATES).getOrDefault(id, new Doc()));
  }
}
