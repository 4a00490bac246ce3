package pivm.simulator.api.qemu;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.call.Volumes;
import pivm.simulator.api.guest.Destruction;
import pivm.simulator.api.guest.RestoreChecks;
import pivm.simulator.config.ConfigText;
import pivm.simulator.config.Drive;
import pivm.simulator.config.GuestConfig;
import pivm.simulator.config.Keys;
import pivm.simulator.config.Kind;
import pivm.simulator.config.Sizes;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Guest;
import pivm.simulator.state.Task;
import pivm.simulator.state.Volume;

/**
 * The task that restores a VM's disks. The order matters: Proxmox checks permissions and storages,
 * then deletes the old disks, and only then allocates the new ones and reads their data
 * (qemu-server, {@code restore_vma_archive} and {@code restore_proxmox_backup_archive}).
 *
 * @param storage the storage for all disks; null for the storages that the backup names
 */
record QemuRestore(Call call, Guest guest, String archive, @Nullable String storage, boolean live) {

  /**
   * Returns the restored configuration.
   *
   * @param keys replace the keys in the backup
   * @param created receives the new volumes
   */
  GuestConfig run(Task task, Map<String, String> keys, List<String> created) {
    var cluster = call.cluster();
    String refusal = "unable to restore VM " + guest.vmid() + " -";
    guest.checkProtection(refusal);
    if (guest.isRunning()) {
      throw ApiError.die(refusal + " vm is running");
    }
    cluster.replication().forgetRuns(guest.vmid());
    var backup = Volumes.need(cluster, guest.node(), archive);
    var config = ConfigText.read(Kind.QEMU, Objects.requireNonNullElse(backup.savedConfig(), ""));
    QemuClone.renewGeneration(cluster, config);
    config.putAll(keys);
    config.values().forEach(this::checkPermission);
    if (live && !Volumes.storageOf(cluster, backup).type().equals("pbs")) {
      throw ApiError.die(
          "live-restore is only compatible with backup images from a Proxmox Backup Server");
    }
    task.log("restore vma archive: " + archive);
    cluster.firewall().restore(guest.vmid(), archive);
    Map<String, String> requests;
    try {
      requests = requests(config);
    } catch (ApiError refused) {
      throw whileExtracting(backup, refused);
    }
    List<String> kept = removeOld(requests.keySet());
    requests.forEach((key, request) -> {
      String value = QemuDrives.create(cluster, guest.node(), guest.vmid(), key, request, task);
      created.add(Drive.parse(value).volume());
      config.put(key, value);
    });
    if (backup.isDamaged()) {
      throw ApiError.die("command 'vma extract' failed: exit code 133");
    }
    guest.restored(backup);
    for (String key : List.copyOf(config.values().keySet())) {
      boolean excluded =
          Keys.isDrive(Kind.QEMU, key) && isExcluded(Drive.parse(config.get(key, "")));
      if (excluded && !keys.containsKey("description")) {
        // Its line is commented out, which makes it part of the description.
        config.put(
            "description",
            (config.get("description", "") + "\n" + key + ": " + config.get(key, "")).strip());
      }
      if (excluded || Keys.isUnused(key) || key.equals("lock") || key.equals("parent")) {
        config.remove(key);
      }
    }
    if (config.get("description", "").isEmpty()) {
      config.remove("description");
    }
    kept.removeIf(id -> config.values().values().stream().anyMatch(value -> value.startsWith(id)));
    for (int i = 0; i < kept.size(); i++) {
      config.put("unused" + i, kept.get(i));
    }
    return config;
  }

  /** The storages are checked while an archive is read, so the error names that command. */
  private ApiError whileExtracting(Volume backup, ApiError refused) {
    if (!backup.name().endsWith(".vma.zst")) {
      return refused;
    }
    return ApiError.die(
        "command 'set -o pipefail && zstd -q -d -c %1$s | vma extract -v -r %2$s.fifo - %2$s' failed: %3$s"
            .formatted(
                Volumes.storageOf(call.cluster(), backup).pathOf(backup.name()),
                "/var/tmp/vzdumptmp" + guest.vmid(),
                refused.text()));
  }

