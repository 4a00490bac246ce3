package pivm.engine.model.operation;

import static pivm.engine.model.operation.CallFacts.ANY;
import static pivm.engine.model.operation.CallFacts.DISKS;
import static pivm.engine.model.operation.CallFacts.POWER;
import static pivm.engine.model.operation.CallFacts.Trait.ASKS_HA;
import static pivm.engine.model.operation.CallFacts.Trait.HARMLESS;
import static pivm.engine.model.operation.CallFacts.Trait.IGNORES_LOCK;
import static pivm.engine.model.operation.CallFacts.Trait.KEEPS_DATA;
import static pivm.engine.model.operation.CallFacts.Trait.NOTHING_TO_UNDO;
import static pivm.engine.model.operation.CallFacts.Trait.REPEATABLE;
import static pivm.engine.model.operation.CallFacts.UNUSED;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.HighAvailability;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.OperationCalls.Destination;
import pivm.engine.model.plan.DestructiveAction.Kind;
import pivm.engine.model.plan.Fingerprint;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.ApiCall;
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
    return power() == PowerEffect.START || (this instanceof SetHa ha && ha.starts());
  }

  /** True if the guest is powered off after this operation. */
  default boolean stopsGuest() {
    return power() == PowerEffect.STOP;
  }

  /** Work has {@linkplain WorkDescription.Trait traits} for this instead. */
  default PowerEffect power() {
    return PowerEffect.NONE;
  }

  /** Says what is going on, to be shown after the object's name: {@code backing up to pbs-1}. */
  default String activity() {
    return switch (this) {
      case Call call -> call.facts().running();
      case Work work -> work.description().running();
    };
  }

  /**
   * A single API call for a guest. It states its {@link #facts} and its {@link #power} here. A rule
   * only names a call if it needs more than that, such as the values that a call writes.
   */
  sealed interface Call extends Operation {

    GuestType type();

    CallFacts facts();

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
  @JournalName("create")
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

    @Override
    public CallFacts facts() {
      return new CallFacts(
              this, restores() ? "restoring a backup" : "creating", to -> to.create(this))
          .task(restores() ? "qmrestore" : "qmcreate", restores() ? "vzrestore" : "vzcreate")
          .changes(ANY)
          .is(HARMLESS);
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
  @JournalName("clone")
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
      implements Call {
    @Override
    public CallFacts facts() {
      return new CallFacts(this, "copying from " + source, to -> to.copy(this))
          .task("qmclone", "vzclone")
          .changes(ANY)
          .is(HARMLESS);
    }
  }

  /**
   * Changes config keys. The call includes the config's digest.
   *
   * @param revert keys whose pending change is cancelled first, in a separate call, because Proxmox
   *     can't cancel and change a key in the same call
   */
  @JournalName("configure")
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

    @Override
    public CallFacts facts() {
      return new CallFacts(this, "changing settings", to -> to.configure(this))
          .task("qmconfig", "")
          .is(KEEPS_DATA);
    }
  }

  /**
   * Grows a disk.
   *
   * @param bytes the disk's new size
   */
  @JournalName("resize")
  record Resize(GuestType type, int vmid, String disk, long bytes) implements Call {
    @Override
    public CallFacts facts() {
      return new CallFacts(
              this, "growing " + disk + " to " + SpelledNumbers.size(bytes), to -> to.resize(this))
          .task("resize", "resize")
          .needs("change its disks", "VM.Config.Disk")
          .changes(disk)
          .is(HARMLESS);
    }
  }

  /**
   * Moves a disk to another storage. The old volume is kept as {@code unusedN}.
   *
   * @param format file format for a VM's disk; null to keep the current one
   */
  @JournalName("move-disk")
  record MoveDisk(GuestType type, int vmid, String disk, String storage, @Nullable String format)
      implements Call {
    @Override
    public CallFacts facts() {
      return new CallFacts(this, "moving " + disk + " to " + storage, to -> to.moveDisk(this))
          .task("qmmove", "move_volume")
          .needs("move its disks", "VM.Config.Disk")
          .needs(RequiredPrivileges.toUse(storage, "put a disk there"))
          .changes(disk, UNUSED)
          .is(HARMLESS);
    }
  }

  /**
   * Changes options of a disk. An earlier step may rename the disk's volume, so the complete value
   * is only built right before the call ({@link #on}).
   *
   * @param options the options by name, as in the disk's property string
   * @param without options to remove
   */
  @JournalName("disk-options")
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

    @Override
    public CallFacts facts() {
      return new CallFacts(
              this,
              "changing settings",
              _ -> {
                throw new IllegalArgumentException("the volume of " + disk + " is not known yet");
              })
          .task("qmconfig", "")
          .needs("change its disks", "VM.Config.Disk")
          .changes(disk)
          .is(HARMLESS);
    }
  }

  /**
   * Moves a disk with its data to another guest of the same type on the same node.
   *
   * @param to the VMID of the other guest, which gets the disk under the same key
   */
  @JournalName("hand-over")
  record HandOver(GuestType type, int vmid, String disk, int to) implements Call {
    @Override
    public CallFacts facts() {
      return new CallFacts(this, "giving " + disk + " to " + to, giver -> giver.handOver(this))
          .task("qmmove", "move_volume")
          .needs("hand over its disks", "VM.Config.Disk")
          .needs(RequiredPrivileges.on("/vms/" + to, "give it a disk", "VM.Config.Disk"))
          .changes(disk, "boot")
          .is(HARMLESS, KEEPS_DATA);
    }
  }

  /** Permanently deletes the volume of an {@code unusedN} key. */
  @JournalName("delete-volume")
  record DeleteVolume(GuestType type, int vmid, String key) implements Call {
    /**
     * A container's key counts as an option (pve-container, {@code check_ct_modify_config_perm}).
     */
    public static RequiredPrivileges privilege(GuestType type, int vmid) {
      return type == GuestType.LXC
          ? RequiredPrivileges.on("/vms/" + vmid, "delete an unused volume", "VM.Config.Options")
          : RequiredPrivileges.on("/vms/" + vmid, "change its disks", "VM.Config.Disk");
    }

    @Override
    public CallFacts facts() {
      return new CallFacts(
              this, "deleting " + key, to -> to.withDigest(to.put("/config").with("delete", key)))
          .needs(privilege(type, vmid))
          .asks(Kind.DELETE_VOLUME, "delete the volume " + key)
          .changes(key);
    }
  }

  @JournalName("snapshot")
  record TakeSnapshot(GuestType type, int vmid, String name, String description) implements Call {
    @Override
    public CallFacts facts() {
      return new CallFacts(
              this,
              "taking a snapshot",
              to -> to.post("/snapshot").with("snapname", name).with("description", description))
          .task("qmsnapshot", "vzsnapshot")
          .needs("take and remove its snapshots", "VM.Snapshot")
          .is(NOTHING_TO_UNDO, KEEPS_DATA);
    }
  }

  /**
   * @param force true to delete it even if an earlier task was interrupted
   */
  @JournalName("delete-snapshot")
  record DeleteSnapshot(GuestType type, int vmid, String name, boolean force) implements Call {
    @Override
    public CallFacts facts() {
      return new CallFacts(this, "removing an old snapshot", to -> to.deleteSnapshot(this))
          .task("qmdelsnapshot", "vzdelsnapshot")
          .needs("take and remove its snapshots", "VM.Snapshot")
          .changes(UNUSED)
          .is(NOTHING_TO_UNDO, KEEPS_DATA);
    }
  }

  @JournalName("rollback")
  record Rollback(GuestType type, int vmid, String name) implements Call {
    @Override
    public CallFacts facts() {
      return new CallFacts(
              this, "rolling back to " + name, to -> to.post("/snapshot/" + name + "/rollback"))
          .done("rolled back to " + name)
          .task("qmrollback", "vzrollback")
          .needs("roll it back", "VM.Snapshot", "VM.Snapshot.Rollback")
          .changes(ANY);
    }
  }

  /**
   * Creates a compressed backup and keeps all older ones. The new backup is protected, so that the
   * storage's retention settings don't count it. Otherwise, Proxmox could delete older backups or
   * refuse to create the new one.
   *
   * @param mode {@code snapshot}, {@code suspend} or {@code stop}
   * @param options further options of vzdump, taken from the guest's job; null for none
   */
  @JournalName("backup")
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

    @Override
    public CallFacts facts() {
      return new CallFacts(this, "backing up to " + storage, to -> to.backup(this))
          .task("vzdump", "vzdump")
          .needs("back it up", "VM.Backup")
          .needs(RequiredPrivileges.toUse(storage, "put a backup there"))
          .is(HARMLESS, NOTHING_TO_UNDO);
    }
  }

  /**
   * Deletes a backup.
   *
   * @param release true to only remove the backup's protection, which is required before it can be
   *     deleted
   */
  @JournalName("remove-backup")
  record RemoveBackup(GuestType type, int vmid, String volume, boolean release) implements Call {
    @Override
    public boolean followsGuest() {
      return false;
    }

    @Override
    public CallFacts facts() {
      String task = release ? "" : "imgdel";
      return new CallFacts(this, "removing an old backup", to -> to.removeBackup(this))
          .task(task, task)
          .needs("remove its backups", "VM.Backup")
          .needs(RequiredPrivileges.toUse(storage(), "remove a backup there"))
          .is(REPEATABLE, NOTHING_TO_UNDO);
    }

    public String storage() {
      return volume.substring(0, volume.indexOf(':'));
    }
  }

  @JournalName("start")
  record Start(GuestType type, int vmid) implements Call {
    @Override
    public CallFacts facts() {
      return switching(this, "starting", to -> to.post("/status/start"))
          .task("qmstart", "vzstart", "hastart")
          .is(HARMLESS, KEEPS_DATA, ASKS_HA);
    }

    @Override
    public PowerEffect power() {
      return PowerEffect.START;
    }
  }

  /**
   * Shuts the guest down.
   *
   * @param timeoutSeconds time after which the shutdown fails; the guest is not forcibly powered
   *     off
   */
  @JournalName("shutdown")
  record Shutdown(GuestType type, int vmid, int timeoutSeconds) implements Call {
    @Override
    public CallFacts facts() {
      return switching(
              this,
              "shutting down",
              to -> to.post("/status/shutdown").with("timeout", timeoutSeconds))
          .task("qmshutdown", "vzshutdown", "hastop")
          .is(KEEPS_DATA, ASKS_HA);
    }

    @Override
    public PowerEffect power() {
      return PowerEffect.STOP;
    }
  }

  /** Powers the guest off. */
  @JournalName("stop")
  record Stop(GuestType type, int vmid) implements Call {
    @Override
    public CallFacts facts() {
      return switching(this, "powering off", to -> to.post("/status/stop"))
          .task("qmstop", "vzstop", "hastop")
          .asks(Kind.STOP, "power off immediately")
          .is(KEEPS_DATA, ASKS_HA);
    }

    @Override
    public PowerEffect power() {
      return PowerEffect.STOP;
    }
  }

  @JournalName("reboot")
  record Reboot(GuestType type, int vmid, int timeoutSeconds) implements Call {
    @Override
    public CallFacts facts() {
      return switching(
              this, "restarting", to -> to.post("/status/reboot").with("timeout", timeoutSeconds))
          .done("restarted")
          .task("qmreboot", "vzreboot")
          .is(NOTHING_TO_UNDO, KEEPS_DATA);
    }

    @Override
    public PowerEffect power() {
      return PowerEffect.REBOOT;
    }
  }

  /**
   * @param running true if the guest is running: a VM is migrated live, a container is restarted
   * @param storages for a local storage, the one that takes all its volumes on the target; other
   *     volumes keep their storage
   */
  @JournalName("migrate")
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

    @Override
    public CallFacts facts() {
      String live = running && type == GuestType.QEMU ? ", keeps running" : "";
      CallFacts facts =
          new CallFacts(this, "moving to " + target + live, to -> to.migrate(this))
              .done("moved to " + target)
              .task("qmigrate", "vzmigrate", "hamigrate")
              .needs(RequiredPrivileges.toMove(vmid))
              .changes("node", POWER, DISKS)
              .is(HARMLESS, ASKS_HA);
      for (String storage : storages.values()) {
        facts
            .needs("move its disks", "VM.Config.Disk")
            .needs(RequiredPrivileges.toUse(storage, "put a disk there"));
      }
      return power().restarts() ? facts.asks(Kind.RESTART, "restart on " + target) : facts;
    }

    /** A VM keeps running while it is moved, but a container is restarted. */
    @Override
    public PowerEffect power() {
      return running && type == GuestType.LXC ? PowerEffect.INTERRUPTION : PowerEffect.NONE;
    }
  }

  @JournalName("template")
  record ConvertToTemplate(GuestType type, int vmid) implements Call {
    @Override
    public CallFacts facts() {
      return new CallFacts(this, "becoming a template", to -> to.post("/template"))
          .done("made a template")
          .task("qmtemplate", "vztemplate")
          .needs("make it a template", "VM.Allocate")
          .asks(Kind.TEMPLATE, "make a template")
          .changes("template", DISKS);
    }
  }

  /**
   * Destroys the guest and its volumes, and removes it from jobs and HA.
   *
   * @param keepJobs true to leave its VMID in backup jobs, which Proxmox refuses for a guest with
   *     HA or replication
   * @param stillWanted true if the guest stays declared, and counts as lost rather than removed
   */
  @JournalName("destroy")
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

    @Override
    public CallFacts facts() {
      return new CallFacts(
              this,
              "being destroyed",
              to -> to.delete("").with("purge", purges()).with("destroy-unreferenced-disks", false))
          .task("qmdestroy", "vzdestroy")
          .needs("destroy it", "VM.Allocate");
    }
  }

  /**
   * @param pool null to remove it from the pool {@code from}
   */
  @JournalName("pool")
  record SetPool(GuestType type, int vmid, @Nullable String pool, @Nullable String from)
      implements Call {
    @Override
    public CallFacts facts() {
      var facts = new CallFacts(this, "changing its pool", _ -> OperationCalls.pool(this));
      Stream.of(pool, from)
          .filter(Objects::nonNull)
          .map(RequiredPrivileges::toChangeMembers)
          .forEach(facts::needs);
      return facts
          .needs(RequiredPrivileges.toChangePool(vmid))
          .changes("pool")
          .is(HARMLESS, REPEATABLE, KEEPS_DATA, IGNORES_LOCK);
    }
  }

  /**
   * @param exists true if the guest is already an HA resource
   * @param further settings that no entry declares, such as the comment that an undo restores
   */
  @JournalName("ha")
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

    @Override
    public CallFacts facts() {
      return ofHa(this, _ -> OperationCalls.ha(this))
          .changes("ha\\..+", "power", "node")
          .is(HARMLESS, REPEATABLE, KEEPS_DATA, IGNORES_LOCK);
    }
  }

  /** Removes the guest from HA. */
  @JournalName("remove-ha")
  record RemoveHa(GuestType type, int vmid) implements Call {
    @Override
    public CallFacts facts() {
      return ofHa(
              this,
              _ -> ApiCall.delete("/cluster/ha/resources/" + OperationCalls.serviceId(type, vmid)))
          .changes("ha\\..+")
          .is(HARMLESS, REPEATABLE, IGNORES_LOCK);
    }
  }

  /**
   * Adds the guest to an HA rule.
   *
   * @param ruleType {@code node-affinity} or {@code resource-affinity}
   * @param services all resources of the rule, including this one
   */
  @JournalName("ha-rule")
  record JoinHaRule(GuestType type, int vmid, String rule, String ruleType, List<String> services)
      implements Call {
    public JoinHaRule {
      services = List.copyOf(services);
    }

    @Override
    public CallFacts facts() {
      return ofHa(
              this,
              _ ->
                  ApiCall.put("/cluster/ha/rules/" + rule)
                      .with("type", ruleType)
                      .with("resources", String.join(",", services)))
          .changes("ha\\..+", "power", "node")
          .is(HARMLESS, REPEATABLE, KEEPS_DATA, IGNORES_LOCK);
    }
  }

  /** Regenerates a VM's cloud-init drive. */
  @JournalName("cloud-init")
  record RegenerateCloudInit(GuestType type, int vmid) implements Call {
    @Override
    public CallFacts facts() {
      return new CallFacts(this, "writing cloud-init", to -> to.put("/cloudinit"))
          .needs("write its cloud-init drive", "VM.Config.Cloudinit")
          .is(HARMLESS, REPEATABLE, NOTHING_TO_UNDO);
    }
  }

  /** A disk that was pending removal becomes unused when its guest stops or starts. */
  private static CallFacts switching(
      Call call, String running, Function<Destination, ApiCall> sent) {
    return new CallFacts(call, running, sent)
        .needs(RequiredPrivileges.toSwitch(call.vmid()))
        .changes(POWER, UNUSED);
  }

  private static CallFacts ofHa(Call call, Function<Destination, ApiCall> sent) {
    return new CallFacts(call, "changing HA", sent).needs(RequiredPrivileges.toChangeHa());
  }

  private static SequencedMap<String, Setting> sorted(SequencedMap<String, Setting> settings) {
    return Collections.unmodifiableSequencedMap(new TreeMap<>(settings));
  }
}
