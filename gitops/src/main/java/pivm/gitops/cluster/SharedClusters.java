package pivm.gitops.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.StateFolder;
import pivm.engine.manifests.Workspace;
import pivm.engine.store.OwnerOnly;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;

/**
 * The list of clusters in a shared store. Each machine works with a copy in its state folder, since
 * git and ssh need files, and since the page needs the settings while the database is away.
 */
public final class SharedClusters {
  private static final String DOCUMENT = "cluster-settings";
  private static final String VERSION = "version";

  /** A file lock doesn't keep apart the threads of one process. */
  private static final Object TURN = new Object();

  private static final String IDENTITIES = "cluster-identities";
  private static final Set<Path> WATCHED = ConcurrentHashMap.newKeySet();

  private final Workspace workspace;
  private final Store store;
  private final Path state;

  /** The document as it was last read or written. */
  private Json latest = Json.Null.NULL;

  /**
   * @param store the installation's store
   */
  public SharedClusters(Workspace workspace, Store store) {
    this.workspace = workspace;
    this.store = store;
    this.state = StateFolder.of(workspace);
  }

  @FunctionalInterface
  private interface Exchange {
    void with(Map<String, PortableSettings> shared) throws IOException;
  }

  /** Promises regular exchanges, so that the rest of this process needn't fetch. */
  public Store.Held watch() {
    WATCHED.add(state);
    return () -> WATCHED.remove(state);
  }

  static boolean isWatched(Path state) {
    return WATCHED.contains(state);
  }

  /** Tells the others which cluster answers at an address. That changes when it is rebuilt. */
  void identify(String name, String note) {
    store.change(
        IDENTITIES, before -> before.asObject().without(name).toBuilder().put(name, note).build());
  }

  /** Brings this machine's copies up to date. */
  public void fetch() {
    locked(this::fetch);
  }

  private void fetch(Map<String, PortableSettings> shared) throws IOException {
    Json.Obj identities = store.read(IDENTITIES).asObject();
    for (var one : shared.entrySet()) {
      LocalSettings local = local(one.getKey());
      String exchanged = local.exchanged();
      if (one.getValue().equals(PortableSettings.NONE)) {
        if (!exchanged.isEmpty()) {
          local.remove();
        }
      } else if (!exchanged.equals(one.getValue().digest())) {
        keepEdits(local, one.getValue());
        local.write(one.getValue());
      }
      local.identify(identities.text(one.getKey()));
    }
  }

  private void keepEdits(LocalSettings local, PortableSettings shared) throws IOException {
    PortableSettings own = local.read(shared);
    if (own != null && local.exchanged().isEmpty() && !own.connectsLike(shared)) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          "The database has another cluster under the name of " + local.file() + ".",
          "To keep both, move that file to "
              + state.resolve("gitops/clusters/NEW-NAME/variables.json")
              + ". If they are the same cluster, delete it.");
    }
    if (Files.exists(local.file())
        && (own == null || (!own.equals(shared) && !own.digest().equals(local.exchanged())))) {
      Path kept = local.file().resolveSibling("variables.replaced.json");
      OwnerOnly.replace(kept, SafeFile.read(local.file()));
      workspace.remark(
          "warning: "
              + local.file()
              + " was replaced by the settings of the other managers. Your version is in "
              + kept
              + ".");
    }
  }

  /** Fetches the others' changes, and shares those that were made on this machine. */
  public void exchange() {
    locked(shared -> {
      fetch(shared);
      share(ManagedClusters.names(state), shared);
    });
  }

  /** Shares one cluster's settings, in place of those that are stored. */
  void share(String name) {
    locked(shared -> share(List.of(name), shared));
  }

  private void share(List<String> names, Map<String, PortableSettings> shared) throws IOException {
    var edited = new TreeMap<String, PortableSettings>();
    for (String name : names) {
      PortableSettings own = local(name).read(shared.getOrDefault(name, PortableSettings.NONE));
      if (own != null && !own.values().isEmpty() && !own.equals(shared.get(name))) {
        edited.put(name, own);
      }
    }
    if (edited.isEmpty()) {
      return;
    }
    var accepted = new TreeMap<String, PortableSettings>();
    change(now -> {
      accepted.putAll(edited);
      accepted.keySet().removeIf(name -> !Objects.equals(now.get(name), shared.get(name)));
      now.putAll(accepted);
    });
    for (var one : accepted.entrySet()) {
      local(one.getKey()).exchanged(one.getValue());
    }
  }

  /** Empty settings stay, so that a manager that was off doesn't bring the cluster back. */
  void remove(String name) {
    locked(_ -> {
      change(now -> now.put(name, PortableSettings.NONE));
      local(name).remove();
    });
  }

  private void change(Consumer<Map<String, PortableSettings>> change) {
    store.change(
        DOCUMENT,
        before -> {
          Map<String, PortableSettings> all = read(before);
          change.accept(all);
          all.entrySet().removeAll(read(before).entrySet());
          long now = TimeSource.system().now().toEpochMilli();
          latest = before;
          all.forEach((name, one) ->
              latest = with(latest, name, one, Math.max(now, version(before, name) + 1)));
          return latest;
        });
  }

  private static Map<String, PortableSettings> read(Json document) {
    var all = new TreeMap<>(RecordCodec.COMMON.map(PortableSettings.class, document));
    all.keySet().removeIf(name -> !ManagedClusters.NAME.matcher(name).matches());
    return all;
  }

  /**
   * Reads the document. If it is from an older dump or standby, this machine's later settings are
   * put back first.
   */
  private Json current() throws IOException {
    Json document = store.read(DOCUMENT);
    boolean outdated = false;
    for (var one : read(document).entrySet()) {
      LocalSettings local = local(one.getKey());
      long version = local.version();
      PortableSettings own =
          version <= version(document, one.getKey())
              ? null
              : local.isShared() ? local.read(one.getValue()) : PortableSettings.NONE;
      if (own != null) {
        workspace.remark(
            "warning: the database has gone back in time. "
                + one.getKey()
                + " keeps its later settings; check its holds and approvals.");
        store.change(
            DOCUMENT,
            before ->
                version > version(before, one.getKey())
                    ? with(before, one.getKey(), own, version)
                    : before);
        outdated = true;
      }
    }
    return outdated ? store.read(DOCUMENT) : document;
  }

  private static long version(Json document, String name) {
    return document.asObject().get(name).asObject().integer(VERSION, 0);
  }

  private static Json with(Json document, String name, PortableSettings settings, long version) {
    return document
        .asObject()
        .with(name, RecordCodec.COMMON.write(settings).with(VERSION, Json.of(version)));
  }

  /** Notes the version of the settings that this machine has. */
  private void noteVersions(Json document) throws IOException {
    for (var one : read(document).entrySet()) {
      LocalSettings local = local(one.getKey());
      long version = version(document, one.getKey());
      if (local.version() < version
          && local
              .exchanged()
              .equals(
                  one.getValue().equals(PortableSettings.NONE) ? "" : one.getValue().digest())) {
        local.version(version);
      }
    }
  }

  private LocalSettings local(String name) {
    return new LocalSettings(
        ManagedClusters.folder(state, name), state.resolve("gitops"), workspace.environment());
  }

  private void locked(Exchange exchange) {
    synchronized (TURN) {
      try (FileChannel file = OwnerOnly.open(state.resolve("gitops/shared.lock"));
          var _ = file.lock()) {
        latest = current();
        exchange.with(read(latest));
        noteVersions(latest);
      } catch (IOException unusable) {
        throw new UncheckedIOException(
            "the clusters' settings in " + state + " can't be used", unusable);
      }
    }
  }
}
