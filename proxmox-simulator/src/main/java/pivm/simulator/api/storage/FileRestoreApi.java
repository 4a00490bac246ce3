package pivm.simulator.api.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Router;
import pivm.simulator.config.Kind;
import pivm.simulator.json.Doc;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.GuestFile;
import pivm.simulator.state.Tar;
import pivm.simulator.state.Volume;

/**
 * {@code /nodes/{node}/storage/{storage}/file-restore} (pve-storage,
 * src/PVE/API2/Storage/FileRestore.pm). A VM has one disk with two partitions, of which the first
 * holds its boot loader.
 */
final class FileRestoreApi {
  private static final String PATH = "/nodes/{node}/storage/{storage}/file-restore/";
  private static final String CONTAINER = "/root.pxar.didx";
  private static final String DISK = "/drive-scsi0.img.fidx";
  private static final String VM = DISK + "/part/2";

  private FileRestoreApi() {}

  static void register(Router router) {
    router.get(PATH + "list", FileRestoreApi::list);
    router.get(PATH + "download", FileRestoreApi::download);
  }

  private static Volume backup(Call call) {
    var storage = call.cluster().storages().active(call.need("storage"), call.node());
    String name =
        call.need("volume")
            .replaceFirst("^(" + Pattern.quote(storage.id()) + ":)?(backup/)?", "backup/");
    if (!call.permissions().may("/storage/" + storage.id(), "Datastore.Allocate")) {
      call.permissions().check("/storage/" + storage.id(), "Datastore.AllocateSpace");
      call.permissions().check("/vms/" + name.replaceFirst("\\D*(\\d*).*", "$1"), "VM.Backup");
    }
    if (!storage.isBackupServer()) {
      throw ApiError.parameter("storage", "Only PBS storages supported for file-restore.");
    }
    Volume backup = storage.space(call.node()).find(name);
    if (backup == null || backup.isDamaged()) {
      throw ApiError.die("unable to read the snapshot " + name);
    }
    return backup;
  }

  private static String path(Call call) {
    String given = call.need("filepath");
    return given.equals("/")
        ? ""
        : new String(Base64.getDecoder().decode(given), UTF_8).replaceFirst("^/*", "/");
  }

  /** By their paths in the backup. */
  private static Map<String, GuestFile> files(Volume backup) {
    var all = new TreeMap<String, GuestFile>();
    String root = backup.backupKind() == Kind.LXC ? CONTAINER : VM;
    backup.savedFiles().forEach((path, file) -> all.put(root + path, file));
    if (backup.backupKind() == Kind.QEMU) {
      all.putIfAbsent(VM + "/etc/fstab", GuestFile.of("/dev/sda2 / ext4 defaults 0 1\n"));
      all.put(DISK + "/part/1/", GuestFile.EMPTY);
    }
    return all;
  }

  private static List<Doc> list(Call call) {
    Map<String, GuestFile> files = files(backup(call));
    String folder = path(call) + "/";
    if (folder.startsWith(DISK + "/part/1/")) {
      throw ApiError.die("mounting 'drive-scsi0.img.fidx/part/1' failed: all mounts failed");
    }
    var found = new TreeMap<String, Doc>();
    files.forEach((path, file) -> {
      if (path.startsWith(folder)) {
        String name = path.substring(folder.length()).replaceFirst("(?s)/.*", "");
        boolean leaf = path.equals(folder + name);
        var item =
            new Doc()
                .put(
                    "filepath", Base64.getEncoder().encodeToString((folder + name).getBytes(UTF_8)))
                .put("text", name)
                .put("type", leaf ? "f" : VM.startsWith(folder + name + "/") ? "v" : "d")
                .put("leaf", leaf ? 1 : 0);
        found.put(
            name,
            leaf ? item.put("size", file.bytes().length).put("mtime", Tar.modified(file)) : item);
      }
    });
    if (found.isEmpty()) {
      throw ApiError.die("path \"" + folder + "\" not found in catalog");
    }
    return List.copyOf(found.values());
  }

  /** Bytes are sent as they are. Zip isn't simulated. */
  private static byte[] download(Call call) {
    Map<String, GuestFile> files = files(backup(call));
    String path = path(call);
    GuestFile file = files.get(path);
    boolean tar = call.flag("tar");
    // The answer has begun when the task fails.
    if (tar ? file != null && path.startsWith(CONTAINER) : file == null) {
      return new byte[0];
    }
    String name = path.equals(CONTAINER) ? "." : path.substring(path.lastIndexOf('/') + 1);
    if (file != null && !tar) {
      return file.bytes();
    }
    byte[] all = Tar.of(files, path, name);
    // The helper VM writes no end mark.
    return Tar.zstd(path.startsWith(VM) ? Arrays.copyOf(all, all.length - 1024) : all);
  }
}
