package pivm.cli.install;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandEntry;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.PersonalLogin;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.connect.OwnLogin;
import pivm.engine.manifests.LoginFiles;
import pivm.engine.manifests.SavedLogin;
import pivm.engine.manifests.StateFolder;
import pivm.engine.manifests.Workspace;
import pivm.engine.migration.SharedFolder;
import pivm.engine.observe.ClusterIdentity;
import pivm.engine.observe.backupserver.ServerTokens;
import pivm.engine.plan.books.Leftovers;
import pivm.engine.procedures.install.LoginRemoval;
import pivm.engine.procedures.install.LoginSetup;
import pivm.gitops.cluster.ManagedClusters;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.https.Endpoint;

/** {@code pivm logout}: removes this machine's tokens, in Proxmox and here. */
public final class LogoutCommand implements Command {
  private static final String LOCAL = "--local";

  public static CommandEntry entry() {
    return CommandEntry.of(
        "logout",
        "remove the saved login and its tokens",
        "The last machine also removes the user pivm@pve and its roles. It only asks for a password if the saved token may not remove tokens. Manifests and history stay.",
        LogoutCommand::new,
        "pivm logout",
        "in Proxmox and on this machine",
        "pivm logout --local",
        "only on this machine, if the cluster is gone");
  }

  @Override
  public void declare(CommandOptions options) {
    PersonalLogin.declare(options.flag(LOCAL, "leave the tokens in Proxmox").dryRun());
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException {

    LoginCommand.needPerson(call, "log out");
    LoginFiles files = LoginFiles.of(call.workspace());
    SavedLogin login = files == null ? null : files.read(call.workspace());
    List<String> tokens =
        login != null ? login.tokens() : files == null ? List.of() : files.orphans();
    if (files == null || (login == null && tokens.isEmpty())) {
      call.printProgress("You aren't logged in.");
      return ExitCode.DONE;
    }
    boolean local = call.parsed().has(LOCAL);
    call.stopIfDryRun(
        "remove "
            + String.join(" and ", tokens)
            + (local
                ? " from this machine"
                : ", and PIVM's user and roles if nobody else needs them"));
    LoginRemoval.Remainder left;
    try (var _ = files.lock()) {
      left = local || login == null ? null : revoke(call, files, login);
      files.delete();
    }
    call.printProgress("Logged out" + (login == null ? "" : " of " + login.endpoint()) + ".");
    List<String> commands =
        left == null ? tokens.stream().map(LoginRemoval::command).toList() : left.refused();
    if (left != null) {
      left.kept().forEach(call::printReason);
    }
    if (!commands.isEmpty()) {
      call.printReason(
          "Proxmox still has parts of this login. To remove them, on a node: "
              + String.join("; ", commands));
    }
    return left == null || commands.isEmpty() ? ExitCode.DONE : ExitCode.PARTLY_DONE;
  }

  /** Returns null if that takes a password, and nobody can type one. */
  private static LoginRemoval.@Nullable Remainder revoke(
      CommandCall call, LoginFiles files, SavedLogin login) throws IOException {
    Endpoint node = login.node(call.workspace());
    String token = PersonalLogin.isGiven(call) ? null : login.personalToken();
    try (Proxmox saved = LoginSetup.connect(node, files, token)) {
      LoginRemoval.Remainder left = null;
      if (saved != null && token != null && new LoginRemoval(saved, token).managesTokens()) {
        left = remove(call, files, login, saved, token);
        if (!left.refused().contains(LoginRemoval.command(token))) {
          return left;
        }
      }
      if (!new Prompt(call).present() && !call.parsed().has("--password")) {
        return left;
      }
      OwnLogin person = PersonalLogin.of(call, login).logIn(node);
      try (Proxmox proxmox = person.opener().get()) {
        LoginRemoval.Remainder rest = remove(call, files, login, proxmox, person.account());
        return left == null ? rest : left.followedBy(rest);
      }
    } catch (ProxmoxException | PivmException failed) {
      call.printReason(
          "You are still logged in. Run pivm logout again, or only forget the tokens here: pivm logout "
              + LOCAL);
      throw failed;
    }
  }

  private static LoginRemoval.Remainder remove(
      CommandCall call, LoginFiles files, SavedLogin login, Proxmox proxmox, String account)
      throws IOException {
    var kept = new ArrayList<>(Leftovers.removePools(proxmox, login.tokens(), Instant.now()));
    String cluster = ClusterIdentity.of(proxmox);
    LoginRemoval.Remainder left = new LoginRemoval(proxmox, account).run(login, files);
    kept.addAll(left.kept());
    if (cluster != null) {
      kept.addAll(forgetBackupServers(call, cluster));
    }
    return new LoginRemoval.Remainder(kept, left.refused());
  }

  /** Without a connection, {@code backup-server logout} could no longer forget their tokens. */
  private static List<String> forgetBackupServers(CommandCall call, String cluster) {
    Workspace workspace = call.workspace();
    var tokens = new ServerTokens(SharedFolder.filesOf(StateFolder.of(workspace), cluster));
    Set<String> servers = tokens.all().keySet();
    if (servers.isEmpty()) {
      return List.of();
    }
    String start = "The token for the backup server " + String.join(", ", servers);
    if (Machine.isSetUp(call)
        || ClusterConnection.isConfigured(SavedLogin.ignoredIn(workspace))
        || !new ManagedClusters(workspace).names().isEmpty()) {
      return List.of(
          start
              + " stays, for this machine's other connection. To forget it: pivm backup-server logout");
    }
    servers.forEach(tokens::forget);
    return List.of(start + " is forgotten here, and stays valid until you delete it there.");
  }
}
