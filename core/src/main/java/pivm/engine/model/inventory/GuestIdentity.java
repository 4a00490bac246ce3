package pivm.engine.model.inventory;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** Distinguishes a guest from others that have had the same VMID. */
public final class GuestIdentity {

  /**
   * Returns a digest that identifies the guest. For a VM, it is based on the SMBIOS UUID, which
   * Proxmox generates randomly; for a container, on the MAC address of the first network device. If
   * neither is available, the name is used. PIVM includes this digest in some of the text that it
   * stores.
   */
  public static String of(GuestType type, @Nullable GuestConfig config, String name) {
    String born = null;
    if (config != null) {
      born =
          type == GuestType.QEMU
              ? config.value("smbios1")
              : config.values().entrySet().stream()
                  .filter(entry -> entry.getKey().matches("net\\d+"))
                  .flatMap(entry -> Stream.of(entry.getValue().split(",", -1)))
                  .filter(part -> part.startsWith("hwaddr="))
                  .findFirst()
                  .orElse(null);
    }
    return TextDigest.of(type + "/" + (born == null ? name : born), 4);
  }

  public static String of(ObservedGuest guest) {
    return of(guest.type(), guest.config(), guest.name());
  }

  /** Returns a digest that a rename never changes. */
  public static String withoutName(ObservedGuest guest) {
    return of(guest.type(), guest.config(), "");
  }

  /**
   * True if a guest is known to be another one.
   *
   * @param earlier the result of {@link #withoutName}; null if unknown
   */
  public static boolean differs(@Nullable ObservedGuest guest, @Nullable String earlier) {
    return guest != null
        && guest.config() != null
        && earlier != null
        && !earlier.equals(withoutName(guest));
  }

  /** True if a change of this key may change the digest. */
  public static boolean dependsOn(String key) {
    return key.equals("smbios1") || key.startsWith("net");
  }

  private GuestIdentity() {}
}
