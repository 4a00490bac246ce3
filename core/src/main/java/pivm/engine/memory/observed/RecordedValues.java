package pivm.engine.memory.observed;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.ha.HaRows;
import pivm.engine.kinds.datacenter.notification.NotificationRows;
import pivm.engine.model.firewall.FirewallFile;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.manifest.Notes;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.SentValueCheck;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.RedactedValue;
import pivm.proxmox.config.SecretText;
import pivm.proxmox.config.ValueComparison;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/** Decides which values are recorded, in which form, and when two of them differ. */
public final class RecordedValues {
  /** Separates a masked value from the salted hash that shows whether it has changed. */
  private static final char HASH = '\u0001';

  /** What Proxmox keeps in a guest's configuration for itself. */
  private static final Set<String> BOOKKEEPING =
      Set.of(
          "digest",
          "lock",
          "parent",
          "snapstate",
          "snaptime",
          "vmstate",
          "vmgenid",
          "runningcpu",
          "runningmachine",
          "running-nets-host-mtu",
          "cloudinit");

  private static final Set<String> PRIVATE = Set.of("description", "env");
  private static final Set<String> OF_WEBHOOK = Set.of("url", "header", "body");

  /** The end of a line in a firewall. */
  private static final Pattern COMMENT = Pattern.compile("# ?(.*)");

  private RecordedValues() {}

  /** Returns a part's values without notes and secrets. */
  static Map<String, String> of(
      ObjectKey object, ObjectPart part, Map<String, String> read, String salt) {
    var values = new HashMap<String, String>();
    read.forEach((field, value) -> {
      if (part == ObjectPart.CONFIG
          && (BOOKKEEPING.contains(field) || field.equals(GuestConfig.RAW))) {
        return;
      }
      String masked = masked(object, field, value);
      // Only the cluster's files have a hash of this password; the API shows stars.
      values.put(
          field,
          masked.equals(value) || field.equals("cipassword")
              ? masked
              : masked
                  + HASH
                  + new TextDigest().add(salt).add(object.id()).add(value.strip()).hex(4));
    });
    return values;
  }

  /** Returns what may be stored and shown of a value. */
  public static String masked(ObjectKey object, String field, String value) {
    if (object.isGuest()) {
      return PRIVATE.contains(field) || field.equals("cipassword")
          ? RedactedValue.HIDDEN
          : RedactedValue.of(field, value);
    }
    ClusterCollection row = ClusterCollections.find(object.kind());
    if (row != null
        && (row.isSecret(field)
            || (row.isSingle() && PRIVATE.contains(field))
            || (row.equals(NotificationRows.TARGETS) && OF_WEBHOOK.contains(field)))) {
      return RedactedValue.HIDDEN;
    }
    if (Notes.seemToHoldPassword(field.startsWith("comment") ? "comment" : field, value)) {
      return RedactedValue.HIDDEN;
    }
    return SecretText.masked(
        COMMENT
            .matcher(value)
            .replaceAll(
                comment -> SecretText.isIn(comment.group(1)) ? "# " + RedactedValue.HIDDEN : "$0"));
  }

  static @Nullable String withoutHash(@Nullable String value) {
    int hash = value == null ? -1 : value.indexOf(HASH);
    return value == null || hash < 0 ? value : value.substring(0, hash);
  }

  /**
   * False if Proxmox has only spelled a value differently, or changes it by itself.
   *
   * @param type null unless the object is a guest
   */
  static boolean differ(
      ObjectKey object,
      @Nullable GuestType type,
      String field,
      @Nullable String from,
      @Nullable String to) {
    if (Objects.equals(from, to) || field.equals("meta") || field.equals("pg_num")) {
      return false;
    }
    // Each move of its guest turns a job around (pve-guest-common, src/PVE/ReplicationConfig.pm).
    if (object.kind().equals(HaRows.REPLICATION_JOBS.word()) && field.matches("source|target")) {
      return false;
    }
    if (from == null || to == null || RedactedValue.isMasked(from)) {
      return true;
    }
    if (object.firewall() != null) {
      return !FirewallParts.differing(
              FirewallFile.stored(from.lines().toList()), FirewallFile.stored(to.lines().toList()))
          .isEmpty();
    }
    GuestKey key = type == null ? null : GuestKeys.of(type).find(field);
    if (type == null || key == null) {
      return true;
    }
    // A pending disk only gets its volume when the guest restarts.
    return (from.matches("[A-Za-z][\\w.-]*:[\\d.]+(,.*)?") && GuestDisk.isDisk(type, field))
        ? !SentValueCheck.fits(type, field, Setting.of(from), to)
        : !ValueComparison.same(key, from, to);
  }

  /** True if a field has the value that somebody has sent, as far as masks let that show. */
  public static boolean fits(
      @Nullable GuestType type, String field, @Nullable String sent, @Nullable String found) {
    if (sent == null || found == null) {
      return Objects.toString(sent, "").equals(Objects.toString(found, ""));
    }
    return sent.equals(found)
        || sent.startsWith("(")
        || RedactedValue.isMasked(sent + found)
        || (type != null && SentValueCheck.fits(type, field, Setting.of(sent), found));
  }
}
