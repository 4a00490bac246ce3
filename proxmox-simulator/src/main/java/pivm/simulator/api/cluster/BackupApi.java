package pivm.simulator.api.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.config.Drive;
import pivm.simulator.config.Keys;
import pivm.simulator.json.Doc;
import pivm.simulator.schema.ApiTable;
import pivm.simulator.schema.CalendarEvent;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Guest;

/** {@code /cluster/backup}: backup jobs. */
final class BackupApi {
  private BackupApi() {}

  static void register(Router router) {
    router.get("/cluster/backup-info/not-backed-up", BackupApi::notBackedUp);
    router.get("/cluster/backup", BackupApi::list);
    router.post("/cluster/backup", BackupJobs::create);
    router.get("/cluster/backup/{id}", c -> shown(c.need("id"), existing(c)));
    router.get("/cluster/backup/{id}/included_volumes", BackupApi::included);
    router.put("/cluster/backup/{id}", BackupJobs::update);
    router.delete("/cluster/backup/{id}", BackupJobs::delete);
  }

  /**
   * Returns a job as Proxmox parses it: property strings become objects, and numeric values become
   * JSON numbers.
   */
  private static Doc shown(String id, Map<String, String> job) {
    var doc =
        new Doc().put("id", id).putIfPresent("type", BackupJobs.isInCron(job) ? null : "vzdump");
    BackupJobs.scheduled(job).forEach((name, value) -> doc.put(name, shownValue(name, value)));
    return doc;
  }

  private static Object shownValue(String name, String value) {
    var table = ApiTable.get();
    return switch (name) {
      case "performance", "fleecing", "prune-backups" ->
          table.propertyStringOf("POST", "/cluster/backup", name).read(value);
      case "exclude-path" -> value.lines().toList();
      default -> {
        var method = table.method("POST", "/cluster/backup");
        yield method == null ? value : method.typed(name, value);
      }
    };
  }

  private static List<Doc> list(Call call) {
    List<Doc> found = new ArrayList<>();
    long now = call.cluster().time().seconds();
    call.cluster()
        .backupJobs()
        .forEach((id, job) -> {
          var doc = shown(id, job);
          var schedule = CalendarEvent.parse(job.getOrDefault("schedule", ""));
          long next =
              schedule == null
                  ? 0
                  : schedule.next(now, call.cluster().node(call.entryNode()).zone());
          if (next > 0) {
            doc.put("next-run", next);
          }
          found.add(doc);
        });
    return found;
  }

  private static Map<String, String> existing(Call call) {
    var job = call.cluster().backupJobs().get(call.need("id"));
    if (job == null) {
      throw ApiError.parameter("id", "No such job '" + call.need("id") + "'");
    }
    return job;
  }

  /**
   * Returns the guests that a job backs up, along with their volumes (pve-manager,
   * PVE/API2/Backup.pm).
   */
  private static Doc included(Call call) {
    var job = existing(call);
    List<Doc> guests = new ArrayList<>();
    for (var guest : call.cluster().guests()) {
      if (includes(call, job, guest)) {
        List<Doc> volumes = new ArrayList<>();
        guest
            .config()
            .values()
            .forEach((key, value) -> {
              if (Keys.isDrive(guest.kind(), key)) {
                boolean included =
                    key.startsWith("mp")
                        ? value.contains("backup=1") && Drive.parse(value).storage() != null
                        : !value.contains("backup=0");
                volumes.add(
                    new Doc()
                        .put("id", key)
                        .put("name", Drive.parse(value).volume())
                        .put("included", included ? 1 : 0)
                        .put("reason", included ? "enabled" : "backup=no"));
              }
            });
        guests.add(
            new Doc()
                .put("id", guest.vmid())
                .put("type", guest.kind().word())
                .put("name", guest.name())
                .put("children", volumes));
      }
    }
    return Doc.of("children", guests);
  }

  private static boolean includes(Call call, Map<String, String> job, Guest guest) {
    String id = Integer.toString(guest.vmid());
    String node = job.get("node");
    var pool = call.cluster().pools().get(job.getOrDefault("pool", ""));
    boolean chosen =
        "1".equals(job.get("all"))
            ? !Call.list(job.get("exclude")).contains(id)
            : pool != null
                ? pool.guests().contains(guest.vmid())
                : Call.list(job.get("vmid")).contains(id);
    return chosen && (node == null || node.equals(guest.node()));
  }

  /** Returns the guests that aren't included in any backup job. Disabled jobs count too. */
  private static List<Doc> notBackedUp(Call call) {
    List<Doc> found = new ArrayList<>();
    for (var guest : call.cluster().guests()) {
      if (call.cluster().backupJobs().values().stream()
          .noneMatch(job -> includes(call, job, guest))) {
        found.add(
            new Doc()
                .put("vmid", guest.vmid())
                .put("name", guest.name())
                .put("type", guest.kind().word()));
      }
    }
    return found;
  }
}
