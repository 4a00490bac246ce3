package pivm.cli.install;

import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandEntry;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.PersonalLogin;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.kinds.datacenter.access.AccessRows;
import pivm.engine.manifests.SavedLogin;
import pivm.engine.procedures.install.LoginRemoval;
import pivm.engine.procedures.install.ProxmoxAccess;
import pivm.engine.rails.Actor;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeCommand;
import pivm.proxmox.json.Json;

/** {@code pivm token issue}. It makes no plan and no run, so that nothing records the secret. */
public final class TokenIssueCommand implements Command {
  public static CommandEntry entry() {
    return CommandEntry.of(
        "token issue",
        "give an API token a new secret, and show it once",
        "The token keeps its permissions, and its old secret stops working. PIVM stores nothing.",
        TokenIssueCommand::new,
        "pivm token issue 'ci@pve!deploy'",
        "after pivm token add and pivm apply",
        "pivm token issue 'ci@pve!deploy' --login anna@pve",
        "with your own login instead of PIVM's token");
  }

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters("TOKEN", 1, 1, "USER@REALM!NAME, in single quotes")
        .flag("-y --yes", "replace the secret without asking")
        .value("--login", "USER", "log in as this user, instead of using PIVM's connection")
        .value(
            "--password",
            "REFERENCE",
            "this user's password, as env:NAME or file:PATH (default: ask)")
        .dryRun()
        .connection();
  }

  @Override
  public ExitCode run(CommandCall call) {
    String id = call.parsed().parameters().getFirst();
    if (!id.matches(AccessRows.TOKENS.ids())) {
      throw call.parsed().usage(id + " is not " + AccessRows.TOKENS.idsInWords());
    }
    Actors.needPerson(call, "see a token's secret");
    if (!(Actors.of(call.shell()) instanceof Actor.Human)) {
      throw new PivmException(
          ExitCode.UNCONFIRMED, "Nothing was changed: a timer would write the secret to its log.");
    }
    var prompt = new Prompt(call);
    if (call.parsed().has("--login") || (prompt.present() && needsPassword(call))) {
      try (Proxmox proxmox = PersonalLogin.of(call, call.workspace().login()).connect()) {
        return issue(call, prompt, new ProxmoxAccess(proxmox), id);
      }
    }
    try (ClusterConnection connection = ClusterConnection.open(call.connected())) {
      if (id.equals(connection.user())) {
        throw failed(
            ExitCode.FAILED,
            "Nothing was changed: PIVM is connected with " + id + ", and would lock itself out.",
            "Add --login USER@REALM, and give PIVM the new secret afterwards.");
      }
      return issue(call, prompt, new ProxmoxAccess(connection.proxmox()), id);
    }
  }

  private static boolean needsPassword(CommandCall call) {
    if (!SavedLogin.namesCluster(call.settings())) {
      return false;
    }
    try (ClusterConnection connection = ClusterConnection.open(call.workspace())) {
      return !new LoginRemoval(connection.proxmox(), String.valueOf(connection.user()))
          .managesTokens();
    }
  }

  private static ExitCode issue(CommandCall call, Prompt prompt, ProxmoxAccess access, String id) {
    if (!access.hasToken(id)) {
      throw failed(
          ExitCode.FAILED,
          "No token " + id + " was found among those that you may see.",
          "To look with your own login, add --login USER@REALM. To create it: pivm token add "
              + NodeCommand.quoted(id)
              + ", then pivm apply access");
    }
    call.stopIfDryRun("replace the secret of " + id);
    if (!prompt.confirmPlan(
        "Whatever uses " + id + " stops working until it gets the new secret. Replace it?")) {
      return ExitCode.UNCONFIRMED;
    }
    String token = replace(access, id);
    if (call.output().json()) {
      call.output().json(Json.object().put("id", id).put("token", token).build());
    } else {
      call.printProgress("The secret is shown only once: store it in your password manager.");
      call.output().line(token);
    }
    return ExitCode.DONE;
  }

  private static String replace(ProxmoxAccess access, String id) {
    try {
      return access.newSecret(id);
    } catch (ProxmoxException.Forbidden refused) {
      throw failed(
          ExitCode.NOT_PERMITTED,
          "Nothing was changed: only the token's user, or somebody with User.Modify, may replace its secret.",
          "To use your own login, add --login USER@REALM");
    } catch (ProxmoxException.InvalidParameters old) {
      throw failed(
          ExitCode.FAILED,
          "Nothing was changed: replacing a secret needs libpve-access-control 9.1 or later.",
          "Update the node, or create the token again under Datacenter > Permissions > API Tokens.");
    } catch (ProxmoxException lost) {
      throw failed(
          ExitCode.FAILED,
          "No new secret arrived: " + lost.getMessage(),
          "The old one may no longer work. Run this command again.");
    }
  }

  private static PivmException failed(ExitCode exit, String reason, String next) {
    return new PivmException(exit, reason, next);
  }
}
