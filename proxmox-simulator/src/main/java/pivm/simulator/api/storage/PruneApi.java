package pivm.simulator.api.storage;

import java.util.ArrayList;
import java.util.List;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.json.Doc;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Pruning;
import pivm.simulator.state.Storage;
import pivm.simulator.state.Volume;

/** Prunes backups, or says what that would do (pve-storage, API2/Storage/PruneBackups.pm). */
final class PruneApi {
  private static final String PATH = "/nodes/{node}/storage/{storage}/prunebackups";

  private PruneApi() {}

  static void register(Router router) {
    router.get(PATH, PruneApi::dryRun);
    router.delete(PATH, PruneApi::prune);
  }

  private static Pruning pruning(Call call, Storage storage) {
    if (!storage.allows("backup")) {
      throw ApiError.die("storage '" + storage.id() + "' does not support backups");
    }
    var setting =
        call.has("prune-backups")
            ? call.get("prune-backups")
            : storage.options().get("prune-backups");
    if (setting == null) {
      throw ApiError.die("no prune-backups options configured for storage '" + storage.id() + "'");
    }
    return new Pruning(setting);
  }

  private static List<Volume> backups(Call call, Storage storage) {
    return call
        .cluster()
        .storages()
        .active(storage.id(), call.node())
        .space(call.node())
        .volumes()
        .stream()
        .filter(volume -> volume.content().equals("backup"))
        .filter(volume -> !call.has("vmid") || volume.owner() == call.vmid())
        .filter(volume -> !call.has("type") || volume.backupKind().word().equals(call.get("type")))
        .toList();
  }

  private static List<Doc> dryRun(Call call) {
    var storage = call.cluster().storages().get(call.need("storage"));
    var pruning = pruning(call, storage);
    var backups = backups(call, storage);
    Pruning.checkAllowed(storage, backups);
    List<Doc> found = new ArrayList<>();
    pruning
        .marks(backups, call.cluster().node(call.node()).zone())
        .forEach((backup, mark) ->
            found.add(
                new Doc()
                    .put("volid", backup.id())
                    .put("ctime", backup.created())
                    .put("vmid", backup.owner())
                    .put("type", backup.backupKind().word())
                    .put("mark", mark.word())));
    return found;
  }

  private static String prune(Call call) {
    String id = call.need("storage");
    if (call.has("vmid")) {
      call.permissions().check("/storage/" + id, "Datastore.AllocateSpace");
      call.permissions().check("/vms/" + call.vmid(), "VM.Backup");
    } else {
      call.permissions().check("/storage/" + id, "Datastore.Allocate");
    }
    return call.task(
        call.node(),
        "prunebackups",
        call.has("vmid") ? call.vmid() + "@" + id : id,
        task -> {
          var storage = call.cluster().storages().get(id);
          pruning(call, storage)
              .prune(
                  storage,
                  call.cluster().node(call.node()),
                  backups(call, storage),
                  line -> task.log(line.replaceFirst("^[A-Z]+: ", "")));
        });
  }
}
