package pivm.engine.rails.backup;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.engine.model.backup.GuestJobs;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.operation.Operation;
import pivm.proxmox.GuestType;

/**
 * The options of a guest's backup job that PIVM's own backups use too, as far as the login may send
 * them (pve-manager, PVE/API2/Backup.pm {@code assert_param_permission_common}).
 */
final class JobOptions {
  private static final String EXCLUDE = "exclude-path";
  private static final String TMPDIR = "tmpdir";
  private static final String FLEECING = "fleecing";
  private static final Pattern FLEECING_STORAGE = Pattern.compile("storage=([^,]+)");

  private JobOptions() {}

  /**
   * Returns the options of the job that backs the guest up to a storage, without the exclusions if
   * it is the last backup of some data.
   */
  static SortedMap<String, String> of(
      ObservedGuest guest, Storage storage, BackupPurpose purpose, Inventory inventory) {
    var options = new TreeMap<String, String>();
    GuestJobs.of(inventory, guest).on(storage.id()).jobs().stream()
        .findFirst()
        .ifPresent(job -> options.putAll(job.fields()));
    boolean container = guest.type() == GuestType.LXC;
    options
        .entrySet()
        .removeIf(option ->
            !switch (option.getKey()) {
              case "bwlimit", "ionice", "performance" -> inventory.rights().has("/", "Sys.Modify");
              case TMPDIR -> container && inventory.rights().everything();
              case FLEECING ->
                  !container
                      && guest.running()
                      && canFleece(option.getValue(), guest.node(), inventory);
              case "pbs-change-detection-mode" -> container && storage.isBackupServer();
              // The last backup of some data has to hold all of it.
              case EXCLUDE -> container && !purpose.precedesLoss();
              default -> false;
            });
    // The inventory joins the paths with commas. Any other comma may be a part of a name.
    options.computeIfPresent(EXCLUDE, (_, paths) -> paths.replaceAll(",(?=[/*])", "\n"));
    if (container && purpose.precedesLoss()) {
      // Otherwise /tmp and /var/tmp are left out.
      options.put("stdexcludes", "0");
    }
    return options;
  }

  /** True if a container's job has a folder for temporary files that a backup can't use. */
  static boolean lacksTmpdir(Operation.Backup backup, ObservedGuest guest, Inventory inventory) {
    return guest.type() == GuestType.LXC
        && !inventory.rights().everything()
        && GuestJobs.of(inventory, guest).on(backup.storage()).jobs().stream()
            .anyMatch(job -> job.fields().containsKey(TMPDIR));
  }

  private static boolean canFleece(String value, String node, Inventory inventory) {
    Matcher id = FLEECING_STORAGE.matcher(value);
    Storage storage = id.find() ? inventory.storage(id.group(1)) : null;
    return storage != null
        && storage.usableOn(node)
        && storage.allows("images")
        && BackupStorages.mayWrite(storage, inventory);
  }

  /** Returns the container's paths that a backup leaves out. */
  static List<String> excludedPaths(Operation.Backup backup) {
    return backup.options() == null
        ? List.of()
        : backup.options().getOrDefault(EXCLUDE, "").lines().toList();
  }

  /** True if a backup includes paths that the guest's earlier backups probably lack. */
  static boolean holdsMoreThanJob(
      Operation.Backup backup, ObservedGuest guest, Inventory inventory) {
    return guest.type() == GuestType.LXC
        && excludedPaths(backup).isEmpty()
        && GuestJobs.of(inventory, guest).jobs().stream()
            .anyMatch(job -> job.fields().containsKey(EXCLUDE));
  }
}
