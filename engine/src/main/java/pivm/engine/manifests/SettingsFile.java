package pivm.engine.manifests;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.Settings;
import pivm.engine.model.settings.VariablesFile;

/**
 * Finds {@code variables.json}, and combines its settings with those from options and the
 * environment.
 */
final class SettingsFile {
  private static final Map<String, SettingKey> OPTIONS =
      Map.of(
          "--endpoint", SettingKeys.ENDPOINT,
          "--token", SettingKeys.TOKEN,
          "--fingerprint", SettingKeys.FINGERPRINT,
          "--pmxcfs", SettingKeys.PMXCFS,
          "--manifest", SettingKeys.MANIFEST,
          "--parallel", SettingKeys.PARALLEL,
          "--via", SettingKeys.VIA);

  /**
   * @throws PivmException if a value is invalid
   */
  static Settings checked(Workspace workspace) {
    Settings settings = unchecked(workspace);
    settings.findings().stream()
        .filter(finding -> !finding.isError())
        .forEach(finding -> workspace.remark("warning: " + finding));
    if (settings.findings().stream().anyMatch(Finding::isError)) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          settings.findings().stream().filter(Finding::isError).map(Finding::toString).toList(),
          null);
    }
    return settings;
  }

  static Settings unchecked(Workspace workspace) {
    VariablesFile variables = variables(workspace);
    Settings own = resolve(workspace, variables);
    SavedLogin login = workspace.login();
    return login == null || !login.fits(own)
        ? own
        : resolve(
            workspace,
            login.completing(variables, Objects.requireNonNull(LoginFiles.of(workspace))));
  }

  static Settings resolve(Workspace workspace, VariablesFile variables) {
    var options = new HashMap<SettingKey, Map.Entry<String, String>>();
    OPTIONS.forEach((option, key) -> {
      String value = workspace.option(option);
      if (value != null) {
        options.put(key, Map.entry(option, value));
      }
    });
    return Settings.resolve(options, workspace.environment(), variables);
  }

  private static VariablesFile variables(Workspace workspace) {
    Path file = file(workspace);
    if (file == null) {
      return VariablesFile.none();
    }
    try {
      return VariablesFile.read(workspace.relative(file), SafeFile.read(workspace.trusted(file)));
    } catch (IOException unreadable) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          unreadable,
          file + " can't be read: " + SafeFile.why(unreadable) + ".");
    }
  }

  /**
   * Returns the file that the user named. If the user named no file, returns the nearest settings
   * file in the current folder or its parents, or else PIVM's own settings file.
   */
  static @Nullable Path file(Workspace workspace) {
    String named = workspace.option("--variables");
    if (named != null) {
      return workspace.directory().resolve(named);
    }
    Path tree = workspace.tree();
    for (Path folder : tree == null ? List.of(workspace.home()) : List.of(tree, workspace.home())) {
      Path file = folder.resolve("variables.json");
      if (Files.isRegularFile(file)) {
        return file;
      }
    }
    return null;
  }

  private SettingsFile() {}
}
