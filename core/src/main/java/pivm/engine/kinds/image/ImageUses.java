package pivm.engine.kinds.image;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.VolumeText;

/**
 * Finds the guests that use a stored file, according to either their current configuration or their
 * manifest entries.
 */
public record ImageUses(DesiredState desired, ImageObservation.@Nullable Uses seen) {

  /** Guests whose current configuration contains the file. */
  List<String> guests(ImagePlace place, String volume) {
    return seen == null
        ? List.of()
        : seen.used().stream()
            .filter(used -> used.volume().equals(volume) || isPathTo(used.volume(), volume))
            .filter(used -> place.shared() || used.node().equals(place.node()))
            .map(ImageObservation.Uses.Used::guest)
            .distinct()
            .sorted()
            .toList();
  }

  private static boolean isPathTo(String path, String volume) {
    return path.startsWith("/") && path.endsWith("/" + new VolumeName(volume, "").file());
  }

  /**
   * Returns the guests and manifest entries that use the file, as text; empty if the file is
   * unused.
   */
  List<String> of(ImagePlace place, String volume) {
    var users = new TreeSet<>(guests(place, volume));
    for (DesiredGuest guest : desired.guests()) {
      if (names(guest, volume)) {
        users.add("the manifest of " + guest.subject());
      }
    }
    return List.copyOf(users);
  }

  /** Returns the entries whose template is the name of an image that is no longer declared. */
  List<String> stillNaming(String image) {
    return desired.guests().stream()
        .filter(one -> one.power() != DesiredGuest.Power.ABSENT)
        .filter(one ->
            one.origin() instanceof Origin.Named named && named.name().equalsIgnoreCase(image))
        .map(one -> "the manifest of " + one.subject())
        .toList();
  }

  /** The stored images and templates that are used to create declared guests. */
  Set<String> origins(String storage) {
    var origins = new TreeSet<String>();
    for (DesiredGuest guest : desired.guests()) {
      String origin = guest.origin().file();
      if (origin != null && origin.startsWith(storage + ":")) {
        origins.add(origin);
      }
    }
    return origins;
  }

  /** True if an entry needs a volume, to create its guest or in one of its values. */
  public static boolean names(DesiredGuest guest, String volume) {
    String origin = guest.origin().file();
    if (origin != null && (origin.equals(volume) || origin.startsWith(volume + "/"))) {
      return true;
    }
    List<Setting> settings = new ArrayList<>(guest.settings().values());
    settings.addAll(guest.creation().values());
    return settings.stream()
        .anyMatch(setting ->
            setting instanceof Setting.Value(String text) && VolumeText.names(text, volume));
  }

  /**
   * Returns the reason why PIVM can't tell which guests use a file; null if all guests were
   * checked.
   */
  @Nullable String unread() {
    if (seen == null) {
      return "PIVM didn't check whether it is in use";
    }
    if (seen.unread().isEmpty()) {
      return null;
    }
    var first = seen.unread().entrySet().iterator().next();
    return "it is unknown whether "
        + first.getKey()
        + " uses it ("
        + first.getValue()
        + ")"
        + (seen.unread().size() > 1
            ? ", nor " + CountedNouns.of(seen.unread().size() - 1, "other guest")
            : "");
  }
}
