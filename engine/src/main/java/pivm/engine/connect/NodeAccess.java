package pivm.engine.connect;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.observe.Observer;
import pivm.engine.run.settle.GuestUnlocker;
import pivm.engine.store.secret.ThisUser;
import pivm.proxmox.Proxmox;
import pivm.proxmox.command.CommandProxmox;
import pivm.proxmox.command.CommandRunner;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.files.ClusterFilesystem;
import pivm.proxmox.https.CertificateFingerprint;
import pivm.proxmox.https.Credentials;
import pivm.proxmox.https.Endpoint;
import pivm.proxmox.https.HttpsProxmox;
import pivm.proxmox.https.HttpsSettings;

/**
 * Root access to a node: its commands, its cluster file system, and shells in its containers.
 *
 * @param node this node's name
 * @param folder the folder of its commands; null to search the PATH
 */
public record NodeAccess(String node, Path pmxcfs, @Nullable Path folder, CommandRunner runner) {
  private static final Path PMXCFS = Path.of("/etc/pve");

  /** The command that prints a ticket of root@pam. */
  static final List<String> TICKET =
      List.of(
          "perl",
          "-MPVE::AccessControl",
          "-e",
          "PVE::Cluster::cfs_update(); print PVE::AccessControl::assemble_ticket('root@pam')");

  /** Returns null if this machine isn't a node, or the user isn't root. */
  public static @Nullable NodeAccess here() {
    Path local = PMXCFS.resolve("local");
    if (!ThisUser.isRoot() || !Files.isSymbolicLink(local)) {
      return null;
    }
    try {
      Path name = Files.readSymbolicLink(local).getFileName();
      return name == null
          ? null
          : new NodeAccess(name.toString(), PMXCFS, null, CommandRunner.local(null));
    } catch (IOException noNode) {
      return null;
    }
  }

  /**
   * Returns access to the real or simulated node that has the given cluster file system; null if
   * the node's commands or name can't be found.
   */
  public static @Nullable NodeAccess at(Path pmxcfs, Map<String, String> environment) {
    return at(pmxcfs, environment, here());
  }

  /**
   * Like {@link #at}, but returns null on a real node, where the folder may be a copy from another
   * cluster.
   */
  static @Nullable NodeAccess simulated(Path pmxcfs, Map<String, String> environment) {
    return Files.exists(PMXCFS) ? null : at(pmxcfs, environment, null);
  }

  /** A simulated node keeps its commands in one folder, while a real node has them in several. */
  static @Nullable NodeAccess at(
      Path pmxcfs, Map<String, String> environment, @Nullable NodeAccess here) {
    if (here != null && here.pmxcfs().equals(pmxcfs)) {
      return here;
    }
    String node = new ClusterFilesystem(pmxcfs).localNode();
    for (String entry : environment.getOrDefault("PATH", "").split(File.pathSeparator)) {
      if (node != null && !entry.isEmpty() && Files.isExecutable(Path.of(entry, "pvesh"))) {
        return new NodeAccess(node, pmxcfs, Path.of(entry), CommandRunner.local(Path.of(entry)));
      }
    }
    return null;
  }

  public ClusterConnection connection() {
    Proxmox proxmox = new CommandProxmox(runner, node, nodes(), pmxcfs.resolve("priv"));
    return new ClusterConnection(
        proxmox, Observer.onNode(pmxcfs, proxmox), "root@pam", "node " + node, this, pmxcfs, null);
  }

  /** Returns the comments of all resource pools. This reads a file and starts no process. */
  public Map<String, String> pools() {
    var comments = new TreeMap<String, String>();
    new ClusterFilesystem(pmxcfs)
        .users()
        .pools()
        .forEach((name, pool) -> comments.put(name, pool.comment()));
    return comments;
  }

  /**
   * Returns a root shell that runs commands directly on this node, and over ssh on the other nodes
   * of the cluster. A folder of simulated node commands only counts as a node if it also contains a
   * shell. Without this rule, PIVM would mistake this machine for a node.
   */
  public NodeShell nodes() {
    return folder == null || Files.isExecutable(folder.resolve("sh"))
        ? NodeShell.ofCluster(node, pmxcfs, folder)
        : NodeShell.none();
  }

  public GuestUnlocker unlocker() {
    return new CommandUnlocker(node, runner);
  }

  /**
   * Connects to this node's API with a ticket that root issues to itself (pve-apiclient,
   * src/examples/example1.pl). Empty on a simulated node.
   */
  Optional<Proxmox> api() {
    CertificateFingerprint authority =
        folder == null ? new ClusterFilesystem(pmxcfs).authority() : null;
    if (authority == null) {
      return Optional.empty();
    }
    try {
      NodeShell.Result ticket = runner.runWithin(TICKET, Duration.ofSeconds(30));
      var own =
          new Endpoint(
              URI.create("https://127.0.0.1:8006"), Set.of(authority), pmxcfs.resolve("local"));
      return ticket.exitCode() != 0
          ? Optional.empty()
          : Optional.of(
              new HttpsProxmox(
                  HttpsSettings.of(
                      List.of(own), new Credentials.Login("root@pam", ticket.output().strip()))));
    } catch (IOException missing) {
      return Optional.empty();
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  /**
   * @throws PivmException if this is root on a node whose cluster file system is down
   */
  public static void requireMounted() {
    if (ThisUser.isRoot() && Files.exists(Path.of("/usr/bin/pmxcfs")) && here() == null) {
      throw new PivmException(
          ExitCode.UNREACHABLE,
          PMXCFS + " isn't mounted on this node.",
          "To find the cause: journalctl -u pve-cluster. Then: systemctl start pve-cluster");
    }
  }
}
