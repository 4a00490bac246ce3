package pivm.cli.install;

import java.io.IOException;
import java.util.Objects;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandEntry;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.PersonalLogin;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.install.ProxmoxAccess;
import pivm.engine.rails.PivmRole;
import pivm.engine.workspace.SavedLogin;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;

/** {@code pivm logout}: removes this machine's token, in Proxmox and here. */
public final class LogoutCommand implements Command {
  private static final String LOCAL = "--local";

  public static CommandEntry entry() {
    return CommandEntry.of(
        "logout",
        "remove the saved login and its token",
        "A token can't remove itself, so this asks for a password. Manifests, history and the user pivm@pve stay.",
        LogoutCommand::new,
        "pivm logout",
        "in Proxmox and on this machine",
        "pivm logout --local",
        "only on this machine, if the cluster is gone");
  }

  @Override
  public void declare(CommandOptions options) {
    PersonalLogin.declare(options.flag(LOCAL, "leave the token in Proxmox").dryRun());
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException {
    Actors.needPerson(call, "log out");
    SavedLogin login = call.workspace().login();
    if (login == null) {
      call.printProgress("You aren't logged in.");
      return ExitCode.DONE;
    }
    boolean revokes =
        !call.parsed().has(LOCAL)
            && (new Prompt(call).present() || call.parsed().has("--password"));
    call.stopIfDryRun("remove the token " + login.token() + (revokes ? "" : " from this machine"));
    if (revokes) {
      try (Proxmox proxmox =
          new PersonalLogin(call, new Prompt(call))
              .connect(LoginCommand.endpoint(login.endpoint(), login.fingerprint()))) {
        new ProxmoxAccess(proxmox).removeToken(login.token());
      } catch (ProxmoxException | PivmException failed) {
        call.printReason(
            "You are still logged in. To only forget the token here: pivm logout " + LOCAL);
        throw failed;
      }
    }
    SavedLogin.delete(Objects.requireNonNull(SavedLogin.file(call.workspace())));
    call.printProgress(
        "Logged out of "
            + login.endpoint()
            + ". The user "
            + PivmRole.USER
            + " and its roles stay, since other machines may use them.");
    if (!revokes) {
      call.printReason(
          "Proxmox still has the token. To remove it, on a node: pveum user token remove "
              + login.token().replace('!', ' '));
    }
    return ExitCode.DONE;
  }
}
