package pivm.engine.manifests;

import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.migration.MigratingStore;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.settings.DatabaseAddress;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.StoreKeys;
import pivm.engine.store.FileStore;
import pivm.engine.store.FileStores;
import pivm.engine.store.Store;
import pivm.engine.store.StoreFiles;
import pivm.engine.store.postgres.Database;
import pivm.engine.store.postgres.PostgresStore;
import pivm.engine.store.secret.SecretSource;
import pivm.engine.store.secret.SecretUnavailable;

/** Opens stores: in PostgreSQL if {@code store.url} is set, and otherwise in files. */
public final class Stores {
  private static final String INSTALLATION = "installation";
  private static final int SHORTEST_KEY = 32;

  /** Returns the database's address; null if files are used. */
  public static @Nullable DatabaseAddress address(Workspace workspace) {
    String url = secret(workspace, StoreKeys.URL);
    try {
      return url == null ? null : DatabaseAddress.parse(url);
    } catch (IllegalArgumentException wrong) {
      throw new PivmException(
          ExitCode.WRONG_USAGE, wrong, "store.url is invalid; " + wrong.getMessage() + ".");
    }
  }

  /** Returns the names or addresses of the database's servers; none if files are used. */
  public static List<String> hosts(Workspace workspace) {
    DatabaseAddress address = address(workspace);
    return address == null
        ? List.of()
        : address.servers().stream()
            .map(one -> one.host().replaceAll("[\\[\\]]", "").toLowerCase(Locale.ROOT))
            .toList();
  }

  /** Returns the database without connecting to it; null if files are used. */
  public static @Nullable Database database(Workspace workspace) {
    DatabaseAddress address = address(workspace);
    if (address == null) {
      return null;
    }
    String key = secret(workspace, StoreKeys.KEY);
    if (key == null || key.strip().length() < SHORTEST_KEY) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          "store.key "
              + (key == null ? "isn't set" : "has fewer than " + SHORTEST_KEY + " characters")
              + ". It encrypts the data in the database, and all managers need the same one.",
          "For a new database: (umask 077; head -c 32 /dev/urandom | base64 > PATH), and set store.key to file:PATH.");
    }
    String password = secret(workspace, StoreKeys.PASSWORD);
    return Database.shared(
        password == null ? address : address.withPassword(password.replaceFirst("\r$", "")),
        key.strip());
  }

  private static @Nullable String secret(Workspace workspace, SettingKey key) {
    String text = workspace.settings().text(key);
    SecretReference reference = text == null ? null : SecretReference.parse(text);
    if (reference == null) {
      return text;
    }
    // A relative path could lead into a checked-out commit.
    if (reference.source() == SecretReference.Source.FILE && !reference.locator().startsWith("/")) {
      throw new PivmException(
          ExitCode.WRONG_USAGE, key.path() + " needs an absolute path: file:/PATH");
    }
    try {
      return new SecretSource(workspace.environment(), workspace.directory()).read(reference);
    } catch (SecretUnavailable missing) {
      throw new PivmException(
          ExitCode.WRONG_USAGE, missing, key.path() + ": " + missing.getMessage());
    }
  }

  /**
   * Opens a store.
   *
   * @param inFiles the store to use without a database
   */
  public static Store open(Workspace workspace, StoreFiles files, Store inFiles) {
    Database database = database(workspace);
    if (database != null) {
      database.compareClocks();
      return new MigratingStore(new PostgresStore(database, files));
    }
    files.requireCurrent();
    return new MigratingStore(inFiles);
  }

  private static Store open(Workspace workspace, FileStore files) {
    return open(workspace, new StoreFiles(files, null), files);
  }

  /** Opens the store for what belongs to no cluster. */
  public static Store installation(Workspace workspace) {
    return open(workspace, installationFolder(workspace));
  }

  public static FileStore installationFolder(Workspace workspace) {
    return new FileStore(StateFolder.of(workspace).resolve(INSTALLATION));
  }

  /** Opens the stores of all clusters that have records. */
  public static List<Store> clusters(Workspace workspace) {
    return clusterFolders(workspace).stream().map(files -> open(workspace, files)).toList();
  }

  /** Returns this machine's folders for the clusters that have records here or in the database. */
  public static List<FileStore> clusterFolders(Workspace workspace) {
    Path state = StateFolder.of(workspace);
    var all = new LinkedHashSet<>(FileStores.all(state));
    Database database = database(workspace);
    if (database != null) {
      database.stores().stream()
          .filter(name -> name.matches("[0-9a-f]{16}"))
          .forEach(name -> all.add(FileStores.of(state, name)));
    }
    return List.copyOf(all);
  }

  private Stores() {}
}
