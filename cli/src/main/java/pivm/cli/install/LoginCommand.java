package pivm.cli.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import pivm.cli.CommandLineInterface;
import pivm.cli.plan.ChangesCommand;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandEntry;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.PersonalLogin;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.NodeAccess;
import pivm.engine.connect.OwnLogin;
import pivm.engine.manifests.LoginFiles;
import pivm.engine.manifests.LoginTrust;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.SavedLogin;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.edit.SectionEditor;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.Settings;
import pivm.engine.orders.ClusterManager;
import pivm.engine.procedures.install.LoginSetup;
import pivm.engine.rails.Actor;
import pivm.engine.rails.PivmRole;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.https.CertificateFingerprint;
import pivm.proxmox.https.Endpoint;
import pivm.proxmox.json.Json;

/** {@code pivm login}: creates tokens for this machine, and saves the connection. */
public final class LoginCommand implements Command {
  private static final String LIMITED = "--limited";

  public static CommandEntry entry() {
    return CommandEntry.of(
        "login",
        "connect to Proxmox VE once, for every shell and folder",
        "Creates two API tokens for this machine: one with your privileges for your own commands, and one with the role PIVM for assistants and a web page that other machines reach. They are saved in ~/.config/pivm, where only you can read them; your password isn't saved. Options, the environment and variables.json take precedence.",
        LoginCommand::new,
        "pivm login https://pve:8006",
        "asks for root's password, and offers to import your guests",
        "pivm login",
        "again, to accept another certificate, or to replace a missing token");
  }

  @Override
  public void declare(CommandOptions options) {
    options.parameters("ADDRESS", 0, 1, "a node's name or address, or the URL of its web page");
    PersonalLogin.declare(options);
    options.value(SshSetup.OPTION, "USER@HOST", "also use ssh to this node, for what needs root");
    options
        .value("--fingerprint", "SHA256", "trust this certificate without asking")
        .value(
            "--folder",
            "FOLDER",
            "use this manifest folder; if it is new, import the guests into it")
        .values(
            "--also",
            "PRIVILEGE",
            "add an optional privilege to the role PIVM, which assistants, timers and commits have")
        .flag(LIMITED, "save no token with your own privileges; you then have the role PIVM too")
        .dryRun();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    needPerson(call, "log in");
    if (NodeAccess.here() != null) {
      throw new PivmException(
          ExitCode.WRONG_USAGE, "Root on a node needs no login. To install PIVM here: pivm setup");
    }
    LoginFiles files = LoginFiles.of(call.workspace());
    if (files == null) {
      throw call.parsed().usage("HOME isn't set, so the login can't be saved");
    }
    List<String> addresses = addresses(call, files.read(call.workspace()));
    var _ = SetupParts.privileges(call);
    call.stopIfDryRun(
        "create tokens on "
            + String.join(" or ", addresses)
            + ", and save them in "
            + files.folder());
    try (var _ = files.lock()) {
      return logIn(call, files);
    }
  }

  /** Both commands use the personal token, so a timer may not run them either. */
  static void needPerson(CommandCall call, String action) {
    Actors.needPerson(call, action);
    if (!(Actors.of(call.shell()) instanceof Actor.Human)) {
      throw new PivmException(
          ExitCode.UNCONFIRMED, "Nothing was changed: only a person can " + action + ".");
    }
  }

  private static ExitCode logIn(CommandCall call, LoginFiles files)
      throws IOException, InterruptedException {
    Workspace workspace = call.workspace();
    SavedLogin before = files.read(workspace);
    String given = fingerprint(call);
    LoginServer server = LoginServer.find(addresses(call, before), given, workspace.environment());
    LoginTrust trust = server.confirm(call, before, given != null);

    SavedLogin login =
        before != null
            ? before.withTrust(trust)
            : new SavedLogin(server.address(), trust, null, null, null, null, files.orphans());
    Endpoint node = login.node(workspace);
    Proxmox saved = withoutPassword(call, files, login);
    OwnLogin person = saved != null ? null : PersonalLogin.of(call, before).logIn(node);
    Optional<String> sshHost;
    try (Proxmox proxmox = person == null ? Objects.requireNonNull(saved) : person.opener().get()) {
      login = login.withTrust(server.complete(trust, proxmox));
      sshHost = server.sshHost(login.trust(), proxmox);
      if (person != null) {
        login =
            createTokens(call, new LoginSetup(workspace, files, login, proxmox, person.account()));
      }
    }
    files.write(login);
    report(call, files, login);
    if (isOverridden(
        call, workspace.with(workspace.directory(), workspace.environment(), Map.of()), login)) {
      return ExitCode.DONE;
    }
    String wanted = call.parsed().text(SshSetup.OPTION);
    if (wanted != null) {
      login = login.withSsh(SshSetup.connect(call, wanted));
    } else if (sshHost.isPresent()
        && (before == null || (before.token() == null && before.personalToken() == null))) {
      login = login.withSsh(SshSetup.offer(call, new Prompt(call), "root@" + sshHost.get()));
    }
    files.write(login);
    return chooseFolder(call, files, login);
  }

