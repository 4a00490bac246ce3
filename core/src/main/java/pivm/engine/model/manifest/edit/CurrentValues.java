package pivm.engine.model.manifest.edit;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DeclaredField;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.schema.FieldNames;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.ProxmoxWrittenParts;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/**
 * Declares what a guest has before a part of it is edited. A declared value counts as a whole, so
 * adding a tag or enlarging a disk would otherwise remove the other tags or the disk's options.
 */
public final class CurrentValues {
  private CurrentValues() {}

  /** True if a field only makes sense together with the current value. */
  public static boolean isPartial(String field) {
    return EntryFields.isRelative(field) || FieldPart.hasPart(field);
  }

  /** Returns the config keys that the fields edit in part, and that the entry lacks. */
  public static List<String> missing(DesiredGuest entry, List<String> fields) {
    return keys(entry.type(), fields).filter(key -> !entry.settings().containsKey(key)).toList();
  }

  /**
   * True if the fields give the first option to a root disk that is declared by storage and size
   * alone. From then on, the entry manages all its options.
   */
  public static boolean setsFirstDiskOption(DesiredGuest entry, List<String> fields) {
    String disk = rootDisk(entry.type());
    return entry.shortDisk()
        && fields.stream().anyMatch(one -> one.matches(disk + "\\.(?!size=|storage=).*"))
        && fields.stream().noneMatch(one -> one.matches(disk + "=.*,.*"));
  }

  /**
   * Returns the fields that must follow {@linkplain #setsFirstDiskOption such an edit}, so that the
   * disk keeps its other options.
   */
  public static List<String> otherDiskOptions(
      DesiredGuest entry, @Nullable GuestConfig config, List<String> fields) {
    GuestType type = entry.type();
    String name = rootKey(type);
    String value = config == null ? null : config.next(name);
    if (value == null || !setsFirstDiskOption(entry, fields)) {
      return List.of();
    }
    GuestKey key = Objects.requireNonNull(GuestKeys.of(type).find(name));
    var options = new LinkedHashMap<>(DiskSetting.parse(type, name, value).options());
    options.keySet().retainAll(key.parts().keySet());
    options.keySet().removeAll(ProxmoxWrittenParts.of(key));
    options
        .keySet()
        .removeIf(option ->
            fields.stream().anyMatch(one -> one.matches(rootDisk(type) + "\\." + option + "=.*")));
    return options.entrySet().stream()
        .map(one -> "storage." + one.getKey() + "=" + one.getValue())
        .toList();
  }

  /** Returns a pattern for both names of the root disk's field. */
  private static String rootDisk(GuestType type) {
    return "(storage|options\\." + rootKey(type) + ")";
  }

  /** Returns the fields that declare a guest's values for some keys. */
  public static List<String> of(GuestConfig config, List<String> keys) {
    List<String> fields = new ArrayList<>();
    for (String key : keys) {
      String value = config.next(key);
      if (value != null && !value.isBlank()) {
        boolean root = key.equals(rootKey(config.type()));
        fields.add(
            (root ? "storage" : FieldNames.find(key))
                + "="
                + declarable(config.type(), key, value));
      }
    }
    return fields;
  }

  /** Returns the source's values that a clone's fields edit in part, without MAC addresses. */
  public static List<String> forClone(GuestConfig source, List<String> fields) {
    return of(source, keys(source.type(), fields).toList()).stream()
        .map(field ->
            field.startsWith("net")
                ? field.replaceAll(
                    "(?:,hwaddr|,macaddr)?=(?:\\p{XDigit}{2}:){5}\\p{XDigit}{2}(?=,|$)", "")
                : field)
        .toList();
  }

  private static Stream<String> keys(GuestType type, List<String> fields) {
    return fields.stream()
        .filter(CurrentValues::isPartial)
        .flatMap(field -> {
          String name =
              field.substring(0, field.indexOf('=')).replaceFirst("^(options|cloud_init)\\.", "");
          String key =
              DeclaredField.recorded(
                  type,
                  type == GuestType.QEMU
                      ? name.replaceFirst("^net(\\d+)\\.(ip|gw)6?$", "ipconfig$1")
                      : name);
          // A number has no other parts to lose, and cloud_init would declare its key a second
          // time.
          boolean composite =
              FieldPart.hasPart(field) || key.equals("tags") || DiskSetting.isDisk(type, key);
          return composite
                  && !field.startsWith("cloud_init.")
                  && GuestKeys.of(type).find(key) != null
              ? Stream.of(key)
              : Stream.<String>empty();
        })
        .distinct();
  }

  private static String declarable(GuestType type, String key, String value) {
    if (DiskSetting.isDisk(type, key)
        && DiskSetting.parse(type, key, value) instanceof DiskSetting.Attach disk) {
      return new DiskSetting.Allocate(
              Objects.requireNonNull(disk.storage()), disk.bytes(), disk.options())
          .text();
    }
    return value;
  }

  private static String rootKey(GuestType type) {
    return DeclaredField.key(type, List.of("storage"));
  }
}
