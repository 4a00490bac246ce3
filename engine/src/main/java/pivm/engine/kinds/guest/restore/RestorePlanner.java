package pivm.engine.kinds.guest.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.GuestBasis;
import pivm.engine.kinds.guest.change.GuestRemoval;
import pivm.engine.kinds.guest.compare.StepChain;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Operation;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanBasis;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.Planner;
import pivm.engine.rails.backup.BackupName;
import pivm.engine.rails.backup.LastBackup;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;

/**
 * Plans the restore of a guest from a backup, at a user's request. An existing guest is backed up
 * first, and then destroyed. If it uses HA or replication, it is overwritten instead of being
 * destroyed. Unless the restore is live or a start is requested, the guest is left stopped, and the
 * node's free memory is only checked when the guest is started.
 */
public record RestorePlanner(int vmid, RestoreOptions choices) {

  static final String LIVE = "live-restore";
  static final String LEAVES_JOBS =
      "backup jobs that listed its VMID no longer back it up; add it to those jobs again";
  static final String RUNS_AT_ONCE =
      "it runs while its data is being restored; if the restore fails, anything it has written in the meantime is lost";

  /** Reads the configuration stored in a backup; null if a node can't read it. */
  public interface BackupConfigReader {
    @Nullable GuestConfig in(String backup, GuestType type, String node);
  }

  public Plan plan(
      DesiredState desired, Inventory inventory, PlanOptions options, BackupConfigReader reader) {
    ObservedGuest old = inventory.guest(vmid);
    DesiredGuest entry = desired.guest(vmid);
    GuestType type = type(desired, inventory);
    String subject = subject(desired, inventory);
    String at = choices.node() != null || old == null ? choices.node() : old.node();
    FoundBackup found = FoundBackup.of(vmid, type, choices, at, inventory);
    if (found == null) {
      return withoutBackup(type, desired, inventory);
    }
    GuestType kind = type(type, found);
    String backedUp = found.volume().id();
    RestoredDisks disks =
        kind == GuestType.QEMU
            ? ofVm()
            : ofContainer(reader.in(backedUp, kind, found.node()), old, entry, found, inventory);
    if (disks == null) {
      return refused(
          "the previous storage of its disks is unknown; choose one with --storage",
          desired,
          inventory);
    }
    GuestConfig config =
        choices.isLive() || choices.node() != null ? reader.in(backedUp, kind, found.node()) : null;
    String problem = choices.isLive() ? found.notLive(kind, inventory) : null;
    if (problem == null && choices.node() != null) {
      problem = disks.unavailable(kind == GuestType.QEMU ? config : null, found.node(), inventory);
    }
    var chain = new StepChain(vmid, old == null ? found.node() : old.node());
    List<FieldChange> fields = new ArrayList<>();
    boolean keepJobs =
        Objects.equals(BackupName.owner(backedUp), vmid)
            && inventory.cluster().withoutHaAndReplication(vmid);
    // Proxmox can only overwrite a guest on the node where it already is, and HA would stop the
    // guest during a live restore.
    boolean overwrite =
        old != null
            && inventory.cluster().withHaOrReplication().contains(vmid)
            && old.node().equals(found.node())
            && !(choices.isLive() && old.byHa());
    if (problem == null && old != null) {
      problem = backUpAndShutDown(old, chain, inventory, options);
      fields.addAll(GuestRemoval.disks(old));
      if (!overwrite) {
        chain.add("destroy", new Operation.Destroy(old.type(), vmid, keepJobs), ChangeEffect.NONE);
      }
    }
    if (problem != null) {
      return refused(problem, desired, inventory);
    }
    TreeMap<String, Setting> parameters = parameters(kind, backedUp, disks.parameters());
    if (overwrite) {
      parameters.put("force", Setting.of("1"));
    } else if (old != null && old.pool() != null) {
      parameters.put("pool", Setting.of(old.pool()));
    }
    long memory = 0;
    if (choices.isLive()) {
      if (config == null) {
        return refused("the configuration in " + backedUp + " can't be read", desired, inventory);
      }
      parameters.put(LIVE, Setting.of("1"));
      memory = new GuestCopy(config, null).memory();
    }
    chain.moveTo(found.node());
    chain.add(
        "restore",
        new Operation.Create(kind, vmid, parameters),
        ChangeEffect.NONE,
        memory,
        Set.of());
    String power = choices.isLive() ? RUNS_AT_ONCE : "it is left stopped";
    if (choices.start() != null && !choices.isLive() && old != null && old.running()) {
      GuestConfig restored = reader.in(backedUp, kind, found.node());
      long needed = restored == null ? old.maxMemory() : new GuestCopy(restored, null).memory();
      chain.add("start", new Operation.Start(kind, vmid), ChangeEffect.NONE, needed, Set.of());
      power = "it is started again";
    }
    fields.add(new FieldChange("backup", null, backedUp, ChangeEffect.NONE, ""));
    List<String> notes = new ArrayList<>(List.of("from " + backedUp, disks.note()));
    notes.addAll(found.passedOver(vmid, choices, inventory));
    if (overwrite) {
      notes.add("it keeps its HA settings, replication jobs and backup jobs");
    } else if (old != null && !keepJobs) {
      notes.addAll(purged(old, inventory));
    }
    notes.add(power + "; the next plan compares it with its manifest");
    var change =
        new Change(
            ObjectKind.GUESTS,
            subject,
            vmid,
            found.node(),
            old == null ? ChangeAction.CREATE : ChangeAction.DESTROY,
            "asked",
            fields,
            notes);
    var basis = new TreeMap<Integer, PlanBasis>(Map.of(vmid, GuestBasis.of(vmid, old)));
    return Planner.assemble(
        List.of(change), chain.steps(), List.of(), inventory.unknown(), basis, List.of(backedUp));
  }

