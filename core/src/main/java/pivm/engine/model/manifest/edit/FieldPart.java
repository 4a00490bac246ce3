package pivm.engine.model.manifest.edit;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.engine.model.manifest.DeclaredField;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Size;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/** Sets one property of a field whose value is a Proxmox property string: {@code net0.tag=20}. */
final class FieldPart {
  private static final Pattern PART =
      Pattern.compile(
          "(net\\d+|storage|cpu|memory|options\\.\\w+|cloud_init\\.ipconfig\\d+)\\.([\\w-]+)=(.*)");

  private static final Pattern DISK_SIZE =
      Pattern.compile(
          "(storage|options\\.(?:scsi|virtio|sata|ide|mp)\\d+)=([\\d.]+ ?[KMGTiB]*)",
          Pattern.CASE_INSENSITIVE);
  private static final Pattern NO_SIZE =
      Pattern.compile(
          "(storage|options\\.(?:rootfs|(?:scsi|virtio|sata|ide|mp)\\d+))=([\\w.-]+:)(?!cloudinit)([A-Za-z ]*)(?!.*,size=)(?:,.*)?");

  private static final Pattern CLOUD_INIT =
      Pattern.compile(
          "(?s)options\\.(ciuser|cicustom|sshkeys|nameserver|searchdomain|ipconfig\\d+)([.=].*)");
  private static final Pattern ADDRESS = Pattern.compile("net(\\d+)\\.((?:ip|gw)6?=.*)");
  private static final List<String> STORAGE = List.of("storage");

  /** True if the field's full form depends on what a guest declares. */
  static boolean dependsOnEntry(String field) {
    return hasPart(field) || CLOUD_INIT.matcher(field).matches();
  }

  static boolean hasPart(String field) {
    return PART.matcher(field).matches() || DISK_SIZE.matcher(field).matches();
  }

  /**
   * Returns the whole field with the part changed; other fields are returned unchanged.
   *
   * @param text the manifest's text
   * @throws IllegalArgumentException if the guest doesn't declare the field
   */
  static String toFullField(String text, int vmid, String typed) {
    requireSize(text, vmid, typed);
    Matcher size = DISK_SIZE.matcher(typed);
    String field =
        size.matches() ? size.replaceFirst("$1.size=$2") : inCloudInit(text, vmid, typed);
    if (field.matches("options\\.(rootfs|scsi0)=.+")
        && FieldSource.of(text, vmid, STORAGE) != null) {
      // The entry declares this disk under its other name.
      DesiredGuest entry = ManifestReader.read("", text).value().guest(vmid);
      if (entry != null
          && field.startsWith("options." + DeclaredField.key(entry.type(), STORAGE))) {
        return "storage" + field.substring(field.indexOf('='));
      }
    }
    Matcher part = PART.matcher(field);
    DesiredGuest guest = part.matches() ? ManifestReader.read("", text).value().guest(vmid) : null;
    if (guest == null) {
      return field;
    }
    String name = part.group(1);
    List<String> path = List.of(name.split("\\."));
    String keyName = DeclaredField.key(guest.type(), path);
    GuestKey key = GuestKeys.of(guest.type()).find(keyName);
    if (key == null || key.parts().isEmpty()) {
      return field;
    }
    String declared = DeclaredField.declaredValue(guest, path);
    if (declared == null || declared.isEmpty()) {
      throw new IllegalArgumentException(
          "guest "
              + vmid
              + " doesn't declare "
              + name
              + "; write the whole value: "
              + name
              + (DiskSetting.isDisk(guest.type(), keyName)
                  ? "=STORAGE:SIZE,… with all its options"
                  : "=PART=VALUE,…"));
    }
    String value = part.group(3);
    boolean placed =
        DiskSetting.isDisk(guest.type(), keyName) && part.group(2).matches("size|storage");
    if (!(placed || key.parts().containsKey(part.group(2))) || value.contains(",")) {
      throw new IllegalArgumentException(
          field
              + " is not a part of "
              + name
              + ", which has "
              + String.join(", ", key.parts().keySet()));
    }
    if (DiskSetting.isDisk(guest.type(), keyName)) {
      boolean asStorage =
          keyName.equals(DeclaredField.key(guest.type(), STORAGE))
              && FieldSource.of(text, vmid, STORAGE) != null;
      return (asStorage ? "storage" : "options." + keyName)
          + "="
          + (placed
              ? placed(
                  DiskSetting.parse(guest.type(), keyName, declared), part.group(2), value, name)
              : disk(declared, part.group(2), value, name));
    }
    PropertyString changed =
        PropertyString.parseLeniently(key, declared)
            .with(part.group(2), value.isEmpty() ? null : value);
    // A gateway goes with its static address.
    if (part.group(2).matches("ip6?") && value.matches("|dhcp|auto|manual")) {
      changed = changed.with(part.group(2).replace("ip", "gw"), null);
    }
    return name + "=" + changed.print();
  }

  /**
   * A word would be taken for a volume's name, and an emptied size would only stop being compared.
   * Without a size, another storage takes the disk as it is.
   */
  private static void requireSize(String text, int vmid, String typed) {
    Matcher disk = NO_SIZE.matcher(typed);
    if (!disk.matches()) {
      return;
    }
    DesiredGuest guest = ManifestReader.read("", text).value().guest(vmid);
    List<String> path = List.of(disk.group(1).split("\\."));
    String declared = guest == null ? "" : String.valueOf(DeclaredField.declaredValue(guest, path));
    if (disk.group(3).isBlank()
        ? declared.matches(Pattern.quote(disk.group(2)) + "\\d.*")
        : !declared.startsWith(disk.group(2) + disk.group(3))) {
      throw new IllegalArgumentException(typed + DiskSetting.NO_NUMBER);
    }
  }

  /** A manifest writes a disk's volume and size in a form of its own, which is left as it is. */
  private static String disk(String declared, String part, String value, String name) {
    if (Set.of("file", "volume").contains(part)) {
      throw new IllegalArgumentException(
          "the "
              + part
              + " of a disk can't be set on its own; write the whole value: "
              + name
              + "=STORAGE:SIZE,…");
    }
    var parts = new ArrayList<>(List.of(declared.split(",")));
    parts.removeIf(one -> one.startsWith(part + "="));
    if (!value.isEmpty()) {
      parts.add(part + "=" + value);
    }
    return String.join(",", parts);
  }

  /** Changes the size or the storage of a disk. */
  private static String placed(DiskSetting disk, String part, String value, String name) {
    DiskSetting changed =
        part.equals("size") ? disk.withSize(Size.parse(value)) : disk.onStorage(value);
    if (changed == null) {
      throw new IllegalArgumentException(
          name + " is not a disk on a storage, so it has no " + part);
    }
    return changed.text();
  }

  /** Moves a VM's field to {@code cloud_init} if the entry declares it there. */
  private static String inCloudInit(String text, int vmid, String typed) {
    Matcher address = ADDRESS.matcher(typed);
    DesiredGuest guest =
        address.matches() ? ManifestReader.read("", text).value().guest(vmid) : null;
    String field =
        guest != null && guest.type() == GuestType.QEMU
            ? address.replaceFirst("options.ipconfig$1.$2")
            : typed;
    Matcher key = CLOUD_INIT.matcher(field);
    if (!key.matches()) {
      return field;
    }
    String name = key.group(1).replace("ciuser", "user");
    return FieldSource.of(text, vmid, List.of("cloud_init", name)) == null
        ? field
        : "cloud_init." + name + key.group(2);
  }

  private FieldPart() {}
}
