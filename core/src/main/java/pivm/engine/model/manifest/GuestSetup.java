package pivm.engine.model.manifest;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Packages and script for the first start of a guest.
 *
 * @param packages the packages, as the guest's package manager names them
 * @param script the script's path in the manifest folder; null for none
 * @param digest the digest of the script's text; empty if the script has not been read or is
 *     unreadable
 */
public record GuestSetup(List<String> packages, @Nullable String script, String digest) {
  public GuestSetup {
    packages = List.copyOf(packages);
  }

  public GuestSetup withDigest(String other) {
    return new GuestSetup(packages, script, other);
  }

  /** True if the setup script can't be read. */
  public boolean isScriptMissing() {
    return script != null && digest.isEmpty();
  }
}