  /** Returns notes on what is lost when a guest is purged and created again. */
  private static List<String> purged(ObservedGuest old, Inventory inventory) {
    List<String> notes = new ArrayList<>();
    if (inventory.cluster().listedForBackup(old.vmid())) {
      notes.add(LEAVES_JOBS);
    }
    if (inventory.cluster().withHaOrReplication().contains(old.vmid())) {
      notes.add(
          "it will be removed from HA and replication; to avoid this, restore it on its current node without --live");
    }
    return notes;
  }

  /** Returns the guest's type; null if it neither exists nor is declared. */
  @Nullable GuestType type(DesiredState desired, Inventory inventory) {
    ObservedGuest old = inventory.guest(vmid);
    DesiredGuest entry = desired.guest(vmid);
    return old != null ? old.type() : entry != null ? entry.type() : null;
  }

  static GuestType type(@Nullable GuestType known, FoundBackup found) {
    if (known != null) {
      return known;
    }
    return BackupName.mayHold(GuestType.LXC, found.volume().id()) ? GuestType.LXC : GuestType.QEMU;
  }

  private String subject(DesiredState desired, Inventory inventory) {
    ObservedGuest old = inventory.guest(vmid);
    DesiredGuest entry = desired.guest(vmid);
    return old != null ? old.subject() : entry != null ? entry.subject() : "guest " + vmid;
  }

  /** Returns a plan that explains why no backup matches the options. */
  Plan withoutBackup(@Nullable GuestType type, DesiredState desired, Inventory inventory) {
    return refused(missing(type, subject(desired, inventory), inventory), inventory);
  }

  private Obstacle missing(@Nullable GuestType type, String subject, Inventory inventory) {
    String node = choices.node();
    if (node != null && !inventory.online(node)) {
      return new Obstacle(
          vmid,
          subject,
          inventory.node(node) != null
              ? node + " is offline"
              : "there is no node "
                  + node
                  + "; the cluster has "
                  + String.join(", ", inventory.nodes().keySet()));
    }
    FoundBackup otherBackup = FoundBackup.of(vmid, type, choices, null, inventory);
    if (otherBackup != null && node != null) {
      return new Obstacle(
          vmid,
          subject,
          node
              + " can't read "
              + otherBackup.volume().id()
              + "; restore it on "
              + otherBackup.node());
    }
    if (choices.until() != null
        && FoundBackup.of(vmid, type, RestoreOptions.LATEST, null, inventory) != null) {
      return new Obstacle(
          vmid,
          subject,
          "it has no backup from that date or earlier",
          Advice.command("to list its backups", "pivm guest show " + vmid));
    }
    return new Obstacle(
        vmid,
        subject,
        choices.backup() == null
            ? "no backup of it was found on any visible storage; choose one with --backup"
            : "its backup " + choices.backup() + " was not found on any visible storage");
  }

