package pivm.engine.model.manifest.edit;

import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DeclaredField;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.MemoryKeys;
import pivm.engine.model.manifest.Size;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.json.Json;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;
import pivm.proxmox.schema.ValueKind;

/**
 * An amount to add to a guest's declared value: {@code memory=+256}, {@code cores=-1}, {@code
 * storage=+10G}. Tags are added and removed in the same way: {@code options.tags=+prod}.
 *
 * @param path {@code [memory]} or {@code [options, scsi1]}
 * @param amount the amount, including its sign
 */
record RelativeAmount(List<String> path, String amount) {
  private static final List<String> TAGS = List.of("options", "tags");
  private static final Pattern SIGNED = Pattern.compile("[+-]\\s*[.\\d].*");

  /** Parses a relative amount; returns null for an absolute value. */
  static @Nullable RelativeAmount of(List<String> path, String value) {
    if (path.equals(TAGS)) {
      return value.matches("[+-]\\w[\\w+.;,-]*") ? new RelativeAmount(path, value) : null;
    }
    boolean counts = false;
    for (GuestType type : GuestType.values()) {
      counts |= counts(type, DeclaredField.key(type, path));
    }
    return counts && SIGNED.matcher(value).matches() ? new RelativeAmount(path, value) : null;
  }

  private static boolean counts(GuestType type, String name) {
    GuestKey key = GuestKeys.of(type).find(name);
    return key != null
        && (key.kind() == ValueKind.INTEGER
            || key.kind() == ValueKind.NUMBER
            || MemoryKeys.contains(name)
            || DiskSetting.isDisk(type, name));
  }

  /**
   * Returns the sum of the declared amount and this one.
   *
   * @param text the manifest's text
   * @throws IllegalArgumentException if there is no declared amount, or the result isn't positive
   */
  Json sum(String text, int vmid) {
    return sum(ManifestReader.read("", text).value().guest(vmid), vmid);
  }

  /**
   * Like {@link #sum(String, int)}, but takes nothing away that was set by hand.
   *
   * @param actual null if it isn't known
   */
  Json sum(DesiredGuest guest, @Nullable GuestConfig actual) {
    if (actual != null && addsFirstTags(guest)) {
      return tags(String.join(";", actual.tags()));
    }
    if (actual != null) {
      requireSameBase(guest, actual);
    }
    return sum(guest, guest.vmid());
  }

  private Json sum(@Nullable DesiredGuest guest, int vmid) {
    String declared = guest == null ? null : DeclaredField.declaredValue(guest, path);
    if (guest != null && path.equals(TAGS)) {
      return tags(Objects.requireNonNullElse(declared, ""));
    }
    if (guest == null || declared == null || declared.isEmpty()) {
      throw refused(vmid, "declares none");
    }
    String key = DeclaredField.key(guest.type(), path);
    if (DiskSetting.isDisk(guest.type(), key)) {
      return Json.of(larger(vmid, DiskSetting.parse(guest.type(), key, declared)));
    }
    String size = amount.substring(1).strip();
    if (MemoryKeys.contains(key)) {
      size = MemoryKeys.inMib(key, size);
    }
    BigDecimal number;
    try {
      number = new BigDecimal(size);
    } catch (NumberFormatException none) {
      throw new IllegalArgumentException(
          this + " can't be added, because the amount is not a valid number", none);
    }
    var before = new BigDecimal(declared.replace("current=", ""));
    BigDecimal sum = amount.startsWith("-") ? before.subtract(number) : before.add(number);
    if (sum.signum() < 0) {
      throw refused(vmid, "has only " + declared);
    }
    return new Json.Num(sum.toPlainString());
  }

  /** After a manual change, "more" than the declared number could be less than the guest has. */
  private void requireSameBase(DesiredGuest guest, GuestConfig actual) {
    String key = DeclaredField.key(guest.type(), path);
    String declared =
        String.valueOf(DeclaredField.declaredValue(guest, path)).replace("current=", "");
    String present = String.valueOf(actual.next(key)).replace("current=", "");
    if (!path.equals(TAGS)
        && declared.matches("\\d+")
        && present.matches("\\d+")
        && !present.equals(declared)) {
      throw refused(guest.vmid(), "has " + present + ", but its entry says " + declared);
    }
  }

  private Json tags(String declared) {
    var tags = new TreeSet<>(split(declared));
    if (amount.startsWith("+")) {
      tags.addAll(split(amount.substring(1)));
    } else if (tags.removeAll(split(amount.substring(1))) && tags.isEmpty()) {
      return Json.Null.NULL;
    }
    return Json.of(String.join(";", tags));
  }

  private static List<String> split(String tags) {
    return Stream.of(tags.toLowerCase(Locale.ROOT).split("[;, ]+"))
        .filter(tag -> !tag.isEmpty())
        .toList();
  }

  private String larger(int vmid, DiskSetting disk) {
    String size = amount.substring(1).strip();
    if (!amount.startsWith("+") || !Size.isSize(size)) {
      throw new IllegalArgumentException(
          this
              + (Size.isSize(size)
                  ? ": a disk can only grow"
                  : " is not a valid size increase; use an amount such as +10G"));
    }
    Long bytes = disk.bytes();
    DiskSetting larger = bytes == null ? null : disk.withSize(bytes + Size.parse(size));
    if (larger == null) {
      throw refused(vmid, "declares no size for it");
    }
    return larger.text();
  }

  private IllegalArgumentException refused(int vmid, String why) {
    return new IllegalArgumentException(
        this + ": guest " + vmid + " " + why + "; use an absolute value, without the sign");
  }

  @Override
  public String toString() {
    return String.join(".", path) + "=" + amount;
  }

  boolean addsFirstTags(DesiredGuest guest) {
    return path.equals(TAGS) && !guest.settings().containsKey("tags");
  }
}
