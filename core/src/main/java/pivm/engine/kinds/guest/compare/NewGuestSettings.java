package pivm.engine.kinds.guest.compare;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.boot.SystemImage;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.proxmox.GuestType;

/**
 * The initial settings of a new guest. These are the declared settings, plus sensible defaults for
 * settings that the manifest leaves out.
 */
public final class NewGuestSettings {
  public static final String DEFAULT_STORAGE = "local";

  /** Size of the first disk if none is declared. */
  public static final int DEFAULT_GIB = 8;

  private NewGuestSettings() {}

  public static SortedMap<String, Setting> of(DesiredGuest guest) {
    return of(guest, null);
  }

  /** True if the first disk is created on a storage that PIVM chooses. */
  public static boolean choosesStorage(DesiredGuest guest) {
    String key = guest.type() == GuestType.LXC ? "rootfs" : "scsi0";
    return guest.defaultStorage() == null
        && !guest.settings().containsKey(key)
        && of(guest).containsKey(key);
  }

  /**
   * @param chosen storage of the first disk if none is declared; null for Proxmox's first storage
   */
  public static SortedMap<String, Setting> of(DesiredGuest guest, @Nullable String chosen) {
    var settings = new TreeMap<String, Setting>(guest.settings());
    settings.values().removeIf(Setting.Unset.class::isInstance);
    settings.keySet().removeIf(key -> key.startsWith("unused"));
    rootDisk(guest, chosen, settings);
    if (guest.type() == GuestType.QEMU) {
      medium(guest, settings);
      controller(guest, settings);
      cpu(guest, settings);
    }
    return settings;
  }

  private static void rootDisk(
      DesiredGuest guest, @Nullable String chosen, SortedMap<String, Setting> settings) {
    String key = guest.type() == GuestType.LXC ? "rootfs" : "scsi0";
    if (!(settings.get(key) instanceof Setting.Value)
        && !(guest.settings().get(key) instanceof Setting.Unset)
        && (guest.type() == GuestType.LXC || !declaresDisk(settings))) {
      settings.put(key, Setting.of(defaultDisk(guest, chosen)));
    }
    if (guest.origin() instanceof Origin.DiskImage(String image)
        && settings.get(key) instanceof Setting.Value(String text)
        && DiskSetting.parse(guest.type(), key, text)
            instanceof DiskSetting.Allocate(String storage, Long bytes, var options)) {
      boolean sizeDeclared = guest.settings().containsKey(key) || namesSize(guest);
      settings.put(
          key,
          Setting.of(
              new DiskSetting.Import(storage, sizeDeclared ? bytes : null, image, options).text()));
    }
  }

  private static boolean declaresDisk(Map<String, Setting> settings) {
    return settings.entrySet().stream()
        .anyMatch(entry ->
            entry.getValue() instanceof Setting.Value(String text)
                && isBootDisk(entry.getKey(), text));
  }

  private static boolean isBootDisk(String name, String text) {
    return name.matches("(scsi|virtio|sata|ide)\\d+")
        && !(DiskSetting.parse(GuestType.QEMU, name, text) instanceof DiskSetting.CdRom);
  }

  private static String defaultDisk(DesiredGuest guest, @Nullable String chosen) {
    String storage = guest.defaultStorage();
    if (storage == null) {
      return (chosen == null ? DEFAULT_STORAGE : chosen) + ":" + DEFAULT_GIB;
    }
    return namesSize(guest) ? storage : storage + ":" + DEFAULT_GIB;
  }

  private static boolean namesSize(DesiredGuest guest) {
    String storage = guest.defaultStorage();
    return storage != null && storage.indexOf(':') >= 0 && !storage.endsWith(":");
  }

  /**
   * Puts the ISO image into IDE slot 2, as the Proxmox web interface does, then adds the cloud-init
   * drive.
   */
  private static void medium(DesiredGuest guest, SortedMap<String, Setting> settings) {
    if (guest.origin() instanceof Origin.Iso(String image)
        && settings.values().stream().noneMatch(setting -> names(setting, image))) {
      String slot = CloudInitDrive.freeKey(guest, settings);
      if (slot != null) {
        settings.put(slot, Setting.of(image + ",media=cdrom"));
      }
    }
    boolean declared = CloudInitDrive.isAmong(settings);
    String slot = CloudInitDrive.freeKey(guest, settings);
    String storage = firstDiskStorage(settings);
    if (guest.cloudInitDrive() && !declared && slot != null && storage != null) {
      settings.put(slot, Setting.of(storage + ":cloudinit"));
    }
  }

  private static boolean names(Setting setting, String volume) {
    return setting instanceof Setting.Value(String text) && text.startsWith(volume);
  }

  private static @Nullable String firstDiskStorage(SortedMap<String, Setting> settings) {
    return Setting.values(settings).entrySet().stream()
        .filter(one -> isBootDisk(one.getKey(), one.getValue()))
        .flatMap(one ->
            Stream.ofNullable(
                DiskSetting.parse(GuestType.QEMU, one.getKey(), one.getValue()).storage()))
        .findFirst()
        .orElse(null);
  }

  /**
   * Proxmox's default controller is a slow model from the 1990s, kept for compatibility with old
   * guests.
   */
  private static void controller(DesiredGuest guest, SortedMap<String, Setting> settings) {
    boolean scsi =
        settings.entrySet().stream()
            .anyMatch(entry ->
                entry.getKey().matches("scsi\\d+") && entry.getValue() instanceof Setting.Value);
    if (scsi && !guest.settings().containsKey("scsihw")) {
      settings.put("scsihw", Setting.of("virtio-scsi-single"));
    }
    if (guest.cloudInitDrive() && !guest.settings().containsKey("ostype")) {
      settings.put("ostype", Setting.of("l26"));
    }
  }

  /** Proxmox's default CPU type is too old for some systems. */
  private static void cpu(DesiredGuest guest, SortedMap<String, Setting> settings) {
    SystemImage image =
        switch (guest.origin()) {
          case Origin.DiskImage(String volume) -> SystemImage.of(volume);
          case Origin.Iso(String volume) -> SystemImage.of(volume);
          default -> null;
        };
    if (image != null
        && !guest.settings().containsKey("cpu")
        && !guest.settings().containsKey("arch")
        && image.cpuLevel() > 1) {
      settings.put("cpu", Setting.of(image.cpuType()));
    }
  }
}