  Plan refused(String why, DesiredState desired, Inventory inventory) {
    return refused(vmid, subject(desired, inventory), why, inventory);
  }

  static Plan refused(int vmid, String subject, String why, Inventory inventory) {
    return refused(new Obstacle(vmid, subject, why), inventory);
  }

  private static Plan refused(Obstacle obstacle, Inventory inventory) {
    return Planner.assemble(
        List.of(), List.of(), List.of(obstacle), inventory.unknown(), new TreeMap<>(), List.of());
  }

  /** Proxmox restores each disk of a VM to its original storage. */
  private RestoredDisks ofVm() {
    String storage = choices.storage();
    return storage == null
        ? new RestoredDisks(new TreeMap<>(), "its disks are restored to their previous storages")
        : RestoredDisks.on(storage);
  }

  /**
   * Proxmox restores a container's disks to the storage {@code local} unless another storage is
   * specified.
   */
  private @Nullable RestoredDisks ofContainer(
      @Nullable GuestConfig saved,
      @Nullable ObservedGuest old,
      @Nullable DesiredGuest entry,
      FoundBackup found,
      Inventory inventory) {
    String storage = choices.storage();
    if (storage != null) {
      return RestoredDisks.on(storage);
    }
    String root =
        old != null && old.config() != null
            ? old.config().value("rootfs")
            : entry != null && entry.settings().get("rootfs") instanceof Setting.Value(String text)
                ? text
                : null;
    String place = root == null ? null : DiskSetting.parse(GuestType.LXC, "rootfs", root).storage();
    RestoredDisks perDisk =
        saved == null ? null : RestoredDisks.perDisk(saved, old, place, found.node(), inventory);
    return perDisk != null || place == null ? perDisk : RestoredDisks.on(place);
  }

  static TreeMap<String, Setting> parameters(
      GuestType type, String volume, Map<String, Setting> others) {
    var parameters = new TreeMap<>(others);
    if (type == GuestType.QEMU) {
      parameters.put("archive", Setting.of(volume));
    } else {
      parameters.put("ostemplate", Setting.of(volume));
      parameters.put("restore", Setting.of("1"));
    }
    return parameters;
  }

  /**
   * Backs up the existing guest and shuts it down.
   *
   * @return why that is impossible; null if it is possible
   */
  private @Nullable String backUpAndShutDown(
      ObservedGuest old, StepChain chain, Inventory inventory, PlanOptions options) {
    Map<String, DiskSetting.Attach> left = DataDisks.of(old);
    left.values().removeIf(disk -> isBackedUp(old.type(), disk));
    if (!left.isEmpty()) {
      return String.join(", ", left.keySet())
          + " is excluded from backups, so its data would be lost; set backup=1 on it, or move it"
          + " to another guest first";
    }
    LastBackup last = LastBackup.beforeRestore(old, inventory, options.policy());
    if (last.operation() == null) {
      return "it can't be backed up first: " + last.refusal();
    }
    chain.add("backup", last.operation(), ChangeEffect.NONE);
    if (old.running()) {
      var shutdown = new Operation.Shutdown(old.type(), vmid, options.shutdownTimeoutSeconds());
      chain.add("shutdown", shutdown, ChangeEffect.LIVE, -old.maxMemory(), new TreeSet<>());
    }
    return null;
  }

  private static boolean isBackedUp(GuestType type, DiskSetting disk) {
    String backup = disk.options().get("backup");
    return backup == null ? type == GuestType.QEMU : BooleanText.isOn(backup);
  }
}
