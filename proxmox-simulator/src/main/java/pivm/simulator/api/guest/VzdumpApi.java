package pivm.simulator.api.guest;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.api.call.Volumes;
import pivm.simulator.config.ConfigText;
import pivm.simulator.config.Drive;
import pivm.simulator.config.Keys;
import pivm.simulator.config.Kind;
import pivm.simulator.json.Doc;
import pivm.simulator.state.ApiError;

/** {@code /nodes/{node}/vzdump}: backups. */
public final class VzdumpApi {

  private VzdumpApi() {}

  public static void register(Router router) {
    router.post("/nodes/{node}/vzdump", VzdumpApi::backup);
    router.get("/nodes/{node}/vzdump/extractconfig", VzdumpApi::extract);
    router.get("/nodes/{node}/vzdump/defaults", VzdumpApi::defaults);
  }

  private static Doc defaults(Call call) {
    List<String> excluded = call.cluster().node(call.node()).pathsExcludedFromBackups();
    return (excluded.isEmpty() ? new Doc() : Doc.of("exclude-path", String.join(",", excluded)))
        .put("storage", "local")
        .put("mode", "snapshot")
        .put("compress", "0")
        .put("dumpdir", "/var/lib/vz/dump")
        .put("prune-backups", "keep-all=1")
        .put("remove", 1)
        .put("all", 0)
        .put("quiet", 0)
        .put("stop", 0)
        .put("stdexcludes", 1)
        .put("pigz", 0)
        .put("zstd", 1)
        .put("ionice", 7)
        .put("bwlimit", 0)
        .put("lockwait", 180)
        .put("stopwait", 10)
        .put("mailnotification", "always")
        .put("notification-mode", "auto")
        .put("fleecing", Doc.of("enabled", 0))
        .put("performance", new Doc().put("max-workers", 16).put("pbs-entries-max", 1_048_576));
  }

  private static String extract(Call call) {
    RestoreChecks.accessToConfig(call, call.need("volume"));
    var backup = Volumes.need(call.cluster(), call.node(), call.need("volume"));
    var saved = backup.savedConfig();
    if (saved == null) {
      return "";
    }
    return backup.name().matches(".*(vzdump-qemu-|/vm/).*") ? saved + diskHints(saved) : saved;
  }

  /**
   * A VM's backup ends with a comment for each disk in it (qemu-server,
   * src/PVE/VZDump/QemuServer.pm {@code assemble}).
   */
  private static String diskHints(String saved) {
    var hints = new StringBuilder();
    ConfigText.read(Kind.QEMU, saved)
        .values()
        .forEach((key, value) -> {
          var drive = Drive.parse(value);
          if (Keys.isDrive(Kind.QEMU, key)
              && !drive.isCdrom()
              && !"0".equals(drive.option("backup"))) {
            hints.append(
                "#qmdump#map:%s:drive-%1$s:%s:%s:\n"
                    .formatted(
                        key,
                        Objects.requireNonNullElse(drive.storage(), ""),
                        drive.volume().endsWith(".qcow2") ? "qcow2" : "raw"));
          }
        });
    return hints.toString();
  }

  private static String backup(Call call) {
    if (!call.has("vmid") && !call.flag("all") && !call.has("pool") && !call.has("exclude")) {
      throw ApiError.parameter("vmid", "property is missing");
    }
    checkOptions(call);
    var vmids = new ArrayList<>(VzdumpRun.guestsOn(call.cluster(), call.node(), call.rest()));
    if (call.flag("all")) {
      vmids.removeIf(vmid -> !call.permissions().may("/vms/" + vmid, "VM.Backup"));
    } else if (vmids.isEmpty()) {
      // If none of the guests is on this node, no task is started (pve-manager,
      // PVE/API2/VZDump.pm).
      return "OK";
    }
    vmids.forEach(vmid -> call.permissions().checkGuest(vmid, null, "VM.Backup"));
    call.permissions().check(storagePath(call), "Datastore.AllocateSpace");
    return VzdumpRun.start(call.cluster(), call.node(), call.authId(), call.rest(), vmids).upid();
  }

  private static String storagePath(Call call) {
    return "/storage/" + call.get("storage", "local");
  }

  private static void checkOptions(Call call) {
    for (String name : List.of("tmpdir", "dumpdir", "script", "job-id")) {
      if (call.has(name) && !call.isRoot()) {
        throw ApiError.parameter(name, "Only root may set this option.");
      }
    }
    if (call.has("bwlimit") || call.has("ionice") || call.has("performance")) {
      call.permissions().check("/", "Sys.Modify");
    }
    if (call.has("prune-backups")) {
      call.permissions().check(storagePath(call), "Datastore.Allocate");
    }
  }
}
