package pivm.engine.kinds.guest.change;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.Balloon;
import pivm.engine.kinds.guest.compare.BootOrder;
import pivm.engine.kinds.guest.compare.CloudInitDrive;
import pivm.engine.kinds.guest.compare.KeyDifference;
import pivm.engine.kinds.guest.compare.PinnedMachine;
import pivm.engine.kinds.guest.compare.RawLineComparison;
import pivm.engine.kinds.guest.compare.StepChain;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.MachineVersion;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.Size;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.MarkedNote;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.DiskReach;
import pivm.engine.rails.backup.PassedDisks;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.schema.ApplyRule;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/** Plans the steps that bring an existing guest's config in line with its entry. */
final class ConfigSteps {
  private final DesiredGuest desired;
  private final GuestConfig config;
  private final Inventory inventory;
  private final StepChain chain;
  private final Consumer<MarkedNote> notes;

  /** True if the guest is running when the steps are applied. */
  private boolean running;

  /** False once a shutdown has applied the pending values. */
  private boolean stillPending = true;

  ConfigSteps(
      DesiredGuest desired,
      GuestConfig config,
      Inventory inventory,
      StepChain chain,
      Consumer<MarkedNote> notes) {
    this.desired = desired;
    this.config = config;
    this.inventory = inventory;
    this.chain = chain;
    this.notes = notes;
  }

  /**
   * Cancels pending removals before the guest stops, since Proxmox would carry them out when it
   * stops. A disk is sent again, because the ids of such plans must stay the same. Only root may do
   * that with a bind mount, so for others its removal is reverted.
   */
  void keep(List<KeyDifference> differences) {
    var retained = new TreeMap<String, Setting>();
    var paths = new TreeSet<String>();
    for (KeyDifference difference : differences) {
      if (difference instanceof KeyDifference.Keep(String key, String text, var _)) {
        notes.accept(MarkedNote.of("the pending removal of " + key + " is cancelled"));
        if (desired.type() == GuestType.LXC
            && !inventory.rights().everything()
            && GuestDisk.read(desired.type(), key, text).isPath()) {
          paths.add(key);
        } else {
          retained.put(key, Setting.of(text));
        }
      }
    }
    if (!paths.isEmpty()) {
      chain.add(
          "keep",
          Operation.Configure.reverting(desired.type(), desired.vmid(), paths),
          ChangeEffect.NONE);
    }
    if (!retained.isEmpty()) {
      send(retained, new TreeSet<>(), ChangeEffect.NONE, 0);
    }
  }

  /**
   * Adds the steps for all differences except {@link KeyDifference.Keep}.
   *
   * @param runs true if the guest will be running by then
   * @param stopped true if the guest was stopped for changes that require it
   */
  void change(List<KeyDifference> all, boolean runs, boolean stopped) {
    running = runs;
    List<KeyDifference> differences = leaveOutPassedDisks(all);
    grow(differences, true);
    SortedMap<String, Setting> last = setAndDelete(differences);
    grow(differences, false);
    var storageLanes = new StorageLanes(inventory, chain.node());
    for (KeyDifference difference : differences) {
      switch (difference) {
        case KeyDifference.Move move ->
            move(move.key(), move.storage(), move.format(), move.effect(), storageLanes);
        case KeyDifference.NeedsStop stop when stop.key().equals(GuestConfig.RAW) -> {
          if (!running) {
            RawLineComparison.write(desired, RawLines.own(config), chain);
          }
        }
        case KeyDifference.NeedsStop stop -> {
          String target = stop.fields().getFirst().to();
          if (stopped && target != null) {
            move(stop.key(), target, null, ChangeEffect.NONE, storageLanes);
          }
        }
        case KeyDifference.Purge purge ->
            chain.add(
                "delete-" + purge.key(),
                new Operation.DeleteVolume(desired.type(), desired.vmid(), purge.key()),
                ChangeEffect.NONE);
        case KeyDifference.Grow _,
            KeyDifference.Set _,
            KeyDifference.Keep _,
            KeyDifference.Options _,
            KeyDifference.Delete _,
            KeyDifference.Waiting _,
            KeyDifference.Reported _,
            KeyDifference.Impossible _ -> {}
      }
    }
    optionsOfMoved(differences);
    if (!last.isEmpty()) {
      chain.add(
          "protect",
          new Operation.Configure(desired.type(), desired.vmid(), last, new TreeSet<>()),
          running ? ChangeEffect.LIVE : ChangeEffect.NONE);
    }
    regenerateCloudInit(differences);
  }

