package pivm.engine.manifests;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.datacenter.access.AccessNames;
import pivm.engine.store.OwnerOnly;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.secret.FileTrust;
import pivm.proxmox.files.AtomicFile;
import pivm.proxmox.https.Credentials;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** The files of a user's {@link SavedLogin}. Each secret has its own. */
public record LoginFiles(Path folder) {
  private static final RecordCodec CODEC = RecordCodec.COMMON.withFlat(LoginTrust.class);

  /** Returns null if the user has no home folder. */
  public static @Nullable LoginFiles of(Workspace workspace) {
    String config = workspace.environment().getOrDefault("XDG_CONFIG_HOME", "");
    String home = workspace.environment().getOrDefault("HOME", "");
    return config.startsWith("/")
        ? new LoginFiles(Path.of(config, "pivm"))
        : home.startsWith("/") ? new LoginFiles(Path.of(home, ".config/pivm")) : null;
  }

  /** True if the user has a saved login, which may not be usable. */
  static boolean exist(Workspace workspace) {
    LoginFiles files = of(workspace);
    return files != null && Files.isRegularFile(files.file());
  }

  private Path file() {
    return folder.resolve("login.json");
  }

  Path secretFile(boolean personal) {
    return folder.resolve(personal ? "personal-token" : "token");
  }

  /** Returns null if there is no login, or after a warning if it can't be used. */
  public @Nullable SavedLogin read(Workspace workspace) {
    if (!Files.isRegularFile(file())) {
      return null;
    }
    String problem =
        new FileTrust(FileTrust.allowed(workspace.environment(), workspace.directory()))
            .problem(file());
    try {
      Json.Obj stored = JsonText.read(Files.readString(file())).asObject();
      if (problem == null
          && stored.has("endpoint")
          && (stored.has("token") || stored.has("created"))) {
        SavedLogin login = CODEC.read(SavedLogin.class, stored);
        var _ = login.node(workspace);
        return login;
      }
    } catch (IOException | JsonText.Malformed | IllegalArgumentException damaged) {
      problem = damaged.getMessage();
    }
    workspace.remark(
        "warning: "
            + file()
            + " isn't used: "
            + Objects.toString(problem, "it is incomplete")
            + ". To replace it: pivm login");
    return null;
  }

  public void write(SavedLogin login) throws IOException {
    OwnerOnly.replace(file(), JsonText.write(CODEC.write(login)) + "\n");
  }

  /** Returns the tokens whose secrets can be read, by their ids. */
  public Map<String, Credentials.ApiToken> secrets() {
    var found = new TreeMap<String, Credentials.ApiToken>();
    for (Path file : List.of(secretFile(true), secretFile(false))) {
      try {
        var token = Credentials.ApiToken.parse(Files.readString(file).strip());
        found.put(token.id(), token);
      } catch (IOException | IllegalArgumentException lost) {
        // The next login replaces it.
      }
    }
    return found;
  }

  /**
   * @param secret {@code USER@REALM!NAME=SECRET}
   */
  public void writeSecret(String secret) throws IOException {
    OwnerOnly.replace(secretFile(AccessNames.isPersonalToken(secret)), secret + "\n");
  }

  /** Returns the tokens of a login whose record is damaged, as far as their secrets name them. */
  public List<String> orphans() {
    return secrets().keySet().stream().filter(id -> id.matches(".*!(pivm-)?login-.*")).toList();
  }

  public void deletePersonalSecret() throws IOException {
    Files.deleteIfExists(secretFile(true));
  }

  /**
   * Keeps two logins or logouts from overwriting each other's record, until the result is closed.
   *
   * @throws PivmException if another is running
   */
  public Closeable lock() throws IOException {
    FileChannel file = OwnerOnly.open(folder.resolve("login.lock"));
    if (file.tryLock() == null) {
      file.close();
      throw new PivmException(
          ExitCode.FAILED, "Nothing was changed: another pivm login or pivm logout is running.");
    }
    return file;
  }

  /** Also deletes what a killed write has left. */
  public void delete() throws IOException {
    try (var parts =
        Files.newDirectoryStream(
            folder, "{token,personal-token,login.lock," + AtomicFile.DRAFTS + "}")) {
      for (Path part : parts) {
        Files.deleteIfExists(part);
      }
    }
    Files.deleteIfExists(file());
    try {
      if (!Files.isSymbolicLink(folder)) {
        Files.delete(folder);
      }
    } catch (FileSystemException inUse) {
      // It has other files of the user.
    }
  }
}
