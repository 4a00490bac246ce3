package pivm.cli.install;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.PersonalLogin;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.procedures.install.InstallPart;
import pivm.engine.procedures.install.PartInstaller;
import pivm.engine.procedures.install.PartInstaller.Action;
import pivm.engine.procedures.install.PartInstaller.Intent;
import pivm.engine.procedures.install.SetupRecord;
import pivm.engine.procedures.install.ShownTokenPart;
import pivm.engine.rails.PivmRole;
import pivm.proxmox.Proxmox;
import pivm.proxmox.command.NodeCommand;
import pivm.proxmox.json.Json;

/**
 * {@code pivm setup --token-only}: logs in to Proxmox and creates two API tokens, one read-only and
 * one read-write. Nothing is installed or stored on this machine.
 */
final class TokenSetup {
  private static final String AUDITOR = "PVEAuditor";

  /** Options that apply only to a full set-up and have no effect with {@code --token-only}. */
  private static final List<String> OF_MACHINES =
      List.of("--storage", "--repo", "--no-proxmox", "--enable-timers", "--upgrade", "--root");

  private final CommandCall call;
  private final Prompt prompt;

  private TokenSetup(CommandCall call) {
    this.call = call;
    this.prompt = new Prompt(call);
  }

  static ExitCode run(CommandCall call) throws IOException {
    for (String option : OF_MACHINES) {
      if (call.parsed().has(option)) {
        throw call.parsed().usage(option + " can't be combined with --token-only");
      }
    }
    Actors.needPerson(call, "make API tokens");
    var setup = new TokenSetup(call);
    try (Proxmox proxmox = new PersonalLogin(call, setup.prompt).connect()) {
      return setup.make(proxmox);
    }
  }

  private ExitCode make(Proxmox proxmox) throws IOException {
    var setupRecord = SetupRecord.unwritten();
    var installer = new PartInstaller(setupRecord);
    List<ShownTokenPart> tokens = tokens(proxmox);
    List<Intent> plan =
        installer.plan(parts(proxmox, setupRecord, tokens)).stream()
            .filter(intent -> intent.changes() || intent.action() == Action.LEAVE)
            .toList();
    boolean makes = !call.parsed().has("--dry-run") && plan.stream().anyMatch(Intent::changes);
    if (!makes || !call.output().json()) {
      // The JSON output is a single value: either the new tokens or, if no tokens are created, the
      // plan.
      SetupCommand.show(call, plan);
    }
    if (call.parsed().has("--dry-run")) {
      call.printProgress(
          "\nNothing was changed. The list above shows what pivm setup --token-only would do.");
      return ExitCode.DONE;
    }
    if (!makes) {
      call.printProgress(
          "\nNothing to do. To create new secrets: pivm setup --token-only --new-token");
      return ExitCode.DONE;
    }
    if (!prompt.confirmPlan("Do this?")) {
      return ExitCode.UNCONFIRMED;
    }
    try {
      installer.carryOut(plan, done -> {});
    } catch (IOException failed) {
      throw new PivmException(
          ExitCode.FAILED,
          failed,
          failed.getMessage() + ".",
          "Run the same command to continue; add --new-token if a token already exists.");
    } finally {
      print(tokens.stream().filter(token -> token.secret() != null).toList());
    }
    return ExitCode.DONE;
  }

  private List<InstallPart> parts(
      Proxmox proxmox, SetupRecord setupRecord, List<ShownTokenPart> tokens) {
    var parts =
        new ArrayList<>(
            ShownTokenPart.userAndRoles(
                proxmox, user(), role(), SetupParts.privileges(call), setupRecord));
    parts.addAll(tokens);
    return parts;
  }

  private List<ShownTokenPart> tokens(Proxmox proxmox) {
    String name = call.parsed().text("--token-name");
    String before = name == null ? "" : name + "-";
    boolean renew = call.parsed().has("--new-token");
    return List.of(
        new ShownTokenPart(proxmox, user(), before + "look", AUDITOR, PivmRole.LOG, renew),
        new ShownTokenPart(proxmox, user(), before + "change", role(), PivmRole.LOG, renew));
  }

  private String user() {
    return call.parsed().text("--user", PivmRole.USER);
  }

  private String role() {
    return call.parsed().text("--role", PivmRole.NAME);
  }

  /**
   * Secrets can be shown only once, so after an error this still prints the secrets of any tokens
   * already created.
   */
  private void print(List<ShownTokenPart> tokens) {
    if (tokens.isEmpty()) {
      return;
    }
    String endpoint = call.settings().text(SettingKeys.ENDPOINT);
    String fingerprint = call.settings().text(SettingKeys.FINGERPRINT);
    if (call.output().json()) {
      List<Json> shown = tokens.stream().map(TokenSetup::json).toList();
      call.output()
          .json(
              Json.object()
                  .putIfPresent("endpoint", endpoint)
                  .putIfPresent("fingerprint", fingerprint)
                  .put("tokens", Json.array(shown))
                  .build());
      return;
    }
    call.printProgress("\nThe secrets are shown only once: store them in your password manager.\n");
    export("PIVM_ENDPOINT", endpoint);
    export("PIVM_FINGERPRINT", fingerprint);
    for (ShownTokenPart token : tokens) {
      call.output().line("# " + (token.role().equals(AUDITOR) ? "to look" : "to change"));
      export("PIVM_TOKEN", token.secret());
    }
    call.printProgress("\nSet PIVM_TOKEN to one of the tokens. Next: pivm doctor");
  }

  private static Json json(ShownTokenPart token) {
    return Json.object()
        .put("role", token.role())
        .put("token", String.valueOf(token.secret()))
        .build();
  }

  private void export(String variable, @Nullable String value) {
    if (value != null) {
      call.output().line("export " + variable + "=" + NodeCommand.quoted(value));
    }
  }
}
