package pivm.engine.model.manifest.read;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.GuestSetup;
import pivm.engine.text.UserText;

/** Digests of the scripts that guests run at their first start. */
public final class ScriptDigests {
  private static final int DIGITS = 8;

  /** Returns the digest of a script's text. */
  public static String of(String text) {
    return TextDigest.of(text, DIGITS);
  }

  /**
   * Adds the digests of setup scripts to the guests. An unreadable script is reported as a warning.
   */
  public static ReadManifest<DesiredState> add(
      ReadManifest<DesiredState> read, ManifestContext.NamedFiles files) {
    if (read.value().guests().stream().allMatch(guest -> guest.setup() == null)) {
      return read;
    }
    Map<String, String> digests = new HashMap<>();
    List<Finding> findings = new ArrayList<>(read.findings());
    List<DesiredGuest> guests = new ArrayList<>();
    for (DesiredGuest guest : read.value().guests()) {
      GuestSetup setup = guest.setup();
      String script = setup == null ? null : setup.script();
      if (setup == null || script == null) {
        guests.add(guest);
        continue;
      }
      String digest = digests.get(script);
      if (digest == null) {
        digest = digest(guest, script, files, findings);
        digests.put(script, digest);
      }
      guests.add(guest.withSetup(setup.withDigest(digest)));
    }
    return new ReadManifest<>(new DesiredState(guests), findings, read.doubts());
  }

  private static String digest(
      DesiredGuest guest, String script, ManifestContext.NamedFiles files, List<Finding> findings) {
    try {
      return of(UserText.forUnix(files.text(script)));
    } catch (IOException unreadable) {
      findings.add(
          Finding.warning(
              guest.place(),
              guest.subject(),
              "setup.script can't be read: " + unreadable.getMessage()));
      return "";
    }
  }

  private ScriptDigests() {}
}
