package pivm.engine.model.identity;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Setting;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * The marks that tell a guest from others with its VMID. {@link SameGuest} compares them.
 *
 * @param name in lower case; empty if unknown
 * @param uuid a VM's SMBIOS UUID; empty if there is none
 * @param created the {@code ctime} of a VM, which its clones copy; empty if there is none
 * @param macs the MAC addresses, including pending ones
 * @param seen when the guest had these marks, by this machine's clock; null if unknown
 * @param gone true if it has since been found deleted or replaced, which task logs soon forget
 */
public record GuestIdentity(
    GuestType type,
    String name,
    String uuid,
    String created,
    List<String> macs,
    @Nullable Instant seen,
    boolean gone) {
  private static final String MASKED = "#";
  private static final int MAC_LENGTH = 17;

  public GuestIdentity {
    name = name.toLowerCase(Locale.ROOT);
    macs = List.copyOf(macs);
    seen = seen == null ? null : seen.truncatedTo(ChronoUnit.SECONDS);
  }

  /** For a guest of which only the name is known. */
  public static GuestIdentity named(GuestType type, @Nullable String name) {
    return new GuestIdentity(type, Objects.toString(name, ""), "", "", List.of(), null, false);
  }

  public static GuestIdentity of(ObservedGuest guest, @Nullable Instant seen) {
    GuestConfig config = guest.config();
    return config == null
        ? named(guest.type(), guest.name()).at(seen)
        : of(config, Objects.toString(config.name(), guest.name()), seen);
  }

  public static GuestIdentity of(GuestConfig config, @Nullable Instant seen) {
    return of(config, Objects.toString(config.name(), ""), seen);
  }

  /** Returns the marks that an entry declares, as an imported one does. */
  public static GuestIdentity of(DesiredGuest entry) {
    return of(
        GuestConfig.of(entry.type(), new TreeMap<>(Setting.values(entry.settings()))),
        Objects.toString(entry.hostname(), ""),
        null);
  }

  private static GuestIdentity of(GuestConfig config, String name, @Nullable Instant seen) {
    var macs = new TreeSet<String>();
    config.values().forEach((key, value) -> addMac(key, value, macs));
    config.pending().forEach((key, pending) -> addMac(key, pending.value(), macs));
    return new GuestIdentity(
        config.type(),
        name,
        part(config.value("smbios1"), "uuid="),
        part(config.value("meta"), "ctime="),
        List.copyOf(macs),
        seen,
        false);
  }

  /** Every plan does this for every guest, and parsing the whole card takes much longer. */
  private static void addMac(String key, @Nullable String card, Set<String> macs) {
    if (card == null || !key.startsWith("net")) {
      return;
    }
    for (int at = card.indexOf('=') + 1; at > 0; at = card.indexOf('=', at) + 1) {
      if (end(card, at) - at == MAC_LENGTH
          && card.charAt(at + 2) == ':'
          && card.charAt(at + 14) == ':') {
        macs.add(card.substring(at, at + MAC_LENGTH).toLowerCase(Locale.ROOT));
      }
    }
  }

  private static String part(@Nullable String value, String prefix) {
    for (int at = 0; value != null && at < value.length(); at = end(value, at) + 1) {
      if (value.startsWith(prefix, at)) {
        return value.substring(at + prefix.length(), end(value, at)).toLowerCase(Locale.ROOT);
      }
    }
    return "";
  }

  private static int end(String parts, int from) {
    int comma = parts.indexOf(',', from);
    return comma < 0 ? parts.length() : comma;
  }

  /** Returns Proxmox's own mark of a guest, which it sets from 9.2.33 on; empty without one. */
  public static String uid(@Nullable GuestConfig config) {
    return config == null ? "" : part(config.value("meta"), "uid=");
  }

  /** True if a change of this config key may change the UUID or a MAC address. */
  public static boolean dependsOn(String key) {
    return key.equals("smbios1") || key.startsWith("net");
  }

  public GuestIdentity at(@Nullable Instant time) {
    return new GuestIdentity(type, name, uuid, created, macs, time, gone);
  }

  public GuestIdentity asGone() {
    return new GuestIdentity(type, name, uuid, created, macs, seen, true);
  }

  /** Returns digests of the marks, for a record that people read who may not see the guest. */
  public GuestIdentity masked() {
    return name.startsWith(MASKED)
        ? this
        : new GuestIdentity(
            type,
            MASKED + mask(name),
            mask(uuid),
            mask(created),
            macs.stream().map(GuestIdentity::mask).toList(),
            seen,
            gone);
  }

  private static String mask(String mark) {
    return mark.isEmpty() ? "" : TextDigest.of(mark, 4);
  }

  /** Returns another identity in a form that can be compared with this one. */
  GuestIdentity comparable(GuestIdentity other) {
    return name.startsWith(MASKED) ? other.masked() : other;
  }

  /** True if both are equal, apart from when they were seen. */
  public boolean sameMarks(GuestIdentity other) {
    return equals(other.at(seen));
  }

  /** False only if both names are known, and differ. */
  public boolean mayBeNamed(@Nullable String other) {
    return other == null
        || other.isEmpty()
        || name.isEmpty()
        || name.equals(comparable(named(type, other)).name);
  }

  /** True if it has a UUID or a MAC address. */
  public boolean isMarked() {
    return !uuid.isEmpty() || !macs.isEmpty();
  }

  /** True if both have the same UUID or, unless both have one, a MAC address in common. */
  public boolean sharesMark(GuestIdentity other) {
    return type == other.type
        && ((uuid.isEmpty() || other.uuid.isEmpty()) ? sharesMac(other) : uuid.equals(other.uuid));
  }

  boolean sharesMac(GuestIdentity other) {
    return !Collections.disjoint(macs, other.macs);
  }

  /** The stored form, in one line. */
  public String text() {
    return String.join(
        "/",
        type.apiName(),
        uuid,
        created,
        String.join(",", macs),
        seen == null ? "" : Long.toString(seen.getEpochSecond()),
        gone ? "gone" : "",
        name);
  }

  /**
   * @throws IllegalArgumentException unless the text is a result of {@link #text}
   */
  public static GuestIdentity parse(String text) {
    GuestIdentity parsed = parseOrNull(text);
    if (parsed == null) {
      throw new IllegalArgumentException("'" + text + "' is not a guest's identity");
    }
    return parsed;
  }

  /** Returns null unless the text is a result of {@link #text}. */
  public static @Nullable GuestIdentity parseOrNull(@Nullable String text) {
    String[] parts = Objects.toString(text, "").split("/", 7);
    GuestType type = parts[0].equals(GuestType.QEMU.apiName()) ? GuestType.QEMU : GuestType.LXC;
    if (parts.length < 7 || !parts[0].equals(type.apiName())) {
      return null;
    }
    try {
      return new GuestIdentity(
          type,
          parts[6],
          parts[1],
          parts[2],
          parts[3].isEmpty() ? List.of() : List.of(parts[3].split(",")),
          parts[4].isEmpty() ? null : Instant.ofEpochSecond(Long.parseLong(parts[4])),
          !parts[5].isEmpty());
    } catch (NumberFormatException | DateTimeException damaged) {
      return null;
    }
  }

  /**
   * Returns the digest of the main mark, which binds approvals, safety backups and rehearsals to a
   * guest. Earlier releases have stored it, so it must not change.
   */
  public static String label(ObservedGuest guest) {
    GuestConfig config = guest.config();
    String mark = null;
    if (config != null) {
      mark =
          guest.type() == GuestType.QEMU
              ? config.value("smbios1")
              : config.values().entrySet().stream()
                  .filter(entry -> entry.getKey().matches("net\\d+"))
                  .flatMap(entry -> Stream.of(entry.getValue().split(",", -1)))
                  .filter(part -> part.startsWith("hwaddr="))
                  .findFirst()
                  .orElse(null);
    }
    return TextDigest.of(guest.type() + "/" + (mark == null ? guest.name() : mark), 4);
  }
}
