package pivm.cli.install;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import pivm.cli.CommandLineInterface;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandEntry;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.PersonalLogin;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.connection.NodeAccess;
import pivm.engine.model.manifest.edit.SectionEditor;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.SettingSource;
import pivm.engine.model.settings.SettingType;
import pivm.engine.model.settings.Settings;
import pivm.engine.store.MachineName;
import pivm.engine.store.OwnerOnly;
import pivm.engine.workspace.SafeFile;
import pivm.engine.workspace.SavedLogin;
import pivm.engine.workspace.Workspace;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.https.CertificateFingerprint;
import pivm.proxmox.https.Credentials;
import pivm.proxmox.https.Endpoint;
import pivm.proxmox.https.HttpsProxmox;
import pivm.proxmox.https.HttpsSettings;
import pivm.proxmox.json.Json;

/** {@code pivm login}: creates a token for this machine, and saves the connection. */
public final class LoginCommand implements Command {
  public static CommandEntry entry() {
    return CommandEntry.of(
        "login",
        "connect to Proxmox VE once, for every shell and folder",
        "Creates the user pivm@pve with its role, and an API token for this machine. The token is saved in ~/.config/pivm, where only you can read it; your password isn't saved. Options, the environment and variables.json take precedence.",
        LoginCommand::new,
        "pivm login https://pve:8006",
        "asks for root's password, and offers to import your guests",
        "pivm login",
        "again, after the certificate has changed or the token was removed");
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
            "--also", "PRIVILEGE", "add an optional privilege to the role now, such as Sys.Modify")
        .dryRun();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    Actors.needPerson(call, "log in");
    if (NodeAccess.here() != null) {
      throw new PivmException(
          ExitCode.WRONG_USAGE, "Root on a node needs no login. To install PIVM here: pivm setup");
    }
    Path file = SavedLogin.file(call.workspace());
    if (file == null) {
      throw call.parsed().usage("HOME isn't set, so the login can't be saved");
    }
    SavedLogin before = call.workspace().login();
    String address = address(call, before);
    call.stopIfDryRun("create a token on " + address + ", and save it in " + file.getParent());
    // A token that can't be saved would be left behind.
    OwnerOnly.makeFolder(file.resolveSibling(""));
    var prompt = new Prompt(call);
    String fingerprint =
        fingerprint(call, prompt, address, before == null ? null : before.fingerprint());
    String secret;
    try (Proxmox proxmox =
        new PersonalLogin(call, prompt).connect(endpoint(address, fingerprint))) {
      secret =
          TokenSetup.issue(
              call, proxmox, before == null ? tokenName() : before.token().replaceFirst(".*!", ""));
    }
    String ssh = before == null ? null : before.ssh();
    String token = secret.substring(0, secret.lastIndexOf('='));
    new SavedLogin(address, fingerprint, token, before == null ? null : before.manifests(), ssh)
        .write(file, secret);
    if (call.output().json()) {
      call.output().json(Json.object().put("endpoint", address).put("token", token).build());
    } else {
      call.output()
          .line("Logged in. The token " + token + " is saved in " + file.getParent() + ".");
    }
    if (isOverridden(call, call.workspace(), address)) {
      return ExitCode.DONE;
    }
    String wanted = call.parsed().text(SshSetup.OPTION);
    if (wanted != null) {
      ssh = SshSetup.connect(call, wanted);
    } else if (before == null) {
      ssh = SshSetup.offer(call, prompt, "root@" + URI.create(address).getHost());
    }
    new SavedLogin(address, fingerprint, token, before == null ? null : before.manifests(), ssh)
        .write(file, null);
    Path folder = folder(call, prompt);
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
          SectionEditor.set(Files.readString(settings), key.section(), key.name(), key.json("7d")));
    }
    if (folder.equals(Workspace.treeAbove(folder)) && claim(call, folder)) {
      new SavedLogin(address, fingerprint, token, folder.toString(), ssh).write(file, null);
      call.printProgress("Outside of manifest folders, PIVM now uses " + folder + ".");
    }
    return exit;
  }

  /**
   * Names the cluster in a folder, so that a later login can't apply it to another. Returns false
   * if it is another's already.
   */
  private static boolean claim(CommandCall call, Path folder) {
    Workspace there = call.workspace().with(folder, call.shell().environment(), Map.of());
    String endpoint = Objects.requireNonNull(there.login()).endpoint();
    if (!isOverridden(call, there, endpoint)) {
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

  private static String address(CommandCall call, @Nullable SavedLogin before) {
    String typed =
        call.parsed().parameters().isEmpty()
            ? (before == null ? null : before.endpoint())
            : call.parsed().parameters().getFirst();
    if (typed == null) {
      throw call.parsed().usage("ADDRESS is missing, such as https://pve:8006");
    }
    String host =
        typed
            .strip()
            .toLowerCase(Locale.ROOT)
            .replaceFirst("^https?://", "")
            .replaceFirst("[/#?].*", "");
    String address = "https://" + host + (host.matches(".*:\\d+") ? "" : ":8006");
    if (new SettingType.Endpoint().fault(address) != null
        || URI.create(address).getHost() == null) {
      throw call.parsed().usage(typed + " is not an address such as https://pve:8006");
    }
    if (before != null && !before.endpoint().equals(address)) {
      throw new PivmException(
          ExitCode.FAILED,
          List.of(
              "You are logged in to " + before.endpoint() + ". Nothing was changed.",
              "To switch, run pivm logout first. For a second cluster: pivm setup --token-only --endpoint "
                  + address),
          null);
    }
    return address;
  }

  static Endpoint endpoint(String address, @Nullable String fingerprint) {
    return new Endpoint(
        URI.create(address),
        fingerprint == null ? Set.of() : Set.of(CertificateFingerprint.parse(fingerprint)));
  }

  /** Returns null for a certificate from a trusted authority, so that it can be renewed. */
  private static @Nullable String fingerprint(
      CommandCall call, Prompt prompt, String address, @Nullable String known) {
    String given = call.parsed().text("--fingerprint");
    if (given != null) {
      try {
        return CertificateFingerprint.parse(given).text();
      } catch (IllegalArgumentException wrong) {
        throw call.parsed().usage("--fingerprint is not one SHA-256 fingerprint");
      }
    }
    try (var api =
        new HttpsProxmox(
            HttpsSettings.of(
                List.of(endpoint(address, null)), new Credentials.Login("root@pam", "")))) {
      // Anybody may read this path, so no login is sent.
      api.call(ApiCall.get("/access/ticket"));
      return null;
    } catch (ProxmoxException.Untrusted unknown) {
      String shown = unknown.certificate().shown();
      if (shown.equals(known)) {
        return known;
      }
      call.shell()
          .err()
          .println(
              (known == null
                      ? "The certificate of " + address + " has this fingerprint:"
                      : "The certificate of " + address + " has changed. Its fingerprint is now:")
                  + "\n"
                  + shown);
      if (!prompt.yes("Is that the one under System > Certificates in Proxmox?")) {
        throw new PivmException(
            ExitCode.UNCONFIRMED,
            List.of(
                "No password was sent. Compare the fingerprint, then pass it with --fingerprint."),
            unknown);
      }
      return shown;
    }
  }

  /** Two machines may have the same name, and must not replace each other's token. */
  private static String tokenName() {
    return "login-"
        + MachineName.get()
            .replaceFirst("\\..*", "")
            .replaceAll("[^A-Za-z0-9-]", "")
            .replaceFirst("^(.{20}).*", "$1")
        + "-"
        + UUID.randomUUID().toString().substring(0, 6);
  }

  private static boolean isOverridden(CommandCall call, Workspace workspace, String address) {
    Settings settings = workspace.uncheckedSettings();
    String named = settings.text(SettingKeys.ENDPOINT);
    boolean other = named != null && !named.replaceFirst("/$", "").equalsIgnoreCase(address);
    if (other || settings.source(SettingKeys.TOKEN) instanceof SettingSource.Environment) {
      call.printReason(
          "note: here, "
              + settings.source(other ? SettingKeys.ENDPOINT : SettingKeys.TOKEN).label()
              + " takes precedence over this login"
              + (other ? ", so no manifest folder was chosen." : "."));
    }
    return other;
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
}
