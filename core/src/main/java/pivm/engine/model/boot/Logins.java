package pivm.engine.model.boot;

import java.util.stream.Stream;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.SecretVariables;
import pivm.engine.model.manifest.Setting;

/** The logins that an entry gives a new guest. */
public final class Logins {
  /** Begins a sentence about a guest that {@link #areMissing} is true for. */
  public static final String MISSING = "no password or ssh_keys declared: ";

  static final String NONE = MISSING + "you can't log in";

  private Logins() {}

  /** True if the guest's image has no login, and its entry adds none. */
  public static boolean areMissing(DesiredGuest entry) {
    return !hasScript(entry)
        && switch (entry.origin()) {
          case Origin.ContainerTemplate _ ->
              entry.creation().keySet().stream().allMatch(SecretVariables::isKey);
          case Origin.DiskImage(String volume) ->
              !SystemImage.of(volume).isAppliance()
                  && entry.files().only(FileRole.CLOUD_INIT_KEY::equals).all().isEmpty()
                  && Stream.of("sshkeys", "cipassword", FileRole.CLOUD_INIT_KEY)
                      .map(entry.settings()::get)
                      .allMatch(one -> one == null || one instanceof Setting.Unset);
          // A clone keeps the logins of its source, and an installer asks for one.
          case Origin.Clone _,
              Origin.Named _,
              Origin.Image _,
              Origin.Iso _,
              Origin.Blank _,
              Origin.Existing _ ->
              false;
        };
  }

  /** True if the first login is on the guest's console, rather than over SSH. */
  public static boolean needConsole(DesiredGuest entry) {
    return areMissing(entry)
        || entry.origin() instanceof Origin.Iso
        || (entry.origin() instanceof Origin.DiskImage(String volume)
            && SystemImage.of(volume).isAppliance());
  }

  /** A setup script may add a login. */
  static boolean hasScript(DesiredGuest entry) {
    return entry.setup() != null && entry.setup().script() != null;
  }
}
