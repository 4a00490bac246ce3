package pivm.gitops.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.connect.NodeAccess;
import pivm.engine.manifests.PageAddress;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.StateFolder;
import pivm.engine.manifests.Stores;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.settings.SettingKey;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.Settings;
import pivm.engine.model.settings.StoreKeys;
import pivm.engine.model.settings.VariablesFile;

/**
 * The git-following clusters that this machine manages. Their settings are in PIVM's state folder,
 * outside every repository: {@code gitops/variables.json}, or {@code gitops/clusters/NAME/} if the
 * cluster has a name.
 */
public final class ManagedClusters {
  /** The placeholder name of the unnamed cluster. */
  public static final String FIRST = "default";

  static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9-]{0,30}");

  /** The sections that can only be changed in a cluster's own settings. */
  private static final Set<String> OWN = Set.of("proxmox", "gitops");

  private final Workspace workspace;
  private final Path state;
  private volatile boolean fetched;

  /**
   * @throws PivmException if other users could write to the state folder
   */
  public ManagedClusters(Workspace workspace) {
    this.workspace = workspace;
    this.state = StateFolder.of(workspace);
  }

  static Path file(Path folder) {
    return folder.resolve("variables.json");
  }

  /** Returns the folder with everything that belongs to a cluster, except its records. */
  public static Path folder(Workspace settings) {
    String name = settings.option(Workspace.CLUSTER);
    return folder(StateFolder.of(settings), name == null ? FIRST : name);
  }

  static Path folder(Path state, String name) {
    Path all = state.resolve("gitops");
    return name.equals(FIRST) ? all : all.resolve("clusters").resolve(name);
  }

  /** Returns all clusters, the unnamed one first. */
  public List<ManagedCluster> all() {
    List<String> names = names();
    return names.stream().map(name -> cluster(name, names.size() == 1)).toList();
  }

  /** Returns the clusters' names, the unnamed one first. */
  public List<String> names() {
    fetch();
    return names(state);
  }

  /** Without the database, this machine's copies still tell how to reach the clusters. */
  private void fetch() {
    if (!fetched && workspace.usesDatabase() && !SharedClusters.isWatched(state)) {
      try {
        shared().fetch();
      } catch (UncheckedIOException away) {
        if (names(state).isEmpty()) {
          throw away;
        }
      }
    }
    fetched = true;
  }

  private SharedClusters shared() {
    return new SharedClusters(workspace, Stores.installation(workspace));
  }

  /** Passes a cluster's new settings on to the other managers, if there are any. */
  public void share(String name) {
    if (workspace.usesDatabase()) {
      shared().share(name);
    }
  }

  /** Removes a cluster's settings, for all managers. */
  public void remove(ManagedCluster cluster) throws IOException {
    if (workspace.usesDatabase()
        || Files.exists(cluster.file().resolveSibling(LocalSettings.MARK))) {
      shared().remove(cluster.name());
    }
    Files.deleteIfExists(cluster.file());
  }

  static List<String> names(Path state) {
    var names = new ArrayList<String>();
    if (exists(state, FIRST)) {
      names.add(FIRST);
    }
    Path others = folder(state, "x").resolveSibling("");
    if (Files.isDirectory(others)) {
      try (Stream<Path> folders = Files.list(others)) {
        folders
            .map(folder -> String.valueOf(folder.getFileName()))
            .filter(name -> NAME.matcher(name).matches() && exists(state, name))
            .sorted()
            .forEach(names::add);
      } catch (IOException unreadable) {
        throw new UncheckedIOException(others + " can't be read", unreadable);
      }
    }
    return names;
  }

  private static boolean exists(Path state, String name) {
    return Files.isRegularFile(file(folder(state, name)));
  }

  private ManagedCluster cluster(String name, boolean isOnly) {
    return new ManagedCluster(
        name, isOnly, settings(name, file(folder(state, name)), name.equals(FIRST) && isOnly));
  }

  /**
   * Returns a cluster that isn't set up yet.
   *
   * @param file the cluster's temporary settings file
   * @throws PivmException if the name is invalid
   */
  public ManagedCluster draft(String name, Path file) {
    boolean isOnly = names().stream().allMatch(name::equals);
    return new ManagedCluster(name, isOnly, settings(name, file, name.equals(FIRST) && isOnly));
  }

  /**
   * Returns the location of a cluster's settings.
   *
   * @throws PivmException if the name is invalid
   */
  public Path place(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          name + " is not a valid cluster name: use lower-case letters, digits and hyphens.");
    }
    fetch();
    return file(folder(state, name));
  }

  /**
   * @param unnamed true if the name can be omitted
   */
  private Workspace settings(String name, Path file, boolean unnamed) {
    var options = new HashMap<>(Map.of("--variables", file.toString()));
    if (!unnamed) {
      options.put(Workspace.CLUSTER, name);
    }
    return workspace.with(folder(state, name), environment(file), options);
  }

  /** Returns the environment, minus any variables that may belong to another cluster. */
  private Map<String, String> environment(Path file) {
    var around = new HashMap<>(workspace.environment());
    Set<String> configuredKeys = Set.of();
    try {
      if (Files.isRegularFile(file)) {
        configuredKeys =
            VariablesFile.read(file.toString(), SafeFile.read(file)).entries().keySet();
      }
    } catch (IOException unreadable) {
      // The settings reader reports the error.
    }
    for (SettingKey key : SettingKeys.ALL) {
      if (OWN.contains(key.section()) && configuredKeys.contains(key.path())) {
        key.variables().forEach(around::remove);
      }
    }
    around.put(SettingKeys.STATE_DIR.variable(), state.toString());
    for (SettingKey key : StoreKeys.ALL) {
      String value = workspace.settings().text(key);
      if (value != null) {
        around.put(key.variable(), value);
      }
    }
    return around;
  }

  /** Returns the cluster named in the options, or all clusters if the options don't name one. */
  public List<ManagedCluster> selected() {
    String name = workspace.option(Workspace.CLUSTER);
    return name == null ? all() : List.of(find(name));
  }

  /**
   * Returns the selected cluster.
   *
   * @throws PivmException if there is no cluster, or if there are several and the options don't
   *     name one
   */
  public ManagedCluster one() {
    List<ManagedCluster> selected = some();
    if (selected.size() > 1) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          "There are " + selected.size() + " clusters: " + names(selected) + ".",
          "Name one: " + Workspace.CLUSTER + " " + selected.getLast().name());
    }
    return selected.getFirst();
  }

  /**
   * Returns the git-following cluster that the local settings refer to. If they don't name a
   * cluster and only one exists, returns that cluster. Returns null if there is no such cluster.
   *
   * @throws PivmException if several match
   */
  public @Nullable ManagedCluster own() {
    List<ManagedCluster> selected = selected();
    String here = workspace.settings().text(SettingKeys.ENDPOINT);
    if (here == null) {
      return selected.isEmpty() ? null : one();
    }
    return selected.stream()
        .filter(one ->
            (one.alone() && one.name().equals(FIRST))
                || here.equals(one.settings().settings().text(SettingKeys.ENDPOINT)))
        .findFirst()
        .orElse(null);
  }

  /**
   * Like {@link #selected}, but throws an exception instead of returning null.
   *
   * @throws PivmException if there is none
   */
  public List<ManagedCluster> some() {
    List<ManagedCluster> selected = selected();
    if (selected.isEmpty()) {
      throw new PivmException(
          ExitCode.FAILED,
          "This machine isn't set up to follow a repository.",
          "To follow one: pivm gitops enable git@HOST:OWNER/NAME.git");
    }
    return selected;
  }

  /**
   * @throws PivmException if there is no cluster with that name
   */
  public ManagedCluster find(String name) {
    List<String> all = names();
    return all.stream()
        .filter(name::equals)
        .map(one -> cluster(one, all.size() == 1))
        .findFirst()
        .orElseThrow(() ->
            new PivmException(
                ExitCode.WRONG_USAGE,
                "This machine doesn't manage a cluster named "
                    + name
                    + " that follows a repository.",
                all.isEmpty() ? "No cluster does." : "There are: " + String.join(", ", all)));
  }

  private static String names(List<ManagedCluster> clusters) {
    return String.join(", ", clusters.stream().map(ManagedCluster::name).toList());
  }

  /** Returns the name of another cluster with the same id; null if there is none. */
  public @Nullable String known(String identity, String name) {
    return all().stream()
        .filter(one -> !one.name().equals(name) && one.identity().equals(identity))
        .map(ManagedCluster::name)
        .findFirst()
        .orElse(null);
  }

  /** Asks which of them the workspace's own settings lead to; null for none. */
  public @Nullable String connected() {
    try (ClusterConnection connection = ClusterConnection.open(workspace)) {
      return known(connection.cluster(), "");
    }
  }

  /**
   * Returns a workspace with the settings of the cluster that is selected in the given workspace's
   * options. If they don't name a cluster, returns the given workspace.
   *
   * @throws PivmException if there is no cluster with that name
   */
  public static Workspace chosen(Workspace workspace) {
    String name = workspace.option(Workspace.CLUSTER);
    if (name == null) {
      return workspace;
    }
    var clusters =
        new ManagedClusters(
            workspace.with(workspace.directory(), workspace.environment(), Map.of()));
    return clusters.withSettings(workspace, clusters.find(name));
  }

  /** Returns a workspace that keeps its folder and manifests, but has a cluster's settings. */
  public Workspace withSettings(Workspace local, ManagedCluster cluster) {
    var options = new HashMap<>(local.options());
    options.put("--variables", cluster.file().toString());
    return local.with(local.directory(), environment(cluster.file()), options);
  }

  /**
   * Adds the cluster file system that the same cluster's agent uses, since its plans are kept
   * there.
   */
  public Workspace withAgentsFiles(Workspace local) {
    String endpoint = workspace.settings().text(SettingKeys.ENDPOINT);
    ManagedCluster own =
        endpoint == null || local.settings().text(SettingKeys.PMXCFS) != null ? null : own();
    Settings agent = own == null ? null : own.settings().settings();
    String pmxcfs =
        agent != null && Objects.equals(endpoint, agent.text(SettingKeys.ENDPOINT))
            ? agent.text(SettingKeys.PMXCFS)
            : null;
    if (pmxcfs == null || !Files.isWritable(Path.of(pmxcfs, "priv"))) {
      return local;
    }
    var options = new HashMap<>(local.options());
    options.put("--pmxcfs", pmxcfs);
    return local.with(local.directory(), local.environment(), options);
  }

  /** Returns the address of a cluster's pages; empty if no web server is running. */
  public static String pages(Workspace workspace) {
    String server = PageAddress.of(workspace);
    String cluster = workspace.option(Workspace.CLUSTER);
    boolean several =
        !server.isEmpty() && cluster != null && new ManagedClusters(workspace).names().size() > 1;
    return several ? server + "/clusters/" + cluster : server;
  }

  /** Returns the cluster that a command means if its settings name none; otherwise null. */
  public @Nullable ManagedCluster implied() {
    return ClusterConnection.isConfigured(workspace) ? null : own();
  }

  /** Returns the workspace, with the settings of the {@link #implied} cluster if there is one. */
  public Workspace withImplied() {
    ManagedCluster implied = implied();
    return implied == null ? workspace : withSettings(workspace, implied);
  }

  /**
   * Like {@link #own}, but asks Proxmox where the settings leave a doubt: they may point to another
   * node of the same cluster, or to a different cluster.
   */
  public @Nullable ManagedCluster followed() {
    String here = workspace.settings().text(SettingKeys.ENDPOINT);
    if (here == null && selected().size() > 1 && NodeAccess.here() != null) {
      String known = connected();
      return known == null ? null : find(known);
    }
    ManagedCluster own = own();
    if (own == null
        || here == null
        || here.equals(own.settings().settings().text(SettingKeys.ENDPOINT))) {
      return own;
    }
    return own.name().equals(connected()) ? own : null;
  }
}