  /** Connects with the personal token if there is nothing to create; null otherwise. */
  private static @Nullable Proxmox withoutPassword(
      CommandCall call, LoginFiles files, SavedLogin login) {
    Endpoint node = login.node(call.workspace());
    return PersonalLogin.isGiven(call)
            || call.parsed().has("--also")
            || call.parsed().has(LIMITED)
            || (login.token() != null && !LoginSetup.works(node, files, login.token()))
        ? null
        : LoginSetup.connect(node, files, login.personalToken());
  }

  private static SavedLogin createTokens(CommandCall call, LoginSetup setup) {
    try {
      return setup.run(SetupParts.privileges(call), !call.parsed().has(LIMITED));
    } catch (IOException | ProxmoxException failed) {
      throw new PivmException(
          ExitCode.FAILED,
          failed,
          failed.getMessage() + ".",
          "Run the same command again to finish, or pivm logout to remove what was created.");
    }
  }

  private static void report(CommandCall call, LoginFiles files, SavedLogin login) {
    if (call.output().json()) {
      call.output()
          .json(
              Json.object()
                  .put("endpoint", login.endpoint())
                  .putIfPresent("token", login.token())
                  .putIfPresent("personalToken", login.personalToken())
                  .build());
    } else if (login.personalToken() == null) {
      call.output()
          .line("Logged in. The token " + login.token() + " is saved in " + files.folder() + ".");
    } else {
      call.output()
          .line(
              "Logged in. A token with all privileges of "
                  + login.person()
                  + " is saved in "
                  + files.folder()
                  + ", for your own commands.");
      call.printProgress(
          login.token() == null
              ? "AI assistants get no token, since you may not change users and roles."
              : "AI assistants get a second token, limited to the role " + PivmRole.NAME + ".");
    }
  }

  private static ExitCode chooseFolder(CommandCall call, LoginFiles files, SavedLogin login)
      throws IOException {
    Path folder = folder(call, new Prompt(call));
    if (folder == null || folder.equals(Workspace.treeAbove(folder))) {
      // Otherwise, init does this. The call's own workspace doesn't have the login yet.
      Workspace before = call.workspace();
      ChangesCommand.beginRecord(
          call, () -> before.with(before.directory(), before.environment(), Map.of()));
    }
    if (folder == null) {
      call.printProgress("Next: pivm");
      return ExitCode.DONE;
    }
    Path settings = folder.resolve("variables.json");
    boolean hadSettings = Files.exists(settings);
    ExitCode exit =
        folder.equals(Workspace.treeAbove(folder))
            ? ExitCode.DONE
            : new CommandLineInterface(call.output().json() ? call.shell().silent() : call.shell())
                .run("init", folder.toString(), "--import");
    if (!hadSettings && Files.exists(settings)) {
      // Old snapshots keep Proxmox from making a template, or deleting a moved disk.
      SettingKey key = SettingKeys.EXPIRE_COPIES;
      SafeFile.write(
          settings,
          SectionEditor.set(SafeFile.read(settings), key.section(), key.name(), key.json("7d")));
    }
    if (folder.equals(Workspace.treeAbove(folder)) && claim(call, folder, login)) {
      files.write(login.withManifests(folder));
      if (!hadSettings) {
        commitSettings(call, folder);
      }
      call.printProgress(
          "PIVM now uses the manifests in "
              + folder
              + ", unless you run it in another manifest folder.");
    }
    return exit;
  }

