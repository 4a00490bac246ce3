package pivm.engine.procedures.rehearsal;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.restore.GuestCopy;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.Setting;
import pivm.proxmox.config.GuestConfig;

/**
 * The tags and description that identify a rehearsal copy, even for a PIVM instance that has no
 * record of it. These marks are passed as parameters of the restore, so every fully restored copy
 * has them.
 */
final class CopyMark {

  private static final Pattern BRIDGE = Pattern.compile("(?:^|,)bridge=(pivmr\\d+)[a-z](?:,|$)");

  private CopyMark() {}

  static Map<String, Setting> parameters(int copy, int original) {
    return Map.of(
        "tags",
        Setting.of(String.join(";", ObservedGuest.rehearsalTags(copy))),
        "description",
        Setting.of(heading(copy) + original + ". PIVM removes it, unless you remove its tags."));
  }

  private static String heading(int copy) {
    return "Guest " + copy + " is a temporary copy that PIVM has made to rehearse a backup of ";
  }

  /** True if the guest's configuration has the description and both tags that mark a copy. */
  static boolean isOn(ObservedGuest guest) {
    GuestConfig config = guest.config();
    return config != null
        && config.tags().containsAll(ObservedGuest.rehearsalTags(guest.vmid()))
        && Objects.requireNonNullElse(config.value("description"), "")
            .startsWith(heading(guest.vmid()));
  }

  /**
   * Returns the reason why a guest must not be removed during the cleanup of copies; null if it may
   * be removed.
   */
  static @Nullable String reasonToKeep(ObservedGuest guest) {
    GuestConfig config = guest.config();
    if (config == null || !isOn(guest)) {
      return "it is not a copy that PIVM created";
    }
    if (guest.ha() != null || config.isProtected()) {
      return "somebody has " + (config.isProtected() ? "protected it" : "added it to HA");
    }
    List<String> connected = connected(config);
    return connected.isEmpty()
        ? null
        : "its " + connected.getFirst() + " is connected to a network";
  }

  /** Returns the network cards that aren't on a rehearsal's bridge. */
  static List<String> connected(GuestConfig config) {
    return config.nextValues().entrySet().stream()
        .filter(one -> GuestCopy.isCard(one.getKey()) && !BRIDGE.matcher(one.getValue()).find())
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * Returns the name prefix of a copy's bridges; null if the copy isn't connected to any rehearsal
   * bridge.
   */
  static @Nullable String bridges(GuestConfig config) {
    return config.values().entrySet().stream()
        .filter(one -> GuestCopy.isCard(one.getKey()))
        .map(one -> BRIDGE.matcher(one.getValue()))
        .filter(Matcher::find)
        .map(found -> found.group(1))
        .findFirst()
        .orElse(null);
  }
}
