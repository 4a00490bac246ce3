package pivm.simulator.api.cluster;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.api.call.SectionValues;
import pivm.simulator.config.Digests;
import pivm.simulator.json.Doc;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.ReplicationJob;

/** Replication jobs (pve-manager, PVE/API2/ReplicationConfig.pm and Replication.pm). */
public final class ReplicationApi {
  private static final String JOBS = "/cluster/replication";
  private static final String ON_NODE = "/nodes/{node}/replication";
  private static final List<String> OPTIONAL =
      List.of("schedule", "comment", "rate", "disable", "remove_job", "source");

  private ReplicationApi() {}

  public static void register(Router router) {
    router.get(JOBS, ReplicationApi::list);
    router.post(JOBS, ReplicationApi::create);
    router.get(JOBS + "/{id}", ReplicationApi::read);
    router.put(JOBS + "/{id}", ReplicationApi::update);
    router.delete(JOBS + "/{id}", ReplicationApi::delete);
    router.get(ON_NODE, ReplicationApi::onNode);
    router.get(ON_NODE + "/{id}/status", ReplicationApi::status);
    router.get(ON_NODE + "/{id}/log", ReplicationApi::log);
    router.post(ON_NODE + "/{id}/schedule_now", ReplicationApi::scheduleNow);
  }

  private static String guestPath(String id) {
    return "/vms/" + id.substring(0, id.indexOf('-'));
  }

  private static boolean isVisible(Call call, String id) {
    return call.permissions().may(guestPath(id), "VM.Audit");
  }

  private static void check(Call call, String privilege) {
    call.permissions().check(guestPath(call.need("id")), privilege);
  }

  private static ReplicationJob job(Call call, String noun) {
    var job = call.cluster().replication().find(call.need("id"));
    if (job == null) {
      throw ApiError.die("no such " + noun + " '" + call.need("id") + "'");
    }
    return job;
  }

  private static Doc shown(ReplicationJob job) {
    return new Doc().putAll(job.settings()).put("id", job.id());
  }

  private static String digest(Call call) {
    return Digests.sha1(call.cluster().replication().jobs().toString());
  }

  private static List<Doc> list(Call call) {
    return call.cluster().replication().jobs().stream()
        .filter(job -> isVisible(call, job.id()))
        .map(ReplicationApi::shown)
        .toList();
  }

  private static Doc read(Call call) {
    var job = job(call, "replication job");
    check(call, "VM.Audit");
    return shown(job).put("digest", digest(call));
  }

  private static @Nullable Void create(Call call) {
    check(call, "VM.Replicate");
    String id = call.need("id");
    var guest = call.cluster().findGuest(Integer.parseInt(id.substring(0, id.indexOf('-'))));
    if (guest != null && !call.get("source", guest.node()).equals(guest.node())) {
      throw ApiError.die(
          "Source '"
              + call.need("source")
              + "' does not match current node of guest '"
              + guest.vmid()
              + "' ("
              + guest.node()
              + ")");
    }
    var job = call.cluster().replication().add(id, call.need("target"));
    try {
      SectionValues.checkOneLine(call, "");
    } catch (ApiError refused) {
      call.cluster().replication().remove(id);
      throw refused;
    }
    set(call, job);
    return null;
  }

  private static void set(Call call, ReplicationJob job) {
    for (String name : OPTIONAL) {
      var value = call.get(name);
      if (value == null) {
        continue;
      }
      if (name.equals("disable")) {
        job.settings().remove(name).putIfPresent(name, call.flag(name) ? 1 : null);
      } else {
        job.settings().put(name, name.equals("rate") ? Double.valueOf(value) : value);
      }
    }
    call.cluster().changed();
  }

  private static @Nullable Void update(Call call) {
    check(call, "VM.Replicate");
    call.cluster().checkWritable("", "replication_cfg");
    if (!call.get("digest", digest(call)).equals(digest(call))) {
      throw ApiError.die(
          "detected modified configuration - file changed by other user? Try again.");
    }
    var job = job(call, "job");
    SectionValues.checkOneLine(call, "");
    var deleted = Call.list(call.get("delete"));
    for (String name : deleted) {
      if (!OPTIONAL.contains(name)) {
        throw ApiError.die(
            name.equals("target")
                ? "unable to delete required option 'target'"
                : "no such option '" + name + "'");
      }
    }
    set(call, job);
    deleted.forEach(job.settings()::remove);
    return null;
  }

  /** Unless it is forced, this only marks the job, which then cleans up and removes itself. */
  private static @Nullable Void delete(Call call) {
    check(call, "VM.Replicate");
    call.cluster().checkWritable("", "replication_cfg");
    if (!call.flag("force")) {
      job(call, "job").settings().put("remove_job", call.flag("keep") ? "local" : "full");
    } else if (call.flag("keep")) {
      throw ApiError.parameter("keep", "conflicts with parameter 'force'");
    } else {
      call.cluster().replication().remove(call.need("id"));
    }
    call.cluster().changed();
    return null;
  }

  private static List<Doc> onNode(Call call) {
    return call.cluster().replication().statusOn(call.node()).stream()
        .filter(job -> !call.has("guest") || call.need("guest").equals(job.text("guest")))
        .filter(job -> isVisible(call, String.valueOf(job.text("id"))))
        .toList();
  }

  private static Doc status(Call call) {
    for (var job : call.cluster().replication().statusOn(call.node())) {
      if (call.need("id").equals(job.text("id"))) {
        check(call, "VM.Audit");
        return job;
      }
    }
    throw ApiError.die("no such replication job '" + call.need("id") + "'");
  }

  private static List<Doc> log(Call call) {
    var job = job(call, "replication job");
    if (!isVisible(call, job.id())
        && !call.permissions().may("/nodes/" + call.node(), "Sys.Audit")) {
      throw ApiError.denied(null);
    }
    var lines = call.cluster().replication().log(call.node(), job.id());
    call.extraFields("total", Math.max(1, lines.size()));
    if (lines.isEmpty()) {
      return List.of(new Doc().put("n", 1).put("t", "no content"));
    }
    long limit = call.number("limit", 50);
    List<Doc> found = new ArrayList<>();
    for (long n = call.number("start", 0);
        n < lines.size() && (limit == 0 || found.size() < limit);
        n++) {
      found.add(new Doc().put("n", n + 1).put("t", lines.get((int) n)));
    }
    return List.copyOf(found);
  }

  private static @Nullable Void scheduleNow(Call call) {
    check(call, "VM.Replicate");
    call.cluster().replication().scheduleNow(call.node(), job(call, "replication job"));
    return null;
  }
}
