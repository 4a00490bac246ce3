package pivm.engine.workers.oci;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import pivm.engine.model.inventory.ImageMark;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.operation.Operation;
import pivm.engine.rails.GuestDisk;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.work.WorkContext;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.json.Json;

/** Reads and changes a container while it gets an image. */
record ImageContainer(int vmid, String node, WorkContext context) {
  private String path() {
    return "/nodes/" + node + "/lxc/" + vmid;
  }

  /** Reads the config with its raw lines, and with pending values in place of the current ones. */
  GuestConfig config() {
    return GuestConfig.ofConfig(
        GuestType.LXC, context.proxmox().call(ApiCall.get(path() + "/config")).asObject());
  }

  /** Returns the seconds since its start; -1 if it isn't running. */
  long uptime() {
    Json.Obj status = context.proxmox().call(ApiCall.get(path() + "/status/current")).asObject();
    return "running".equals(status.text("status")) ? status.integer("uptime", 0) : -1;
  }

  boolean running() {
    return uptime() >= 0;
  }

  /**
   * @throws ProxmoxException if the call fails
   */
  void run(Operation.Call call) {
    TaskEnd end = context.run(call, node);
    if (!end.ok()) {
      throw failure(end.exitStatus());
    }
  }

  /**
   * Writes an image's settings and further keys in one call, unless the config has changed since it
   * was read. The call stays out of the journal, because the user's variables often hold passwords.
   */
  void write(
      GuestConfig read, ImageMark mark, Map<String, String> settings, Map<String, String> further) {
    var values = new TreeMap<>(further);
    ImageMark.KEYS.forEach(key -> values.put(key, settings.getOrDefault(key, "")));
    values.put(ImageMark.ENV, mark.env(settings));
    ApiCall call =
        ApiCall.put(path() + "/config")
            .with("digest", Objects.requireNonNullElse(read.digest(), ""));
    List<String> deleted = new ArrayList<>();
    for (var value : values.entrySet()) {
      if (!value.getValue().isEmpty()) {
        call = call.with(value.getKey(), value.getValue());
      } else if (read.value(value.getKey()) != null) {
        deleted.add(value.getKey());
      }
    }
    context
        .proxmox()
        .call(deleted.isEmpty() ? call : call.with("delete", String.join(",", deleted)));
  }

  /**
   * Starts its replication jobs, since it can't run on another node until that has its root disk.
   */
  void replicate() {
    String jobs = "/nodes/" + node + "/replication";
    try {
      for (Json.Obj job : context.proxmox().call(ApiCall.get(jobs).with("guest", vmid)).objects()) {
        context.proxmox().call(ApiCall.post(jobs + "/" + job.text("id", "") + "/schedule_now"));
      }
    } catch (ProxmoxException refused) {
      context.remark(
          "a replica only gets its new root disk at the job's next run: " + refused.getMessage());
    }
  }

  static DiskSetting.Attach disk(GuestConfig config, String key) {
    if (GuestDisk.read(GuestType.LXC, key, config.values().getOrDefault(key, "")).setting()
        instanceof DiskSetting.Attach disk) {
      return disk;
    }
    throw failure("its " + key + " is not a volume on a storage");
  }

  static long rootSize(GuestConfig config) {
    return Objects.requireNonNullElse(disk(config, "rootfs").bytes(), 0L);
  }

  static ProxmoxException failure(String message) {
    return new ProxmoxException.TaskFailed(null, null, message, ProxmoxException.Remedy.PERSON);
  }
}
