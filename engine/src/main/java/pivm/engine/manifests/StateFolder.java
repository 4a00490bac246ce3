package pivm.engine.manifests;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.store.secret.FileTrust;
import pivm.engine.store.secret.ThisUser;

/** The folder for history, approvals, holds and locks, with a subfolder for each cluster. */
public final class StateFolder {

  /**
   * Returns this machine's state folder, which contains the clusters' folders. Unless a state
   * folder is configured, root uses the system-wide folder, and every other user has a personal
   * folder.
   *
   * @throws PivmException if another user could write approvals into it
   */
  public static Path of(Workspace workspace) {
    Path folder = place(workspace);
    String problem =
        new FileTrust(FileTrust.allowed(workspace.environment(), workspace.directory()))
            .problem(folder);
    if (problem != null) {
      throw new PivmException(
          ExitCode.NOT_PERMITTED,
          "The state folder " + folder + " can't be trusted with approvals: " + problem + ".",
          "If you trust its contents: export " + FileTrust.VARIABLE + "=" + folder);
    }
    return folder;
  }

  private static Path place(Workspace workspace) {
    String set = workspace.settings().text(SettingKeys.STATE_DIR);
    if (set != null) {
      return workspace.directory().resolve(set);
    }
    if (ThisUser.isRoot()) {
      return Path.of("/var/lib/pivm");
    }
    @Nullable String state = workspace.environment().get("XDG_STATE_HOME");
    return (state == null || state.isEmpty()
            ? workspace.userHome().resolve(".local/state")
            : Path.of(state))
        .resolve("pivm");
  }

  private StateFolder() {}
}