  /**
   * Sets {@code backup=0} on large passed disks ahead of other changes, whose safety backup would
   * otherwise copy them. Returns the differences that are left.
   */
  private List<KeyDifference> leaveOutPassedDisks(List<KeyDifference> differences) {
    ObservedGuest guest = inventory.guest(desired.vmid());
    var disks = new TreeMap<String, Setting>();
    List<KeyDifference> others = new ArrayList<>();
    for (KeyDifference one : differences) {
      if (guest != null
          && one instanceof KeyDifference.Set set
          && PassedDisks.leavesOut(guest, set.key(), set.setting())) {
        disks.put(set.key(), set.setting());
      } else {
        others.add(one);
      }
    }
    if (disks.isEmpty() || needNoStep(others)) {
      return differences;
    }
    chain.add(
        Step.LEAVE_OUT,
        new Operation.Configure(desired.type(), desired.vmid(), disks, new TreeSet<>()),
        running ? ChangeEffect.LIVE : ChangeEffect.NONE);
    return others;
  }

  private static boolean needNoStep(List<KeyDifference> differences) {
    return differences.stream()
        .allMatch(
            one -> one instanceof KeyDifference.Waiting || one instanceof KeyDifference.Reported);
  }

  /**
   * Sends a container's name again if nothing else is sent before its restart. Proxmox then looks
   * for its devices, so one that is gone fails this step, and not the start (pve-container,
   * src/PVE/LXC.pm {@code update_lxc_config}).
   */
  void checkDevices(List<KeyDifference> differences) {
    Predicate<String> device = key -> key.matches("dev\\d+");
    String name = config.next("hostname");
    // Proxmox looks for the current devices, which a restart may be about to replace.
    if (name != null
        && config.values().keySet().stream().anyMatch(device)
        && config.pending().keySet().stream().noneMatch(device)
        && inventory.rights().has("/vms/" + desired.vmid(), "VM.Config.Network")
        && needNoStep(differences)) {
      var same = new TreeMap<>(Map.of("hostname", Setting.of(name)));
      chain.add(
          Step.DEVICE_CHECK,
          new Operation.Configure(desired.type(), desired.vmid(), same, new TreeSet<>()),
          ChangeEffect.NONE);
    }
  }

  /**
   * If a disk's options change as well, the disk is grown first, because the config value that sets
   * the options also includes the disk's size.
   */
  private void grow(List<KeyDifference> differences, boolean withOptions) {
    for (KeyDifference difference : differences) {
      if (difference instanceof KeyDifference.Grow grow
          && withOptions == has(differences, KeyDifference.Set.class, grow.key())) {
        chain.add(
            "grow-" + grow.key(),
            growth(grow, differences),
            running ? grow.effect() : ChangeEffect.NONE);
        if (stillPending && growth(grow, differences) instanceof Operation.Resize) {
          sizePending(grow.key(), grow.bytes(), differences);
        }
      }
    }
  }

