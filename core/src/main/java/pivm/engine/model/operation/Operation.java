package pivm.engine.model.operation;

import static java.util.Map.entry;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.HighAvailability;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.Fingerprint;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/** The operation of a step: either a single API call for a guest, or a {@link Work}. */
public sealed interface Operation permits Operation.Call, Work {

  /** Returns the guest's VMID; 0 for an operation on a node. */
  int vmid();

  /** Like {@link #vmid}, but also the guest that a part of a node's work moves, stops or starts. */
  default int guest() {
    return vmid();
  }

  /** Returns the object that the operation acts on. */
  default Address address() {
    return Address.guest(vmid());
  }

  /** Returns the source of a clone, or the guest that gets a disk; 0 if there is no such guest. */
  default int secondGuest() {
    return switch (this) {
      case Clone clone -> clone.source();
      case HandOver handOver -> handOver.to();
      default -> 0;
    };
  }

  /** True if the guest doesn't exist yet. */
  default boolean makesGuest() {
    return this instanceof Create || this instanceof Clone;
  }

  /**
   * True if the operation destroys an existing guest and its disks, even if a restored guest takes
   * its place.
   */
  default boolean destroysGuest() {
    return this instanceof Destroy || (this instanceof Create create && create.overwrites());
  }

  /** True if it starts its guest, or asks HA to. */
  default boolean startsGuest() {
    return this instanceof Start || (this instanceof SetHa ha && ha.starts());
  }

  /** True if the guest is powered off after this operation. */
  default boolean stopsGuest() {
    return this instanceof Shutdown || this instanceof Stop;
  }

  /** A single action on a guest. {@link OperationCalls} converts it to an API call. */
  sealed interface Call extends Operation {
    /**
     * The names of the operations in journals. These names must never change, because existing
     * journals contain them.
     */
    Map<String, Class<? extends Record>> JOURNAL_WORDS =
        Map.ofEntries(
            entry("create", Create.class),
            entry("clone", Clone.class),
            entry("configure", Configure.class),
            entry("resize", Resize.class),
            entry("move-disk", MoveDisk.class),
            entry("disk-options", SetDiskOptions.class),
            entry("hand-over", HandOver.class),
            entry("delete-volume", DeleteVolume.class),
            entry("snapshot", TakeSnapshot.class),
            entry("delete-snapshot", DeleteSnapshot.class),
            entry("rollback", Rollback.class),
            entry("backup", Backup.class),
            entry("remove-backup", RemoveBackup.class),
            entry("start", Start.class),
            entry("shutdown", Shutdown.class),
            entry("stop", Stop.class),
            entry("reboot", Reboot.class),
            entry("migrate", Migrate.class),
            entry("template", ConvertToTemplate.class),
            entry("destroy", Destroy.class),
            entry("pool", SetPool.class),
            entry("ha", SetHa.class),
            entry("remove-ha", RemoveHa.class),
            entry("ha-rule", JoinHaRule.class),
            entry("cloud-init", RegenerateCloudInit.class));

    GuestType type();

    /**
     * True if the call is sent to whichever node the guest is on at the time; false if the call
     * always goes to the node named in the plan.
     */
    default boolean followsGuest() {
      return true;
    }
  }

  /**
   * Creates a guest from a template, an image or a backup, or creates an empty guest.
   *
   * @param parameters the parameters of {@code POST /nodes/N/lxc} or {@code …/qemu}, without {@code
   *     vmid}
   */
  record Create(GuestType type, int vmid, SequencedMap<String, Setting> parameters)
      implements Call {
    public Create {
      parameters = sorted(parameters);
    }

    /** True if the guest is restored from a backup. */
    public boolean restores() {
      return parameters.containsKey("archive") || parameters.containsKey("restore");
    }

    /** True if the VM is started while it is being restored. */
    public boolean restoresLive() {
      return parameters.containsKey("live-restore");
    }

    /** Returns the volume that the guest is made from: its backup, if it is restored. */
    public String backup() {
      Map<String, String> values = Setting.values(parameters);
      return values.getOrDefault("archive", values.getOrDefault("ostemplate", ""));
    }

    /**
     * True if the backup replaces the disks, snapshots and configuration of an existing guest. The
     * guest keeps its HA and replication settings, jobs and permissions.
     */
    public boolean overwrites() {
      return restores() && parameters.containsKey("force");
    }
  }

  /**
   * Clones a guest. The step runs on the source guest's node.
   *
   * @param target another node for the clone, which requires shared storage; null for the same node
   * @param storage the storage for a full clone; null to keep the source's storages
   * @param format file format for the disks of a VM's full clone; null to keep the source's format
   * @param snapshot the source's snapshot to copy; null for its present state
   * @param description null to keep the source's
   */
  record Clone(
      GuestType type,
      int vmid,
      int source,
      boolean full,
      String name,
      @Nullable String target,
      @Nullable String storage,
      @Nullable String format,
      @Nullable String pool,
      @Nullable String snapshot,
      @Nullable String description)
      implements Call {}

