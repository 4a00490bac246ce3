package pivm.engine.manifests;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.datacenter.access.AccessNames;
import pivm.engine.model.access.AccessHolder;
import pivm.engine.model.access.AccessState;
import pivm.engine.model.manifest.Place;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.SettingSource;
import pivm.engine.model.settings.Settings;
import pivm.engine.model.settings.SshKeys;
import pivm.engine.model.settings.VariablesFile;
import pivm.proxmox.https.Credentials;
import pivm.proxmox.https.Endpoint;

/**
 * The connection that {@code pivm login} has saved for this user. It only fills in what options,
 * the environment and {@code variables.json} leave open, and its tokens never go to another address
 * or certificate. {@link #usable} decides who gets which part of it.
 *
 * @param token the limited token, with the role of automation; null if the person can't create one
 * @param personalToken the token with all of the person's privileges; null if there is none
 * @param manifests the folder to use outside of manifest folders; null for none
 * @param ssh {@code USER@HOST} of a node; null for no ssh
 * @param created the tokens, users and roles that this machine has begun to create in Proxmox
 */
public record SavedLogin(
    String endpoint,
    LoginTrust trust,
    @Nullable String token,
    @Nullable String personalToken,
    @Nullable String manifests,
    @Nullable String ssh,
    List<String> created) {

  /** With the value {@code off}, the saved login isn't used. */
  private static final String VARIABLE = "PIVM_LOGIN";

  private static final Place PLACE = new Place("pivm login", 0, 0);

  /**
   * Returns the part of the login that a workspace may use; null if there is none. Only a
   * {@linkplain Workspace#personal person's workspace} gets the personal token. Timers get nothing,
   * so that a login never sets them to work.
   */
  static @Nullable SavedLogin usable(Workspace workspace) {
    LoginFiles files = LoginFiles.of(workspace);
    if (files == null
        || "off".equals(workspace.environment().get(VARIABLE))
        || workspace.isOfTimer()) {
      return null;
    }
    SavedLogin all = files.read(workspace);
    return all == null || workspace.isPersonal() ? all : all.withTokens(all.token, null);
  }

  public static Workspace ignoredIn(Workspace workspace) {
    var environment = new HashMap<>(workspace.environment());
    environment.put(VARIABLE, "off");
    return workspace.with(workspace.directory(), environment, workspace.options());
  }

  /** True if nothing but the login says which cluster is meant. */
  public static boolean namesCluster(Settings settings) {
    return supplies(settings, SettingKeys.ENDPOINT);
  }

  /** True if a setting's value comes from the login. */
  public static boolean supplies(Settings settings, SettingKey key) {
    return settings.source(key).equals(new SettingSource.File(PLACE));
  }

  /** Returns the login if it says which certificates count; null if the settings do. */
  public static @Nullable SavedLogin trustedIn(Workspace workspace) {
    SavedLogin login = workspace.login();
    Settings settings = workspace.settings();
    return login != null
            && login.fits(settings)
            && (settings.text(SettingKeys.FINGERPRINT) == null
                || supplies(settings, SettingKeys.FINGERPRINT))
        ? login
        : null;
  }

  /**
   * Returns null unless the workspace connects with the personal token.
   *
   * @throws PivmException if its secret is lost
   */
  public static Credentials.@Nullable ApiToken personalSecret(Workspace workspace) {
    SavedLogin login = workspace.login();
    if (login == null
        || login.personalToken == null
        || !supplies(workspace.settings(), SettingKeys.TOKEN)) {
      return null;
    }
    LoginFiles files = Objects.requireNonNull(LoginFiles.of(workspace));
    Credentials.ApiToken secret = files.secrets().get(login.personalToken);
    if (secret == null) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          files.secretFile(true) + " is missing or damaged. To replace it: pivm login");
    }
    return secret;
  }

  /** Says why a saved login gives a workspace no token; null if the login isn't the reason. */
  public static @Nullable String whyUnused(Workspace workspace) {
    SavedLogin login = workspace.login();
    Settings settings = workspace.settings();
    if (login == null || !login.isFor(settings)) {
      return null;
    }
    SettingKey other = login.otherTrust(settings);
    if (other != null) {
      return "Your login isn't used, because "
          + settings.source(other).label()
          + " names another certificate. Remove that, and run: pivm login";
    }
    return workspace.isPersonal()
        ? "The last login didn't finish. To finish it: pivm login"
        : "This login has no token for assistants, scheduled plans and the web page. An administrator can create one: pivm setup --token-only";
  }

  public Endpoint node(Workspace workspace) {
    return trust.endpoint(endpoint, workspace.environment());
  }

  /** Returns the user who has logged in, as far as that is known. */
  public String person() {
    return tokens().stream()
        .filter(AccessNames::isPersonalToken)
        .findFirst()
        .map(one -> AccessHolder.account(one).user())
        .orElse(AccessState.ROOT);
  }

  /** Returns all tokens that may exist in Proxmox, the personal one first. */
  public List<String> tokens() {
    return Stream.of(Stream.ofNullable(personalToken), Stream.ofNullable(token), created.stream())
        .flatMap(some -> some)
        .filter(one -> one.contains("!"))
        .distinct()
        .toList();
  }

  public SavedLogin withTrust(LoginTrust other) {
    return new SavedLogin(endpoint, other, token, personalToken, manifests, ssh, created);
  }

  public SavedLogin withTokens(@Nullable String limited, @Nullable String personal) {
    return new SavedLogin(endpoint, trust, limited, personal, manifests, ssh, created);
  }

  public SavedLogin withManifests(Path folder) {
    return new SavedLogin(endpoint, trust, token, personalToken, folder.toString(), ssh, created);
  }

  public SavedLogin withSsh(@Nullable String other) {
    return new SavedLogin(endpoint, trust, token, personalToken, manifests, other, created);
  }

  public SavedLogin withCreated(Stream<String> names) {
    return new SavedLogin(
        endpoint, trust, token, personalToken, manifests, ssh, names.distinct().toList());
  }

  /** False if the settings name another cluster, certificate or way to connect. */
  boolean fits(Settings settings) {
    return isFor(settings) && otherTrust(settings) == null;
  }

  private boolean isFor(Settings settings) {
    String named = settings.text(SettingKeys.ENDPOINT);
    return named == null
        ? settings.text(SettingKeys.PMXCFS) == null
            && (ssh != null || !"cli".equals(settings.text(SettingKeys.VIA)))
        : named.replaceFirst("/$", "").equalsIgnoreCase(endpoint);
  }

  /** Returns the setting that accepts other certificates than the login; null if none does. */
  public @Nullable SettingKey otherTrust(Settings settings) {
    String pinned = settings.text(SettingKeys.FINGERPRINT);
    if (pinned != null && !pinned.equalsIgnoreCase(trust.fingerprint())) {
      return SettingKeys.FINGERPRINT;
    }
    return settings.text(SettingKeys.AUTHORITY) == null ? null : SettingKeys.AUTHORITY;
  }

  VariablesFile completing(VariablesFile variables, LoginFiles files) {
    var values = new HashMap<SettingKey, String>();
    values.put(SettingKeys.ENDPOINT, endpoint);
    if (token != null || personalToken != null) {
      values.put(SettingKeys.TOKEN, "file:" + files.secretFile(personalToken != null));
    }
    if (trust.fingerprint() != null) {
      values.put(SettingKeys.FINGERPRINT, trust.fingerprint());
    }
    if (ssh != null && ssh.contains("@")) {
      values.put(SshKeys.USER, ssh.substring(0, ssh.lastIndexOf('@')));
      values.put(SshKeys.HOSTS, ssh.substring(ssh.lastIndexOf('@') + 1));
    }
    var entries = new TreeMap<>(variables.entries());
    values.forEach(
        (key, text) -> entries.putIfAbsent(key.path(), new VariablesFile.Entry(text, PLACE)));
    return new VariablesFile(entries, variables.sections(), variables.findings());
  }
}
