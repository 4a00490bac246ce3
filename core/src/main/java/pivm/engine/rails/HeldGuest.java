package pivm.engine.rails;

import java.util.Locale;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestIdentity;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.TextDigest;
import pivm.proxmox.GuestType;

/**
 * The guest on which a hold was set, since its VMID may go to another.
 *
 * @param name a digest, because people who may not see a guest may see its hold
 * @param identity see {@link GuestIdentity#withoutName}
 */
public record HeldGuest(String name, String identity) {
  /** Returns null if the guest's configuration is unknown. */
  public static @Nullable HeldGuest of(@Nullable ObservedGuest guest) {
    if (guest == null || guest.config() == null) {
      return null;
    }
    // The cluster's list shows a new name some seconds late.
    String name = guest.config().next(guest.type() == GuestType.QEMU ? "name" : "hostname");
    return new HeldGuest(digest(name == null ? "" : name), GuestIdentity.withoutName(guest));
  }

  /** Returns null for anything but the result of {@link #text}, so that the hold stays. */
  public static @Nullable HeldGuest parse(String text) {
    String[] parts = text.split("/", -1);
    return parts.length == 2 ? new HeldGuest(parts[0], parts[1]) : null;
  }

  public String text() {
    return name + "/" + identity;
  }

  boolean mayBeNamed(@Nullable String other) {
    return other == null || name.equals(digest(other));
  }

  /** One mark may have been edited: guests are held in order to work on them. */
  boolean mayBe(ObservedGuest guest) {
    HeldGuest other = of(guest);
    return other == null || name.equals(other.name) || identity.equals(other.identity);
  }

  private static String digest(String name) {
    return TextDigest.of(name.toLowerCase(Locale.ROOT), 4);
  }
}
