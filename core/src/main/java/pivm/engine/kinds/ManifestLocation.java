package pivm.engine.kinds;

import org.jspecify.annotations.Nullable;
import pivm.engine.model.settings.SettingKey;

/**
 * The location of a kind's manifest.
 *
 * @param path the usual file in a manifest folder
 * @param severalFiles true if the kind also reads all other files in that folder, except those that
 *     belong to another kind
 * @param setting the setting that names another file; null if there is none
 * @param option an option other than {@code --manifest} that also names the file; null if there is
 *     none
 */
public record ManifestLocation(
    String path, boolean severalFiles, @Nullable SettingKey setting, @Nullable String option) {

  /**
   * Returns the location of a single-file manifest. The user can choose another file with {@code
   * --manifest} or a setting.
   */
  public static ManifestLocation file(String path, @Nullable SettingKey setting) {
    return new ManifestLocation(path, false, setting, null);
  }

  /** The folder of the default file: {@code compute/guest}. */
  public String folder() {
    return path.substring(0, path.lastIndexOf('/'));
  }

  /** The name of the default file. */
  public String fileName() {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  /** The name of the default file without its extension. */
  public String stem() {
    return fileName().substring(0, fileName().lastIndexOf('.'));
  }
}
