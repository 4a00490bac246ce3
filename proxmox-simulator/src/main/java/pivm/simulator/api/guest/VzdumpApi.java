package pivm.simulator.api.guest;

import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Pace;
import pivm.simulator.api.call.Router;
import pivm.simulator.api.call.Volumes;
import pivm.simulator.config.Sizes;
import pivm.simulator.json.Doc;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Guest;
import pivm.simulator.state.Storage;
import pivm.simulator.state.Task;

/** {@code /nodes/{node}/vzdump}: backups. */
public final class VzdumpApi {
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyy_MM_dd-HH_mm_ss").withZone(ZoneOffset.UTC);

  private VzdumpApi() {}

  public static void register(Router router) {
    router.post("/nodes/{node}/vzdump", VzdumpApi::backup);
    router.get("/nodes/{node}/vzdump/extractconfig", VzdumpApi::extract);
    router.get("/nodes/{node}/vzdump/defaults", c -> defaults());
  }

  private static Doc defaults() {
    return new Doc()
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
    RestoreChecks.access(call, 0, call.need("volume"));
    var saved = Volumes.need(call.cluster(), call.node(), call.need("volume")).savedConfig();
    return saved == null ? "" : saved;
  }

  private static String backup(Call call) {
    if (!call.has("vmid") && !call.flag("all") && !call.has("pool")) {
      throw ApiError.parameter("vmid", "property is missing");
    }
    var ids = included(call);
    ids.forEach(vmid -> call.permissions().checkGuest(Integer.parseInt(vmid), null, "VM.Backup"));
    ids.removeIf(vmid -> isOnOtherNode(call, vmid));
    if (ids.isEmpty() && !call.flag("all")) {
      // If none of the guests is on this node, no task is started (pve-manager,
      // PVE/API2/VZDump.pm).
      return "OK";
    }
    String storage = call.get("storage", "local");
    return call.task(
        call.node(),
        "vzdump",
        ids.size() == 1 ? ids.getFirst() : "",
        task -> {
          var target = call.cluster().storages().enabled(storage, call.node());
          if (!target.allows("backup")) {
            throw ApiError.die("storage '" + storage + "' does not support backups");
          }
          String named = String.join(" ", ids);
          String notes = call.get("notes-template", "");
          task.log(
              "INFO: starting new backup job: vzdump "
                  + named
                  + (notes.isEmpty() ? "" : " --notes-template '" + notes + "'")
                  + " --storage "
                  + storage);
          for (String vmid : ids) {
            var guest = call.cluster().findGuest(Integer.parseInt(vmid));
            if (guest == null) {
              throw ApiError.die("unable to find VM '" + vmid + "'");
            }
            dump(call, task, guest, target);
          }
        });
  }

  private static List<String> included(Call call) {
    if (call.has("vmid")) {
      return new ArrayList<>(Call.list(call.need("vmid")));
    }
    var pool = call.cluster().pools().get(call.get("pool", ""));
    var excluded = Call.list(call.get("exclude"));
    List<String> ids = new ArrayList<>();
    for (var guest : call.cluster().guests()) {
      String id = Integer.toString(guest.vmid());
      boolean in = pool == null ? call.flag("all") : pool.guests().contains(guest.vmid());
      if (in && !excluded.contains(id)) {
        ids.add(id);
      }
    }
    return ids;
  }

  private static boolean isOnOtherNode(Call call, String vmid) {
    var guest = call.cluster().findGuest(Integer.parseInt(vmid));
    return guest != null && !guest.node().equals(call.node());
  }

