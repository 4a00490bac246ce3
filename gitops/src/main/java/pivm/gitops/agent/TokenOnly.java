package pivm.gitops.agent;

import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.Settings;

/**
 * Ensures that a repository's changes are applied through the API, using a token. If PIVM ran
 * commands on a node instead, the changes would be applied as root, which would give root access to
 * everyone who can merge.
 */
final class TokenOnly {

  /**
   * @throws PivmException if the settings select another way to connect
   */
  static void check(Workspace workspace) {
    Settings settings = workspace.settings();
    boolean byCommands = "cli".equals(settings.text(SettingKeys.VIA));
    if (byCommands
        || settings.text(SettingKeys.ENDPOINT) == null
        || settings.text(SettingKeys.TOKEN) == null) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          "A cluster that follows a repository needs its own API token: if PIVM ran as root, a commit could do anything.",
          byCommands
              ? "These settings make PIVM act as root (via cli). Remove the 'via' setting."
              : "Set PIVM_ENDPOINT and PIVM_TOKEN. On a node, pivm setup sets them;"
                  + " elsewhere, run pivm setup --token-only.");
    }
  }

  private TokenOnly() {}
}
