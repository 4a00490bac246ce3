package pivm.engine.plan;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.List;
import pivm.engine.manifests.StateFolder;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.procedures.guestupdate.ContainerPatching;
import pivm.engine.store.Store;
import pivm.proxmox.command.NodeCommand;
import pivm.proxmox.command.NodeShell;

/** Creates the components that update containers and hosts, using a workspace's settings. */
public final class UpdateParts {
  private static final String LOGS = "update-logs";

  /** Returns the shell command that continues a host update after this node has restarted. */
  static String continuation(Workspace workspace, String subcommand) {
    return continuation(workspace, List.of("update", subcommand));
  }

  /** Returns the shell command that runs a command with {@code --continue}. */
  static String continuation(Workspace workspace, List<String> words) {
    Path launcher = workspace.home().resolve("pivm");
    String program = Files.isExecutable(launcher) ? launcher.toString() : "/usr/bin/pivm";
    String updates = words.getFirst().equals("update") ? workspace.option("--updates") : null;
    String state = StateFolder.of(workspace).toString();
    return "cd "
        + NodeCommand.quoted(workspace.manifests().toString())
        + " && PIVM_SETUP_STATE_DIR="
        + NodeCommand.quoted(state)
        + " exec "
        + NodeCommand.quoted(program)
        + " "
        + String.join(" ", words)
        + " --continue --yes"
        + (updates == null
            ? ""
            : " --updates "
                + NodeCommand.quoted(workspace.directory().resolve(updates).toString()));
  }

  public static ContainerPatching containers(Workspace workspace, Store store, NodeShell nodes) {
    String set = workspace.settings().text(SettingKeys.LXC_LOGS);
    // Root writes to this folder, so a symbolic link that another user created could redirect
    // root's writes anywhere.
    Path logs =
        set == null
            ? workspace.trusted(workspace.manifests().resolve(LOGS))
            : workspace.directory().resolve(set);
    return new ContainerPatching(nodes, store, logs, ZoneId::systemDefault);
  }

  private UpdateParts() {}
}
