package pivm.engine.rebuild;

import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.identity.SameGuest;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Storage;
import pivm.engine.plan.record.LostGuest;
import pivm.engine.plan.record.RebuildChoices;
import pivm.engine.rails.rebuild.GuestSource;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.GuestConfigFile;

/** The lost guests' configurations in the kit, as far as they still hold. */
record LastConfigs(FormerCluster former, Survivors survivors, RebuildChoices choices) {
  private static final Pattern CLOUD_INIT =
      Pattern.compile("(?m)^(\\w+: )([\\w.-]+):(?:\\d+/)?vm-(\\d+)-cloudinit[.\\w]*");

  /**
   * Returns null if the kit lacks it, or if a later backup shows that the guest's disks have
   * changed.
   */
  @Nullable GuestConfig last(LostGuest guest) {
    String text = former.config(guest.vmid());
    if (text == null) {
      return null;
    }
    GuestConfig kept = parse(guest, text);
    GuestConfig later =
        !guest.hasTriedBackup()
                && survivors.backups(guest.vmid()).stream()
                    .anyMatch(one -> one.usableBackup() && former.isNewerThanKit(one))
            ? survivors.saved(guest, choices.node(String.valueOf(guest.node())))
            : null;
    return later != null && SameGuest.byMarks(kept, later) && !disks(kept).equals(disks(later))
        ? null
        : kept;
  }

  /** True if the kit shows that a backup is of this very guest. */
  boolean describes(LostGuest guest, GuestConfig saved) {
    String text = former.config(guest.vmid());
    return text != null && SameGuest.byMarks(parse(guest, text), saved);
  }

  private static GuestConfig parse(LostGuest guest, String text) {
    return GuestConfigFile.configIn(guest.type(), text.getBytes(StandardCharsets.UTF_8));
  }

  private static Set<String> disks(GuestConfig config) {
    return GuestDisk.of(config).stream().map(GuestDisk::volume).collect(Collectors.toSet());
  }

  /**
   * Fits a configuration file to the new cluster. The task that held a lock is lost, and so may be
   * a hibernated VM's memory.
   */
  String fitted(LostGuest guest, String node, String text) {
    String memory = parse(guest, text).value("vmstate");
    boolean hibernates =
        memory != null && survivors.survival(memory, node) != GuestSource.Survival.LOST;
    String[] sections = text.split("(?m)(?=^\\[)", 2);
    if (!hibernates) {
      sections[0] = sections[0].replaceAll("(?m)^(lock|vmstate|running[\\w-]*):.*\n", "");
    }
    return CLOUD_INIT.matcher(String.join("", sections)).replaceAll(this::cloudInit);
  }

  /**
   * Proxmox allocates a missing cloud-init volume at the next start (qemu-server, Cloudinit.pm).
   */
  private String cloudInit(MatchResult drive) {
    Storage next =
        survivors.inventory().storage(choices.storages().getOrDefault(drive.group(2), ""));
    return next == null
        ? "$0"
        : "$1"
            + next.id()
            + (next.fields().containsKey("path") ? ":$3/vm-$3-cloudinit.raw" : ":vm-$3-cloudinit");
  }
}
