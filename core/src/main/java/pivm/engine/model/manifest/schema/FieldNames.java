package pivm.engine.model.manifest.schema;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.GuestType;
import pivm.proxmox.schema.GuestKeys;

/** Translates the names that plans, qm and pct use for a guest's fields into those of entries. */
public final class FieldNames {
  private static final Map<String, String> SYNONYMS =
      Map.ofEntries(
          Map.entry("name", "hostname"),
          Map.entry("power", "state"),
          Map.entry("disk", "storage"),
          Map.entry("rootfs", "storage"),
          Map.entry("image", "template"),
          Map.entry("ostemplate", "template"),
          Map.entry("ssh-public-keys", "ssh_keys"),
          Map.entry("ram", "memory"),
          Map.entry("vlan", "net0.tag"),
          Map.entry("bridge", "net0.bridge"),
          Map.entry("address", "net0.ip"),
          Map.entry("ip", "net0.ip"),
          Map.entry("gateway", "net0.gw"),
          Map.entry("gw", "net0.gw"));

  /** Words that only probably mean a field, so they are suggested and not accepted. */
  private static final Map<String, String> GUESSES =
      Map.of(
          "cpus",
          "cores",
          "mem",
          "memory",
          "status",
          "state",
          "size",
          "storage",
          "network",
          "net0",
          "notes",
          "options.description",
          "comment",
          "options.description",
          "backup",
          "backup_job",
          "snapshots",
          "keep_snapshots",
          "os",
          "template");

  private FieldNames() {}

  /**
   * Rewrites {@code FIELD=VALUE} with the name that the field has in an entry: {@code tags=web}
   * becomes {@code options.tags=web}. Unknown fields stay as they are.
   */
  public static String assignment(String typed) {
    String[] sides = typed.split("=", 2);
    String name = sides.length < 2 ? null : find(sides[0]);
    if (name == null) {
      return typed;
    }
    // Proxmox stores this alias as ide2 (qemu-server, src/PVE/API2/Qemu.pm resolve_cdrom_alias).
    if (name.equals("options.cdrom") && !sides[1].isEmpty()) {
      return "options.ide2="
          + sides[1]
          + (sides[1].matches("null|.*media=.*") ? "" : ",media=cdrom");
    }
    boolean on = sides[1].matches("(?i)1|true|yes|on|started");
    if (on && name.equals("ha")) {
      return "ha.state=started";
    }
    if (on && name.equals("template")) {
      return "state=template";
    }
    return (sides[1].matches("[+-].*") ? name.replaceFirst("\\.size$", "") : name) + "=" + sides[1];
  }

  /**
   * Returns the name that a field, or a part of it, has in an entry; null if there is no such
   * field.
   */
  public static @Nullable String find(String typed) {
    String plain = typed.replaceFirst("^options\\.", "");
    int dot = plain.indexOf('.');
    String first = (dot < 0 ? plain : plain.substring(0, dot)).toLowerCase(Locale.ROOT);
    String part = dot < 0 ? "" : plain.substring(dot);
    boolean key =
        Stream.of(GuestType.values()).anyMatch(type -> GuestKeys.of(type).find(first) != null);
    if (!key && !plain.equals(typed)) {
      return null;
    }
    if (SYNONYMS.containsKey(first)) {
      return SYNONYMS.get(first) + part;
    }
    if (SchemaFields.ENTRY.find(first.replace('-', '_')) != null) {
      return first.replace('-', '_') + part;
    }
    return key ? "options." + first + part : null;
  }

  /** Returns {@code ; did you mean FIELD?} for an unknown field; empty if no field is similar. */
  public static String hint(String unknown) {
    String meant = GUESSES.getOrDefault(unknown, find(unknown));
    if (meant == null) {
      List<String> names = new ArrayList<>(SchemaFields.ENTRY.names());
      for (GuestType type : GuestType.values()) {
        GuestKeys.of(type).all().forEach(key -> names.add(key.pattern()));
      }
      String near = NearestName.find(unknown, names);
      meant = near == null ? null : find(near);
    }
    if (meant == null || meant.equals(unknown)) {
      return "";
    }
    return "; did you mean " + meant.replaceFirst("^net0\\.(.*)", "$1=… in net0") + "?";
  }
}