  /**
   * Rejects a backup if the retention limit has been reached and older backups may not be removed.
   * Protected backups are exempt from this limit (pve-manager, PVE/VZDump.pm {@code
   * exec_backup_task}).
   */
  private static void checkRetention(Call call, Guest guest, Storage storage) {
    String keep = call.get("prune-backups", storage.options().getOrDefault("prune-backups", ""));
    int limit = 0;
    for (String part : keep.split(",", -1)) {
      String[] pair = part.split("=", 2);
      limit += pair.length == 2 && !pair[0].equals("keep-all") ? Integer.parseInt(pair[1]) : 0;
    }
    if (call.flag("protected") || limit == 0 || !call.get("remove", "1").equals("0")) {
      return;
    }
    long count =
        storage.space(call.node()).volumes().stream()
            .filter(volume -> volume.content().equals("backup"))
            .filter(volume -> volume.owner() == guest.vmid())
            .filter(volume -> !volume.isProtected())
            .count();
    if (count >= limit) {
      throw ApiError.die(
          "There is a max backup limit of "
              + limit
              + " enforced by the target storage or the vzdump parameters. Either increase the"
              + " limit or delete old backups.");
    }
  }

  /**
   * A guest can have at most 5 protected backups, unless the user may allocate storage
   * (pve-storage, src/PVE/Storage.pm {@code get_max_protected_backups}).
   */
  private static void checkProtected(Call call, Guest guest, Storage storage) {
    boolean allocates = call.permissions().may("/storage/" + storage.id(), "Datastore.Allocate");
    int most =
        Integer.parseInt(
            storage.options().getOrDefault("max-protected-backups", allocates ? "-1" : "5"));
    long count =
        storage.space(call.node()).volumes().stream()
            .filter(volume -> volume.content().equals("backup"))
            .filter(volume -> volume.owner() == guest.vmid())
            .filter(volume -> volume.isProtected())
            .count();
    if (call.flag("protected") && most >= 0 && count >= most) {
      throw ApiError.die(
          "The number of protected backups per guest is limited to "
              + most
              + " on storage '"
              + storage.id()
              + "'");
    }
  }

  private static void dump(Call call, Task task, Guest guest, Storage storage) {
    checkRetention(call, guest, storage);
    checkProtected(call, guest, storage);
    guest.checkLock();
    String now = STAMP.format(call.cluster().time().now());
    task.log("INFO: Starting Backup of VM " + guest.vmid() + " (" + guest.kind().word() + ")");
    task.log("INFO: status = " + (guest.isRunning() ? "running" : "stopped"));
    task.log("INFO: backup mode: " + call.get("mode", "snapshot"));
    guest.config().put("lock", "backup");
    task.onEnd(() -> guest.config().remove("lock"));
    boolean container = guest.kind() == pivm.simulator.config.Kind.LXC;
    String compress = call.get("compress", "0");
    String suffix = compress.equals("zstd") ? ".zst" : compress.equals("gzip") ? ".gz" : "";
    String format = (container ? "tar" : "vma") + suffix;
    String file = "vzdump-" + guest.kind().word() + "-" + guest.vmid() + "-" + now + "." + format;
    task.log("INFO: creating vzdump archive '" + storage.pathOf("backup/" + file) + "'");
    long size = Math.max(Sizes.MIB, guest.bootDiskSize() / 100);
    task.after(
        Pace.copy(guest.bootDiskSize() / 8, 0),
        t -> {
          guest.config().remove("lock");
          var volume =
              call.cluster().storages().putFile(storage, call.node(), "backup", file, format, size);
          volume.savedConfig(guest.config().copyOfValues().text());
          volume.notes(notes(call.get("notes-template", "{{guestname}}"), guest));
          volume.savedSystem(guest.system());
          RestoreChecks.saveFirewall(call.cluster(), guest, volume.id());
          volume.protect(call.flag("protected"));
          call.cluster().changed();
          t.log("INFO: archive file size: " + size / Sizes.MIB + "MB");
          t.log("INFO: adding notes to backup");
          t.log("INFO: Finished Backup of VM " + guest.vmid() + " (00:00:01)");
          t.log("INFO: Backup job finished successfully");
        });
  }

  private static String notes(String template, Guest guest) {
    return template
        .replace("{{guestname}}", guest.name())
        .replace("{{vmid}}", Integer.toString(guest.vmid()))
        .replace("{{node}}", guest.node());
  }
}
