package pivm.engine.manifests;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;

/** The limit on the size of a manifest, which is checked before the file is read. */
public final class ManifestSize {
  public static final long LARGEST = 64 << 20;

  /** Follows the name of a file that is too large. */
  public static final String TOO_LARGE = " is larger than 64 MiB";

  private ManifestSize() {}

  /**
   * Returns the file if it isn't too large.
   *
   * @throws PivmException if it is
   */
  public static Path checked(Workspace workspace, Path file) {
    try {
      if (Files.size(file) <= LARGEST) {
        return file;
      }
    } catch (IOException unreadable) {
      // Reading the file reports the reason.
      return file;
    }
    throw new PivmException(
        ExitCode.BAD_MANIFEST,
        "The manifest " + workspace.relative(file) + TOO_LARGE + ". Nothing was changed.",
        "Move it out of the manifest folder if it isn't a manifest; otherwise, shorten it with"
            + " defaults and ranges, or split it.");
  }
}
