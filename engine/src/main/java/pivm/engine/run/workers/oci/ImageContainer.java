package pivm.engine.run.workers.oci;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.kinds.guest.GuestBasis;
import pivm.engine.model.inventory.ConfigFingerprint;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ImageMark;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.work.CallOptions;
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

  /** Returns its entrypoint regardless of a pending one; empty for none. */
  String activeEntrypoint() {
    return context
        .proxmox()
        .call(ApiCall.get(path() + "/config").with("current", 1))
        .asObject()
        .text(ImageMark.ENTRYPOINT, "");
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
    run(call, CallOptions.USUAL);
  }

  private void run(Operation.Call call, CallOptions options) {
    TaskEnd end = context.run(call, node, options);
    if (!end.ok()) {
      throw failure(end.exitStatus());
    }
  }

  /**
   * Writes an image's settings and further keys in one call, unless the config has changed since it
   * was read.
   */
  void write(
      GuestConfig read, ImageMark mark, Map<String, String> settings, Map<String, String> further) {
    var values = new TreeMap<>(further);
    ImageMark.KEYS.forEach(key -> values.put(key, settings.getOrDefault(key, "")));
    values.put(ImageMark.ENV, mark.env(settings));
    checkVariables(settings);
    var set = new TreeMap<String, Setting>();
    var deleted = new TreeSet<String>();
    values.forEach((key, value) -> {
      if (!value.isEmpty()) {
        set.put(key, Setting.of(value));
      } else if (read.value(key) != null && !key.equals("ostype")) {
        deleted.add(key);
      }
    });
    ObservedGuest guest = context.observer().guest(vmid);
    if (!ConfigFingerprint.of(config()).equals(ConfigFingerprint.of(read))) {
      throw failure("somebody changed it in the meantime");
    }
    run(
        new Operation.Configure(GuestType.LXC, vmid, set, deleted),
        CallOptions.ifUnchanged(GuestBasis.of(vmid, guest)));
  }

  /**
   * @throws ProxmoxException if Proxmox would refuse to write the variables
   */
  static void checkVariables(Map<String, String> settings) {
    List<String> names = ImageMark.unwritable(settings);
    if (!names.isEmpty()) {
      throw failure(
          "the API refuses the names of these variables: "
              + String.join(", ", names)
              + "; such an image only works as a template of the form STORAGE:vztmpl/FILE");
    }
  }

  /** Returns the volumes that its snapshots need. */
  Set<String> volumesInSnapshots() {
    Set<String> volumes = new TreeSet<>();
    for (Json.Obj snapshot : context.proxmox().call(ApiCall.get(path() + "/snapshot")).objects()) {
      String name = snapshot.text("name", "");
      if (!name.equals("current")) {
        Json.Obj saved =
            context
                .proxmox()
                .call(ApiCall.get(path() + "/snapshot/" + name + "/config"))
                .asObject();
        GuestDisk.of(GuestConfig.ofConfig(GuestType.LXC, saved))
            .forEach(disk -> volumes.add(String.valueOf(disk.volume())));
      }
    }
    return volumes;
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
    return new ProxmoxException.TaskFailed(null, message, ProxmoxException.Remedy.PERSON);
  }
}