  private static boolean isExcluded(Drive drive) {
    return "0".equals(drive.option("backup"));
  }

  /** Other keys that only root can set, such as args and hookscript, are restored for anyone. */
  private void checkPermission(String key, String value) {
    if (call.isRoot()) {
      return;
    }
    var parts = RestoreChecks.parts(value, "");
    String host = parts.getOrDefault("host", parts.get(""));
    String mapping = null;
    if (Keys.isNet(key)) {
      RestoreChecks.bridge(call, value);
    } else if (key.matches("usb\\d+")) {
      if (host != null && !host.equalsIgnoreCase("spice")) {
        throw ApiError.die("only root can set '" + key + "' config for real devices");
      }
      mapping = host == null ? "usb/" + parts.get("mapping") : null;
    } else if (key.matches("hostpci\\d+")) {
      if (host != null) {
        throw ApiError.die("only root can set '" + key + "' config for non-mapped devices");
      }
      mapping = "pci/" + parts.get("mapping");
    } else if (key.matches("virtiofs\\d")) {
      mapping = "dir/" + parts.getOrDefault("dirid", host);
    } else if (key.matches("rng\\d+") && value.contains("/dev/hwrng")) {
      mapping = "hwrng";
    }
    if (mapping != null) {
      call.permissions().check("/mapping/" + mapping, "Mapping.Use");
    }
  }

  /** Returns the disks to allocate. Whether a storage is enabled is only noticed on allocation. */
  private Map<String, String> requests(GuestConfig config) {
    var requests = new TreeMap<String, String>();
    config
        .values()
        .forEach((key, value) -> {
          var drive = Drive.parse(value);
          // If the VM doesn't use OVMF, its EFI disk isn't backed up, so the restored config
          // still names the old volume.
          boolean idle = key.equals("efidisk0") && !config.get("bios", "").equals("ovmf");
          if (!Keys.isDrive(Kind.QEMU, key)
              || idle
              || isExcluded(drive)
              || (drive.isCdrom() && !drive.isCloudInit())) {
            return;
          }
          String target =
              storage != null ? storage : Objects.requireNonNullElse(drive.storage(), "local");
          if (!call.cluster().storages().get(target).allows("images")) {
            throw ApiError.die(
                "Content type 'images' is not available on storage '" + target + "'");
          }
          call.permissions().check("/storage/" + target, "Datastore.AllocateSpace");
          long bytes = drive.size() == 0 ? Sizes.GIB : drive.size();
          String size =
              drive.isCloudInit()
                  ? "cloudinit"
                  : BigDecimal.valueOf(bytes).divide(BigDecimal.valueOf(Sizes.GIB)).toPlainString();
          // A disk keeps its format if the storage offers that.
          String was =
              drive.volume().matches(".*\\.(qcow2|vmdk)")
                  ? drive.volume().replaceFirst(".*\\.", "")
                  : "raw";
          String format = call.cluster().storages().get(target).rules().format(Kind.QEMU, was);
          requests.put(
              key, drive.on(target + ":" + size).without("size").with("format", format).print());
        });
    return requests;
  }

  /**
   * Deletes the disks that the backup replaces and all snapshots, and returns the other volumes.
   */
  private List<String> removeOld(Set<String> replaced) {
    List<String> kept = new ArrayList<>();
    guest
        .config()
        .values()
        .forEach((key, value) -> {
          var drive = Drive.parse(value);
          if (Keys.holdsVolume(Kind.QEMU, key)
              && !replaced.contains(key)
              && !drive.isCdrom()
              && drive.storage() != null) {
            kept.add(drive.volume());
          }
        });
    for (var volume : call.cluster().storages().ownedBy(guest.node(), guest.vmid())) {
      if (kept.contains(volume.id())) {
        guest.config().snapshotNames().forEach(volume::deleteSnapshot);
      }
    }
    Destruction.freeVolumes(call.cluster(), guest, kept);
    Destruction.emptyConfig(guest);
    guest.config().put("memory", "128");
    return kept;
  }
}