  /** Keeps a pending value from bringing back the size that its disk had then. */
  void keepSizes(List<KeyDifference> differences) {
    for (String key : config.pending().keySet()) {
      DiskSetting.Attach now =
          GuestDisk.isDisk(desired.type(), key) ? attached(key, config.value(key)) : null;
      Long bytes = now == null ? null : now.bytes();
      if (bytes != null
          && !has(differences, KeyDifference.Grow.class, key)
          && !has(differences, KeyDifference.Delete.class, key)) {
        sizePending(key, bytes, differences);
      }
    }
  }

  /** Call this after adding a step that shuts the guest down. */
  void afterShutdown() {
    stillPending = false;
  }

  /**
   * Updates the size in a VM's pending value, unless another step sends that value. Proxmox leaves
   * it alone when the disk grows (qemu-server, src/PVE/API2/Qemu.pm {@code resize_vm}). For a
   * container, it reads the size again.
   */
  private void sizePending(String key, long bytes, List<KeyDifference> differences) {
    DiskSetting.Attach next = config.pending().containsKey(key) ? nextOfSameVolume(key) : null;
    Long stale = next == null ? null : next.bytes();
    if (desired.type() == GuestType.QEMU
        && next != null
        && stale != null
        && stale < bytes
        && !has(differences, KeyDifference.Set.class, key)
        && !has(differences, KeyDifference.Move.class, key)) {
      chain.add("size-" + key, sizing(key, next, bytes), ChangeEffect.NONE);
    }
  }

  /**
   * Proxmox doesn't update the config if the volume already has the size (qemu-server,
   * src/PVE/API2/Qemu.pm {@code resize_vm}).
   */
  private Operation growth(KeyDifference.Grow grow, List<KeyDifference> differences) {
    String key = grow.key();
    DiskSetting.Attach disk =
        has(differences, KeyDifference.Keep.class, key)
            ? attached(key, config.value(key))
            : nextOfSameVolume(key);
    return disk != null && storedSize(key) == grow.bytes()
        ? sizing(key, disk, grow.bytes())
        : new Operation.Resize(desired.type(), desired.vmid(), key, grow.bytes());
  }

  private Operation sizing(String key, DiskSetting.Attach disk, long bytes) {
    String sized = new DiskSetting.Attach(disk.volume(), bytes, disk.options()).text();
    return new Operation.Configure(
        desired.type(),
        desired.vmid(),
        new TreeMap<>(Map.of(key, Setting.of(sized))),
        new TreeSet<>());
  }

  /** Returns a disk as it is after the next stop; null if it then lacks its present volume. */
  private DiskSetting.@Nullable Attach nextOfSameVolume(String key) {
    DiskSetting.Attach now = attached(key, config.value(key));
    DiskSetting.Attach next = attached(key, config.next(key));
    return now != null && next != null && now.volume().equals(next.volume()) ? next : null;
  }

  private DiskSetting.@Nullable Attach attached(String key, @Nullable String value) {
    return value != null
            && GuestDisk.read(desired.type(), key, value).setting()
                instanceof DiskSetting.Attach disk
        ? disk
        : null;
  }

  private static boolean has(
      List<KeyDifference> differences, Class<? extends KeyDifference> kind, String key) {
    return differences.stream().anyMatch(one -> kind.isInstance(one) && one.key().equals(key));
  }

  /**
   * Refuses to change a disk whose volume is larger than declared: Proxmox would put the true size
   * into the config, and that can't be met. Returns any other difference unchanged.
   */
  KeyDifference checked(KeyDifference difference) {
    String key = difference.key();
    Long declared =
        switch (difference) {
          case KeyDifference.Grow grow -> grow.bytes();
          case KeyDifference.Move _ -> declaredSize(key);
          case KeyDifference.Set set when keepsVolume(set) -> declaredSize(key);
          default -> null;
        };
    long slack = difference instanceof KeyDifference.Grow ? 0 : Size.MIB;
    return declared != null && storedSize(key) > declared + slack
        ? KeyDifference.Impossible.shrinking(key, declared, storedSize(key))
        : difference;
  }

