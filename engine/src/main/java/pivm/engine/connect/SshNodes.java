package pivm.engine.connect;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manifests.SavedLogin;
import pivm.engine.manifests.StateFolder;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.access.AccessState;
import pivm.engine.model.settings.Settings;
import pivm.engine.model.settings.SshKeys;
import pivm.engine.observe.ClusterIdentity;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.command.SshHost;
import pivm.proxmox.command.SshSettings;
import pivm.proxmox.command.SshShell;
import pivm.proxmox.config.WordList;

/**
 * Root on the nodes over ssh, as the settings describe it. Nothing is opened before it is needed.
 */
public final class SshNodes implements NodeShell {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** A process opens many managers, which share their logins. */
  private static final Map<List<?>, SshShell> SHELLS = new ConcurrentHashMap<>();

  private final Workspace workspace;
  private final SshSettings settings;
  private final Proxmox api;
  private @Nullable String identity;
  private @Nullable SshShell shell;
  private volatile @Nullable IOException failure;
  private volatile long failedAt;

  private SshNodes(Workspace workspace, SshSettings settings, Proxmox api) {
    this.workspace = workspace;
    this.settings = settings;
    this.api = api;
  }

  /**
   * @param api says which cluster is meant
   * @return null unless the settings turn ssh on
   */
  static @Nullable SshNodes of(Workspace workspace, Proxmox api) {
    SshSettings settings = settings(workspace);
    return settings == null ? null : new SshNodes(workspace, settings, api);
  }

