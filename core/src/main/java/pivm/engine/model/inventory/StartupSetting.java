package pivm.engine.model.inventory;

import java.util.Comparator;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;

/**
 * A guest's position in its node's boot order. Proxmox starts guests in this order and breaks ties
 * by VMID. Guests that have no order are started last. Guests that are HA resources are started by
 * HA instead (pve-manager, PVE/API2/Nodes.pm {@code startall}).
 *
 * @param order {@link #LAST} if the guest has none
 * @param pause seconds before the next guest starts
 * @param timeout seconds for its shutdown
 */
public record StartupSetting(boolean onBoot, int order, int pause, int timeout) {
  public static final int LAST = Integer.MAX_VALUE;
  private static final int USUAL_TIMEOUT = 180;

  /** Sorts guests in the order in which their node starts them. */
  public static final Comparator<ObservedGuest> GUESTS =
      Comparator.<ObservedGuest>comparingInt(guest -> of(guest).order())
          .thenComparingInt(ObservedGuest::vmid);

  private static final Pattern ORDER = Pattern.compile("(?:^|,)(?:order=)?(\\d{1,9})(?:,|$)");
  private static final Pattern PAUSE = Pattern.compile("(?:^|,)up=(\\d{1,9})(?:,|$)");

  private static final Pattern TIMEOUT = Pattern.compile("(?:^|,)down=(\\d{1,9})(?:,|$)");

  /**
   * Reads the startup settings from a guest's configuration. If the configuration is missing, the
   * guest is assumed to have no start order and not to start at boot.
   */
  public static StartupSetting of(ObservedGuest guest) {
    GuestConfig config = guest.config();
    String startup =
        config == null
            ? ""
            : Objects.requireNonNullElse(config.value("startup"), "").replace(" ", "");
    return new StartupSetting(
        config != null && BooleanText.isOn(config.value("onboot")),
        number(ORDER.matcher(startup), LAST),
        number(PAUSE.matcher(startup), 0),
        number(TIMEOUT.matcher(startup), USUAL_TIMEOUT));
  }

  private static int number(Matcher part, int usual) {
    return part.find() ? Integer.parseInt(part.group(1)) : usual;
  }
}