  private @Nullable Long declaredSize(String key) {
    DiskSetting disk =
        desired.settings().get(key) instanceof Setting.Value(String text)
            ? GuestDisk.read(desired.type(), key, text).setting()
            : null;
    return disk == null || DiskSetting.isFirmware(key) ? null : disk.bytes();
  }

  private boolean keepsVolume(KeyDifference.Set set) {
    if (!GuestDisk.isDisk(desired.type(), set.key())
        || !(set.setting() instanceof Setting.Value(String text))) {
      return false;
    }
    DiskSetting.Attach now = attached(set.key(), config.value(set.key()));
    return now != null
        && now.volume().equals(GuestDisk.read(desired.type(), set.key(), text).volume());
  }

  /**
   * Returns the size of a VM's disk as its storage lists it, in bytes; 0 if it isn't known. The
   * config has an outdated one after another guest or a tool has enlarged the volume.
   */
  private long storedSize(String key) {
    String value = config.value(key);
    if (value == null || desired.type() != GuestType.QEMU) {
      return 0;
    }
    GuestDisk disk = GuestDisk.read(desired.type(), key, value);

    // The plan may move the guest first.
    ObservedGuest guest = inventory.guest(desired.vmid());
    Storage.Volume volume =
        disk.storage() == null || guest == null
            ? null
            : DiskReach.listed(disk.volume(), guest.node(), inventory);
    return volume == null || volume.approximate() ? 0 : volume.size();
  }

  private void optionsOfMoved(List<KeyDifference> differences) {
    for (KeyDifference difference : differences) {
      if (difference
          instanceof
          KeyDifference.Options(String key, var options, var without, ChangeEffect effect, _)) {
        chain.add(
            "options-" + key,
            new Operation.SetDiskOptions(desired.type(), desired.vmid(), key, options, without),
            effect);
      }
    }
  }

  private void move(
      String key,
      String storage,
      @Nullable String format,
      ChangeEffect effect,
      StorageLanes lanes) {
    chain.add(
        "move-" + key,
        new Operation.MoveDisk(desired.type(), desired.vmid(), key, storage, format),
        effect,
        0,
        lanes.of(storage));
  }

  /** Returns the settings that must wait for the work on disks. */
  private SortedMap<String, Setting> setAndDelete(List<KeyDifference> differences) {
    var set = new TreeMap<String, Setting>();
    var delete = new TreeSet<String>();
    List<FieldChange> touched = new ArrayList<>();
    for (KeyDifference difference : differences) {
      if (difference instanceof KeyDifference.Set change) {
        set.put(change.key(), change.setting());
        touched.addAll(change.fields());
      } else if (difference instanceof KeyDifference.Delete change) {
        delete.add(change.key());
        touched.addAll(change.fields());
      }
    }
    var protection = new DiskProtection(desired, config);
    protection.withoutGivenUp(differences, set, delete);
    SortedMap<String, Setting> last = protection.postponed(differences, set);
    revert(delete);
    if (set.isEmpty() && delete.isEmpty()) {
      return last;
    }
    noteUnusedVolumes(set, differences);
    noteSideEffects(set, delete, touched);
    send(
        set,
        delete,
        running ? KeyDifference.strongest(touched) : ChangeEffect.NONE,
        running ? new MemoryForecast(config).grantedLive(differences) : 0);
    return last;
  }

  /** Says where Proxmox does more, or less, than the new values suggest. */
  private void noteSideEffects(
      SortedMap<String, Setting> set, Set<String> delete, List<FieldChange> fields) {
    if (PinnedMachine.comesWith(set)
        && !delete.contains("machine")
        && MachineVersion.of(config.next("machine")) == null) {
      notes.accept(MarkedNote.of(PinnedMachine.NOTE, MarkedNote.Mark.PROMINENT));
    }
    if (fields.stream()
        .anyMatch(one -> one.path().matches("efidisk0\\.(efitype|pre-enrolled-keys)"))) {
      notes.accept(
          MarkedNote.of(
              "efidisk0 keeps its size and its keys: only a new EFI disk follows efitype and pre-enrolled-keys",
              MarkedNote.Mark.PROMINENT));
    }
  }