  /**
   * Changes config keys. The call includes the config's digest.
   *
   * @param revert keys whose pending change is cancelled first, in a separate call, because Proxmox
   *     can't cancel and change a key in the same call
   */
  record Configure(
      GuestType type,
      int vmid,
      SequencedMap<String, Setting> set,
      SortedSet<String> delete,
      SortedSet<String> revert)
      implements Call {
    public Configure {
      set = sorted(set);
      delete = Collections.unmodifiableSortedSet(new TreeSet<>(delete));
      revert = Collections.unmodifiableSortedSet(new TreeSet<>(revert));
    }

    public Configure(
        GuestType type, int vmid, SequencedMap<String, Setting> set, SortedSet<String> delete) {
      this(type, vmid, set, delete, new TreeSet<>());
    }

    public static Configure reverting(GuestType type, int vmid, SortedSet<String> keys) {
      return new Configure(type, vmid, new TreeMap<>(), new TreeSet<>(), keys);
    }
  }

  /**
   * Grows a disk.
   *
   * @param bytes the disk's new size
   */
  record Resize(GuestType type, int vmid, String disk, long bytes) implements Call {}

  /**
   * Moves a disk to another storage. The old volume is kept as {@code unusedN}.
   *
   * @param format file format for a VM's disk; null to keep the current one
   */
  record MoveDisk(GuestType type, int vmid, String disk, String storage, @Nullable String format)
      implements Call {}

  /**
   * Changes options of a disk. An earlier step may rename the disk's volume, so the complete value
   * is only built right before the call ({@link #on}).
   *
   * @param options the options by name, as in the disk's property string
   * @param without options to remove
   */
  record SetDiskOptions(
      GuestType type,
      int vmid,
      String disk,
      SortedMap<String, String> options,
      SortedSet<String> without)
      implements Call {
    public SetDiskOptions {
      options = Collections.unmodifiableSortedMap(new TreeMap<>(options));
      without = Collections.unmodifiableSortedSet(new TreeSet<>(without));
    }

    /**
     * Builds the operation that changes the disk's options, based on the current config; null if
     * the disk doesn't exist.
     */
    public @Nullable Configure on(GuestConfig config) {
      String present = config.next(disk);
      GuestKey key = GuestKeys.of(type).find(disk);
      if (present == null || key == null) {
        return null;
      }
      PropertyString text = PropertyString.parseLeniently(key, present);
      for (String option : without) {
        text = text.with(option, null);
      }
      for (var option : options.entrySet()) {
        text = text.with(option.getKey(), option.getValue());
      }
      return named(text.print());
    }

    /** Returns the change with a placeholder for the volume, for display only. */
    public Configure shown() {
      var text = new StringBuilder("VOLUME");
      options.forEach((name, value) -> text.append(',').append(name).append('=').append(value));
      return named(text.toString());
    }

    private Configure named(String text) {
      var set = new TreeMap<String, Setting>();
      set.put(disk, Setting.of(text));
      return new Configure(type, vmid, set, new TreeSet<>());
    }
  }

  /**
   * Moves a disk with its data to another guest of the same type on the same node.
   *
   * @param to the VMID of the other guest, which gets the disk under the same key
   */
  record HandOver(GuestType type, int vmid, String disk, int to) implements Call {}

  /** Permanently deletes the volume of an {@code unusedN} key. */
  record DeleteVolume(GuestType type, int vmid, String key) implements Call {
    /**
     * A container's key counts as an option (pve-container, {@code check_ct_modify_config_perm}).
     */
    public static RequiredPrivileges privilege(GuestType type, int vmid) {
      return type == GuestType.LXC
          ? RequiredPrivileges.on("/vms/" + vmid, "delete an unused volume", "VM.Config.Options")
          : RequiredPrivileges.on("/vms/" + vmid, "change its disks", "VM.Config.Disk");
    }
  }

  record TakeSnapshot(GuestType type, int vmid, String name, String description) implements Call {}

  /**
   * @param force true to delete it even if an earlier task was interrupted
   */
  record DeleteSnapshot(GuestType type, int vmid, String name, boolean force) implements Call {}

  record Rollback(GuestType type, int vmid, String name) implements Call {}

  /**
   * Creates a compressed backup and keeps all older ones. The new backup is protected, so that the
   * storage's retention settings don't count it. Otherwise, Proxmox could delete older backups or
   * refuse to create the new one.
   *
   * @param mode {@code snapshot}, {@code suspend} or {@code stop}
   * @param options further options of vzdump, taken from the guest's job; null for none
   */
  record Backup(
      GuestType type,
      int vmid,
      String storage,
      String mode,
      String notes,
      @Fingerprint.Omitted @Nullable SortedMap<String, String> options)
      implements Call {
    public Backup {
      options =
          options == null || options.isEmpty()
              ? null
              : Collections.unmodifiableSortedMap(new TreeMap<>(options));
    }
  }

