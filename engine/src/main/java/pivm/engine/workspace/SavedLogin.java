package pivm.engine.workspace;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Place;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.SettingSource;
import pivm.engine.model.settings.Settings;
import pivm.engine.model.settings.SshKeys;
import pivm.engine.model.settings.VariablesFile;
import pivm.engine.secret.FileTrust;
import pivm.engine.store.OwnerOnly;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * The connection that {@code pivm login} has saved for this user. It only fills in what options,
 * the environment and {@code variables.json} leave open, and its token never goes to another
 * address or certificate.
 *
 * @param fingerprint null if an authority that this machine trusts has signed the certificate
 * @param token {@code USER@REALM!NAME}; the secret is in a file of its own
 * @param manifests the folder to use outside of manifest folders; null for none
 * @param ssh {@code USER@HOST} of a node; null for no ssh
 */
public record SavedLogin(
    String endpoint,
    @Nullable String fingerprint,
    String token,
    @Nullable String manifests,
    @Nullable String ssh) {
  /** With the value {@code off}, the saved login isn't used. */
  private static final String VARIABLE = "PIVM_LOGIN";

  private static final Place PLACE = new Place("pivm login", 0, 0);

  public static Workspace ignoredIn(Workspace workspace) {
    var environment = new HashMap<>(workspace.environment());
    environment.put(VARIABLE, "off");
    return workspace.with(workspace.directory(), environment, workspace.options());
  }

  /** True if nothing but the login says which cluster is meant. */
  public static boolean namesCluster(Settings settings) {
    return settings.source(SettingKeys.ENDPOINT).equals(new SettingSource.File(PLACE));
  }

  /** Returns null if the user has no home folder. */
  public static @Nullable Path file(Workspace workspace) {
    String config = workspace.environment().getOrDefault("XDG_CONFIG_HOME", "");
    String home = workspace.environment().getOrDefault("HOME", "");
    return config.startsWith("/")
        ? Path.of(config, "pivm/login.json")
        : home.startsWith("/") ? Path.of(home, ".config/pivm/login.json") : null;
  }

  /** Returns null if there is none. A timer never acts through a person's login. */
  public static @Nullable SavedLogin read(Workspace workspace) {
    Path file = file(workspace);
    if (file == null
        || "off".equals(workspace.environment().get(VARIABLE))
        || workspace.environment().getOrDefault("PIVM_ACTOR", "").startsWith("timer")
        || !Files.isRegularFile(file)) {
      return null;
    }
    String problem =
        new FileTrust(FileTrust.allowed(workspace.environment(), workspace.directory()))
            .problem(file);
    try {
      Json.Obj stored = JsonText.read(Files.readString(file)).asObject();
      if (problem == null && stored.has("endpoint") && stored.has("token")) {
        return RecordCodec.COMMON.read(SavedLogin.class, stored);
      }
    } catch (IOException | JsonText.Malformed | IllegalArgumentException damaged) {
      problem = damaged.getMessage();
    }
    workspace.remark(
        "warning: "
            + file
            + " isn't used: "
            + Objects.toString(problem, "it is incomplete")
            + ". To replace it: pivm login");
    return null;
  }

  /**
   * @param secret {@code USER@REALM!NAME=SECRET}; null to keep the saved one
   */
  public void write(Path file, @Nullable String secret) throws IOException {
    OwnerOnly.makeFolder(file.resolveSibling(""));
    if (secret != null) {
      OwnerOnly.replace(secretFile(file), secret + "\n");
    }
    OwnerOnly.replace(file, JsonText.write(RecordCodec.COMMON.write(this)) + "\n");
  }

  public static void delete(Path file) throws IOException {
    Files.deleteIfExists(secretFile(file));
    Files.deleteIfExists(file);
  }

  private static Path secretFile(Path file) {
    return file.resolveSibling("token");
  }

  /** False if the settings name another cluster, certificate or way to connect. */
  boolean fits(Settings settings) {
    String named = settings.text(SettingKeys.ENDPOINT);
    String pinned = settings.text(SettingKeys.FINGERPRINT);
    return (named == null
            ? settings.text(SettingKeys.PMXCFS) == null
                && (ssh != null || !"cli".equals(settings.text(SettingKeys.VIA)))
            : named.replaceFirst("/$", "").equalsIgnoreCase(endpoint))
        && (pinned == null || pinned.equalsIgnoreCase(fingerprint));
  }

  VariablesFile completing(VariablesFile variables, Path file) {
    var entries = new TreeMap<>(variables.entries());

    entries.putIfAbsent(SettingKeys.ENDPOINT.path(), new VariablesFile.Entry(endpoint, PLACE));
    entries.putIfAbsent(
        SettingKeys.TOKEN.path(), new VariablesFile.Entry("file:" + secretFile(file), PLACE));
    if (fingerprint != null) {
      entries.putIfAbsent(
          SettingKeys.FINGERPRINT.path(), new VariablesFile.Entry(fingerprint, PLACE));
    }
    if (ssh != null && ssh.contains("@")) {
      int at = ssh.lastIndexOf('@');
      entries.putIfAbsent(
          SshKeys.USER.path(), new VariablesFile.Entry(ssh.substring(0, at), PLACE));
      entries.putIfAbsent(
          SshKeys.HOSTS.path(), new VariablesFile.Entry(ssh.substring(at + 1), PLACE));
    }
    return new VariablesFile(entries, variables.sections(), variables.findings());
  }
}