  /**
   * @return null unless the settings turn ssh on
   * @throws PivmException if they are malformed
   */
  public static @Nullable SshSettings settings(Workspace workspace) {
    Settings all = workspace.settings();
    String user = all.text(SshKeys.USER);
    String key = all.text(SshKeys.KEY);
    String hosts = all.text(SshKeys.HOSTS);
    if ("none".equals(user) || (user == null && key == null && hosts == null)) {
      return null;
    }
    try {
      if (user != null && !user.matches("\\w[\\w.@-]*")) {
        throw new IllegalArgumentException(user + " is no user's name");
      }
      var named = new TreeMap<String, SshHost>();
      List<SshHost> others = new ArrayList<>();
      for (String word : WordList.split(Objects.toString(hosts, "").replaceAll("\\s*=\\s*", "="))) {
        String[] parts = word.split("=", 2);
        if (parts.length == 2) {
          named.put(parts[0], SshHost.parse(parts[1]));
        } else {
          others.add(SshHost.parse(word));
        }
      }
      if (hosts == null) {
        ConfiguredEndpoints.addresses(all).forEach(one -> others.add(SshHost.parse(one.getHost())));
      }
      return new SshSettings(
          program(workspace),
          Objects.requireNonNullElse(user, "root"),
          key == null ? null : key(key, workspace),
          named,
          others,
          StateFolder.of(workspace).resolve("ssh"),
          SavedLogin.supplies(all, SshKeys.HOSTS));
    } catch (IllegalArgumentException wrong) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          wrong,
          "The ssh settings can't be used: " + wrong.getMessage() + ".");
    }
  }

  /** A relative path would mean a file of the commit that is being applied. */
  private static Path key(String text, Workspace workspace) {
    Path key =
        Path.of(
            text.replaceFirst("^file:", "")
                .replaceFirst(
                    "^~(?=/)",
                    Matcher.quoteReplacement(workspace.environment().getOrDefault("HOME", "~"))));
    if (!key.isAbsolute()) {
      throw new IllegalArgumentException("write ssh.key as file:/PATH");
    }
    return key;
  }

  private static String program(Workspace workspace) {
    return Stream.of(workspace.environment().getOrDefault("PATH", "").split(File.pathSeparator))
        .map(folder -> Path.of(folder, "ssh"))
        .filter(file -> file.isAbsolute() && Files.isExecutable(file))
        .map(Path::toString)
        .findFirst()
        .orElse("ssh");
  }

  /** Returns the machines that PIVM logs in to; none without ssh. */
  public static List<SshHost> hosts(Workspace workspace) {
    SshSettings settings = settings(workspace);
    return settings == null
        ? List.of()
        : Stream.concat(settings.hosts().values().stream(), settings.others().stream()).toList();
  }

  /** Ends this process's logins. Java's exit waits 0.3 seconds for the threads of an open one. */
  public static void logOut() {
    SHELLS.values().forEach(SshShell::close);
  }

  /** Asks for the {@link ClusterIdentity} once, since both the login and the store wait for it. */
  synchronized @Nullable String identity() {
    if (identity == null) {
      identity = ClusterIdentity.of(api);
    }
    return identity;
  }

  private synchronized SshShell shell() throws IOException {
    if (shell == null) {
      String authority;
      try {
        authority = identity();
      } catch (ProxmoxException away) {
        throw new IOException(away.getMessage(), away);
      }
      if (authority == null) {
        throw new IOException("the API doesn't say which cluster it belongs to");
      }
      shell =
          SHELLS.computeIfAbsent(
              List.of(settings, authority), _ -> new SshShell(settings, authority));
    }
    return shell;
  }

  /**
   * False once no node has answered, so that work for which the API is enough goes on without ssh.
   */
  @Override
  public boolean reaches(String node) {
    return failure == null;
  }

  @Override
  public int stream(
      String node, Task task, @Nullable InputStream in, OutputStream out, OutputStream err)
      throws IOException, InterruptedException {
    return shell().stream(node, task, in, out, err);
  }

  @Override
  public Result runAnew(String node, Task task) throws IOException, InterruptedException {
    return shell().runAnew(node, task);
  }

  @Override
  public int interact(String node, List<String> command) throws IOException, InterruptedException {
    return shell().interact(node, command);
  }

  /** See {@link SshShell#route}. */
  public String route(String node) throws IOException, InterruptedException {
    return shell().route(node);
  }

  /**
   * Logs in to any node, and returns its name. A failure stands for a while, since each attempt may
   * take long.
   */
  public String anyNode() throws IOException, InterruptedException {
    IOException recent = failure;
    if (recent != null && System.nanoTime() - failedAt < LIMIT.toNanos()) {
      throw recent;
    }
    try {
      String node = shell().anyNode();
      failure = null;
      return node;
    } catch (IOException failed) {
      failedAt = System.nanoTime();
      failure = failed;
      throw failed;
    }
  }

  /** Begins to log in, for a caller that reads the cluster first and is in a hurry. */
  public void logInAhead() {
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try {
            shell().anyNode();
          } catch (IOException | InterruptedException failed) {
            // The command that needs the login reports that.
          }
        });
  }

  /** Returns the output of a command that any node can run. */
  public String output(List<String> command) throws IOException, InterruptedException {
    return output(command, null);
  }

  public String output(List<String> command, @Nullable String input)
      throws IOException, InterruptedException {
    Result result = run(anyNode(), new Task(command, input, LIMIT));
    if (result.exitCode() == Result.TIMED_OUT) {
      throw new IOException(
          command.getFirst() + " took more than " + LIMIT.toSeconds() + " s on the node");
    }
    if (!result.ok()) {
      throw new IOException(
          command.getFirst() + " has failed on the node: " + result.errors().strip());
    }
    return result.output();
  }

  /**
   * Connects to the API as root@pam, with a ticket that root issues to itself. Unlike a node's
   * commands, its tasks survive a lost connection.
   */
  Proxmox asRoot() {
    try {
      return OwnLogin.ofTicket(
              ConfiguredEndpoints.named(workspace),
              AccessState.ROOT,
              output(NodeAccess.TICKET).strip())
          .opener()
          .get();
    } catch (IOException failed) {
      throw failure(failed);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw failure(new IOException("interrupted", stopped));
    }
  }

  public static PivmException failure(IOException cause) {
    return new PivmException(
        cause instanceof Refused ? ExitCode.NOT_PERMITTED : ExitCode.UNREACHABLE,
        cause,
        "Nothing was changed: " + cause.getMessage() + ".");
  }
}