  /**
   * Names the cluster in a folder, so that a later login can't apply it to another. Returns false
   * if it is another's already.
   */
  private static boolean claim(CommandCall call, Path folder, SavedLogin login) {
    Workspace there = call.workspace().with(folder, call.shell().environment(), Map.of());
    if (!isOverridden(call, there, login)) {
      try (ClusterManager manager = ClusterManager.open(there, call.caller())) {
        if (manager.identityCheck().problem().isEmpty()) {
          manager.identityCheck().record();
          return true;
        }
      }
    }
    call.printReason(
        folder + " belongs to another cluster. To choose a new folder: pivm login --folder FOLDER");
    return false;
  }

  private static List<String> addresses(CommandCall call, @Nullable SavedLogin before) {
    String typed =
        call.parsed().parameters().isEmpty()
            ? (before == null ? null : before.endpoint())
            : call.parsed().parameters().getFirst();
    if (typed == null) {
      throw call.parsed().usage("ADDRESS is missing, such as https://pve:8006");
    }
    List<String> addresses = LoginAddress.candidates(typed);
    if (addresses.isEmpty()) {
      throw call.parsed().usage(typed + " is not an address such as https://pve:8006");
    }
    if (before != null && !addresses.contains(before.endpoint())) {
      throw new PivmException(
          ExitCode.FAILED,
          "You are logged in to " + before.endpoint() + ". Nothing was changed.",
          "To switch, run pivm logout first. For a second cluster: pivm setup --token-only --endpoint "
              + addresses.getFirst());
    }
    String known =
        before != null
            ? before.endpoint()
            : call.workspace().uncheckedSettings().text(SettingKeys.ENDPOINT);
    return known != null && addresses.contains(known) ? List.of(known) : addresses;
  }

  private static @Nullable String fingerprint(CommandCall call) {
    String given = call.parsed().text("--fingerprint");
    try {
      return given == null ? null : CertificateFingerprint.parse(given).text();
    } catch (IllegalArgumentException wrong) {
      throw call.parsed().usage("--fingerprint is not one SHA-256 fingerprint");
    }
  }

  private static boolean isOverridden(CommandCall call, Workspace workspace, SavedLogin login) {
    Settings settings = workspace.uncheckedSettings();
    String named = settings.text(SettingKeys.ENDPOINT);
    SettingKey other =
        named != null && !named.replaceFirst("/$", "").equalsIgnoreCase(login.endpoint())
            ? SettingKeys.ENDPOINT
            : login.otherTrust(settings);
    if (other != null
        || (settings.text(SettingKeys.TOKEN) != null
            && !SavedLogin.supplies(settings, SettingKeys.TOKEN))) {
      call.printReason(
          "note: here, "
              + settings.source(other != null ? other : SettingKeys.TOKEN).label()
              + " takes precedence over this login"
              + (other != null ? ", so no manifest folder was chosen." : "."));
    }
    return other != null || workspace.login() == null;
  }

  private static @Nullable Path folder(CommandCall call, Prompt prompt) {
    String named = call.parsed().text("--folder");
    if (named == null) {
      Path known =
          call.workspace().tree() != null ? call.workspace().tree() : call.workspace().installed();
      SavedLogin before = call.workspace().login();
      if (before != null && before.manifests() != null) {
        return null;
      }
      boolean meant =
          known != null
              && !known.equals(call.shell().shipped())
              && prompt.yes("Are the manifests in " + known + " for this cluster?");
      named =
          meant
              ? String.valueOf(known)
              : prompt.answer("Folder to import your guests into, or none [~/proxmox]: ");
    }
    if (named == null || named.matches("(?i)none|no?")) {
      return null;
    }
    String path = named.matches("(?i)|y|yes") ? "~/proxmox" : named;
    return call.shell()
        .directory()
        .resolve(
            path.startsWith("~/")
                ? call.shell().environment().getOrDefault("HOME", ".") + path.substring(1)
                : path)
        .normalize();
  }

  /** Says nothing, since the import has just told why git can't commit, if it can't. */
  private static void commitSettings(CommandCall call, Path folder) {
    try (ClusterManager manager =
        ClusterManager.of(
            new CommandCall(call.shell().in(folder).silent(), call.parsed()).manager())) {
      manager.commits().commitAll();
    }
  }
}
