package pivm.engine.kinds.guest.compare;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldSelection;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** Finds a VM's cloud-init drive, or a free slot for a new one. */
public final class CloudInitDrive {
  /** Prefers IDE slot 2, as the Proxmox web interface does. */
  private static final List<String> SLOTS = List.of("ide2", "ide0", "ide1", "ide3");

  private CloudInitDrive() {}

  /** True if the config has a cloud-init drive, or will have one after the guest's next stop. */
  public static boolean present(GuestConfig config) {
    return !keys(config.nextValues()).isEmpty();
  }

  /** Returns the keys of the cloud-init drives among a VM's values. */
  public static List<String> keys(Map<String, String> values) {
    return values.keySet().stream().filter(key -> is(key, values.get(key))).toList();
  }

  /**
   * Returns the keys of the drives that go because the entry turns cloud-init off. A slot stays if
   * another device is pending for it.
   */
  public static List<String> unwanted(DesiredGuest desired, GuestConfig config) {
    return desired.surplusDrive() == DesiredGuest.SurplusDrive.KEEP
        ? List.of()
        : Stream.concat(keys(config.values()).stream(), keys(config.nextValues()).stream())
            .distinct()
            .filter(key -> config.next(key) == null || is(key, config.next(key)))
            .filter(key -> !desired.settings().containsKey(key) && !desired.ignored().contains(key))
            .toList();
  }

  /**
   * If a stopped VM's drive moves to another slot, gives its removal a step of its own, and takes
   * that out of {@code delete}.
   */
  public static void removeFirst(
      DesiredGuest vm,
      GuestConfig config,
      Map<String, Setting> set,
      Set<String> delete,
      StepChain chain) {
    var old = new TreeSet<>(keys(config.values()));
    old.retainAll(delete);
    if (!old.isEmpty() && !keys(Setting.values(set)).isEmpty()) {
      delete.removeAll(old);
      chain.add(
          "remove-cloud-init",
          new Operation.Configure(vm.type(), vm.vmid(), new TreeMap<>(), old),
          ChangeEffect.NONE);
    }
  }

  /** Says that the entry both turns cloud-init off and declares its drive; null if it doesn't. */
  public static @Nullable String contradiction(DesiredGuest desired, FieldSelection requested) {
    if (desired.surplusDrive() == DesiredGuest.SurplusDrive.KEEP) {
      return null;
    }
    return keys(Setting.values(desired.settings())).stream()
        .filter(key ->
            RequestedEntry.isWhole(requested)
                || requested.has(GuestValues.CLOUD_INIT)
                || requested.has(key))
        .findFirst()
        .map(
            "cloud_init.enable is false, which contradicts the cloud-init drive in options.%s; set enable to true to keep the drive, or remove %<s from the entry"
                ::formatted)
        .orElse(null);
  }

  /** True if one of the settings declares a cloud-init drive. */
  static boolean isAmong(Map<String, Setting> settings) {
    return settings.entrySet().stream()
        .anyMatch(
            one -> one.getValue() instanceof Setting.Value(String text) && is(one.getKey(), text));
  }

  /** True if the given VM config value describes a cloud-init drive. */
  static boolean is(String name, @Nullable String text) {
    if (text == null || !DiskSetting.isDisk(GuestType.QEMU, name)) {
      return false;
    }
    return DiskSetting.read(GuestType.QEMU, name, text)
        instanceof DiskSetting.CdRom(DiskSetting.CdRom.CloudInit _, _);
  }

  /** Returns a free IDE slot of an existing guest; null if all are taken. */
  static @Nullable String freeKey(DesiredGuest desired, GuestConfig config) {
    return SLOTS.stream()
        .filter(slot -> !desired.settings().containsKey(slot))
        .filter(slot -> config.next(slot) == null)
        .findFirst()
        .orElse(null);
  }

  /** Returns a free IDE slot of a guest that is about to be created. */
  static @Nullable String freeKey(DesiredGuest desired, Map<String, Setting> settings) {
    return SLOTS.stream()
        .filter(slot -> !desired.settings().containsKey(slot) && !settings.containsKey(slot))
        .findFirst()
        .orElse(null);
  }

  /** The storage of the guest's first disk; null if that disk isn't on a storage. */
  static @Nullable String storage(DesiredGuest desired, GuestConfig config) {
    for (String name : List.of("scsi0", "virtio0", "sata0", "ide0")) {
      String storage = storageOf(name, config.next(name));
      if (storage != null) {
        return storage;
      }
    }
    return desired.settings().get("scsi0") instanceof Setting.Value(String text)
        ? storageOf("scsi0", text)
        : null;
  }

  private static @Nullable String storageOf(String name, @Nullable String text) {
    DiskSetting disk = text == null ? null : DiskSetting.read(GuestType.QEMU, name, text);
    return disk == null || disk instanceof DiskSetting.CdRom ? null : disk.storage();
  }
}