  /**
   * A rollback leaves a disk that was added since as an unused volume, while the entry still asks
   * for a new one. Nothing tells whether the two are the same disk.
   */
  private void noteUnusedVolumes(SortedMap<String, Setting> set, List<KeyDifference> differences) {
    var empty = new TreeMap<String, String>();
    var spokenFor = new TreeSet<String>();
    set.forEach((key, setting) -> {
      if (GuestDisk.isDisk(desired.type(), key) && setting instanceof Setting.Value(String text)) {
        GuestDisk disk = GuestDisk.read(desired.type(), key, text);
        spokenFor.add(disk.volume());
        if (disk.setting() instanceof DiskSetting.Allocate(String storage, _, _)) {
          empty.put(key, storage);
        }
      }
    });
    empty.forEach((key, storage) -> {
      List<String> unused =
          GuestDisk.withUnused(config).stream()
              .filter(disk -> GuestDisk.isUnused(disk.key()) && storage.equals(disk.storage()))
              .filter(disk -> !spokenFor.contains(disk.volume()))
              .filter(disk -> !has(differences, KeyDifference.Purge.class, disk.key()))
              .map(disk -> disk.volume() + " (" + disk.key() + ")")
              .toList();
      if (!unused.isEmpty()) {
        notes.accept(
            MarkedNote.of(
                key
                    + " gets a new, empty volume. To attach an unused one instead, declare it by name: "
                    + String.join(", ", unused),
                MarkedNote.Mark.PROMINENT));
      }
    });
  }

  /**
   * Cancels any pending new value of a container key that is about to be deleted. Deleting a key
   * doesn't remove its pending value (pve-container, src/PVE/LXC/Config.pm, update_pct_config and
   * vmconfig_apply_pending).
   */
  private void revert(SortedSet<String> delete) {
    if (desired.type() != GuestType.LXC || !stillPending) {
      return;
    }
    var waiting = new TreeSet<>(delete);
    waiting.retainAll(config.pending().keySet());
    if (!waiting.isEmpty()) {
      chain.add(
          "revert",
          Operation.Configure.reverting(desired.type(), desired.vmid(), waiting),
          ChangeEffect.NONE);
      delete.removeIf(key -> config.value(key) == null);
    }
  }

  private void send(
      SortedMap<String, Setting> set, SortedSet<String> delete, ChangeEffect effect, long memory) {
    Balloon.removeFirst(desired, config, set, delete, chain);
    if (!running) {
      CloudInitDrive.removeFirst(desired, config, set, delete, chain);
    }
    var boot = new BootOrder(desired, config);
    MarkedNote note = boot.note(set, delete);
    if (note != null) {
      notes.accept(note);
    }
    boot.configure(
        set,
        delete,
        effect,
        memory,
        new StorageLanes(inventory, chain.node()).allocated(desired.type(), set),
        chain);
  }

  private void regenerateCloudInit(List<KeyDifference> differences) {
    boolean changed =
        differences.stream()
            .anyMatch(difference ->
                switch (difference) {
                  case KeyDifference.Set set -> isCloudInitKey(set.key());
                  case KeyDifference.Delete delete -> isCloudInitKey(delete.key());
                  default -> false;
                });
    if (changed && running && CloudInitDrive.present(config)) {
      chain.add(
          "cloud-init",
          new Operation.RegenerateCloudInit(desired.type(), desired.vmid()),
          ChangeEffect.NONE);
    }
  }

  private boolean isCloudInitKey(String name) {
    GuestKey key = GuestKeys.of(desired.type()).find(name);
    return key != null && key.apply() == ApplyRule.CLOUD_INIT;
  }
}