  /**
   * Deletes a backup.
   *
   * @param release true to only remove the backup's protection, which is required before it can be
   *     deleted
   */
  record RemoveBackup(GuestType type, int vmid, String volume, boolean release) implements Call {
    @Override
    public boolean followsGuest() {
      return false;
    }
  }

  record Start(GuestType type, int vmid) implements Call {}

  /**
   * Shuts the guest down.
   *
   * @param timeoutSeconds time after which the shutdown fails; the guest is not forcibly powered
   *     off
   */
  record Shutdown(GuestType type, int vmid, int timeoutSeconds) implements Call {}

  /** Powers the guest off. */
  record Stop(GuestType type, int vmid) implements Call {}

  record Reboot(GuestType type, int vmid, int timeoutSeconds) implements Call {}

  /**
   * @param running true if the guest is running: a VM is migrated live, a container is restarted
   * @param storages for a local storage, the one that takes all its volumes on the target; other
   *     volumes keep their storage
   */
  record Migrate(
      GuestType type, int vmid, String target, boolean running, SortedMap<String, String> storages)
      implements Call {
    public Migrate {
      storages = Collections.unmodifiableSortedMap(new TreeMap<>(storages));
    }

    public Migrate(GuestType type, int vmid, String target, boolean running) {
      this(type, vmid, target, running, new TreeMap<>());
    }

    /** Returns the storage that a volume changes to; null if it keeps its own. */
    public @Nullable String newStorage(GuestDisk disk) {
      String present = disk.storage();
      boolean medium = disk.setting() instanceof DiskSetting.CdRom(DiskSetting.CdRom.Image _, _);
      return present == null || medium ? null : storages.get(present);
    }

    /**
     * Returns the volumes that change their storage, including unused ones and cloud-init drives.
     */
    public List<GuestDisk> carried(@Nullable GuestConfig config) {
      return config == null
          ? List.of()
          : config.values().entrySet().stream()
              .filter(one -> DiskSetting.isDisk(type, one.getKey()))
              .map(one -> GuestDisk.read(type, one.getKey(), one.getValue()))
              .filter(disk -> newStorage(disk) != null)
              .toList();
    }
  }

  record ConvertToTemplate(GuestType type, int vmid) implements Call {}

  /**
   * Destroys the guest and its volumes, and removes it from jobs and HA.
   *
   * @param keepJobs true to leave its VMID in backup jobs, which Proxmox refuses for a guest with
   *     HA or replication
   * @param stillWanted true if the guest stays declared, and counts as lost rather than removed
   */
  record Destroy(GuestType type, int vmid, boolean keepJobs, boolean stillWanted) implements Call {
    public Destroy(GuestType type, int vmid, boolean keepJobs) {
      this(type, vmid, keepJobs, false);
    }

    public Destroy(GuestType type, int vmid) {
      this(type, vmid, false);
    }

    public boolean purges() {
      return !keepJobs;
    }
  }

  /**
   * @param pool null to remove it from the pool {@code from}
   */
  record SetPool(GuestType type, int vmid, @Nullable String pool, @Nullable String from)
      implements Call {}

  /**
   * @param exists true if the guest is already an HA resource
   * @param further settings that no entry declares, such as the comment that an undo restores
   */
  record SetHa(
      GuestType type,
      int vmid,
      HighAvailability ha,
      boolean exists,
      SortedMap<String, String> further)
      implements Call {
    public SetHa {
      further = Collections.unmodifiableSortedMap(new TreeMap<>(further));
    }

    public SetHa(GuestType type, int vmid, HighAvailability ha, boolean exists) {
      this(type, vmid, ha, exists, new TreeMap<>());
    }

    /**
     * True if HA starts the guest as a result of this operation. New HA resources are {@code
     * started} by default.
     */
    public boolean starts() {
      return ha.state() == null ? !exists : List.of("started", "enabled").contains(ha.state());
    }

    /** True if HA shuts the guest down as a result of this operation. */
    public boolean stops() {
      return ha.state() != null && List.of("stopped", "disabled").contains(ha.state());
    }
  }

  /** Removes the guest from HA. */
  record RemoveHa(GuestType type, int vmid) implements Call {}

  /**
   * Adds the guest to an HA rule.
   *
   * @param ruleType {@code node-affinity} or {@code resource-affinity}
   * @param services all resources of the rule, including this one
   */
  record JoinHaRule(GuestType type, int vmid, String rule, String ruleType, List<String> services)
      implements Call {
    public JoinHaRule {
      services = List.copyOf(services);
    }
  }

  /** Regenerates a VM's cloud-init drive. */
  record RegenerateCloudInit(GuestType type, int vmid) implements Call {}

  private static SequencedMap<String, Setting> sorted(SequencedMap<String, Setting> settings) {
    return Collections.unmodifiableSequencedMap(new TreeMap<>(settings));
  }
}
