package pivm.engine.kinds.guest;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.GuestDiff;
import pivm.engine.model.inventory.GuestIdentity;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.DeclaredBefore;
import pivm.engine.rails.SpelledNumbers;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * Recognizes that an entry's VMID belongs to another guest. Proxmox offers the lowest free VMID, so
 * a new guest usually gets that of the last deleted one.
 */
public final class ReusedVmid {
  private static final String SMBIOS = "smbios1";

  private ReusedVmid() {}

  /** Returns why the guest isn't the entry's, and what to do; null if it may be. */
  public static @Nullable String problem(
      DesiredGuest entry, ObservedGuest guest, DeclaredBefore before) {
    if (guest.type() != entry.type()) {
      return owner(guest)
          + ", which is a different type of guest; use another vmid in the entry"
          + " ('pivm next-id' prints a free one)";
    }
    List<String> marks = differingMarks(entry, guest, before);
    // One mark may have been edited: pct set --net0 even generates a new MAC address.
    return marks.size() < 2
        ? null
        : "%s, which seems to be another guest: its %s differ from the entry's. If so, drop the old entry (pivm guest forget %d); a backup of the old guest can come back beside it (pivm guest restore %<d --as next). If it is the same guest, update the entry (pivm import %<d)"
            .formatted(owner(guest), SpelledNumbers.list(marks), guest.vmid());
  }

  private static String owner(ObservedGuest guest) {
    return "VMID " + guest.vmid() + " belongs to " + guest.subject() + " on " + guest.node();
  }

  /**
   * Compares an adopted guest's marks with those in its entry, or else with those that it had at
   * the last apply. One equal UUID or MAC address shows that it is the same guest. Other entries
   * are only tied to their guests by name.
   */
  private static List<String> differingMarks(
      DesiredGuest entry, ObservedGuest guest, DeclaredBefore before) {
    GuestConfig config = guest.config();
    if (config == null
        || guest.unfinished()
        || guest.isRemnant()
        || !(entry.origin() instanceof Origin.Existing)) {
      return List.of();
    }
    List<String> marks = new ArrayList<>();
    String name = GuestDiff.nameOf(guest);
    if (entry.hostname() != null
        && !name.equalsIgnoreCase(entry.hostname())
        && !before.isNamed(guest.vmid(), name)) {
      marks.add("name");
    }
    if (entry.settings().get(SMBIOS) instanceof Setting.Value(String text)) {
      if (text.equals(config.value(SMBIOS))
          || uuid(text).equalsIgnoreCase(uuid(config.value(SMBIOS)))) {
        return List.of();
      }
      if (!uuid(text).isEmpty()) {
        marks.add("UUID");
      }
    }
    if (marks.isEmpty()) {
      return marks;
    }
    List<String> declared =
        macs(NetworkCard.of(entry.type(), new TreeMap<>(Setting.values(entry.settings()))));
    // An import declares pending values.
    if (Stream.of(config.values(), config.nextValues())
        .anyMatch(values ->
            !Collections.disjoint(
                declared, macs(NetworkCard.of(guest.type(), new TreeMap<>(values)))))) {
      return List.of();
    }
    if (!declared.isEmpty()) {
      marks.add("MAC address");
    }
    if (marks.equals(List.of("name")) && hadAnotherIdentity(entry, guest, before)) {
      marks.add(guest.type() == GuestType.QEMU ? "UUID" : "MAC address");
    }
    return marks;
  }

  /** An entry whose name was edited may be meant for the new guest. */
  private static boolean hadAnotherIdentity(
      DesiredGuest entry, ObservedGuest guest, DeclaredBefore before) {
    String known = before.identities().get(guest.vmid());
    return known != null
        && before.isNamed(guest.vmid(), String.valueOf(entry.hostname()))
        && !known.equals(GuestIdentity.withoutName(guest));
  }

  private static String uuid(@Nullable String smbios) {
    return Stream.of(Objects.toString(smbios, "").split(","))
        .filter(part -> part.startsWith("uuid="))
        .findFirst()
        .orElse("");
  }

  private static List<String> macs(List<NetworkCard> cards) {
    return cards.stream().flatMap(card -> Stream.ofNullable(card.mac())).toList();
  }
}
