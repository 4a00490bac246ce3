package pivm.cli.gitops;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.manifests.ManifestTree;
import pivm.cli.terminal.CommandCall;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.StateFolder;
import pivm.gitops.agent.FollowedManifests;
import pivm.gitops.agent.RepositorySettings;
import pivm.gitops.cluster.ManagedCluster;
import pivm.proxmox.files.AtomicFile;

/**
 * The manifests that this machine's timers use. These files aren't updated while the cluster
 * follows git. Before the timers are enabled again, the files must therefore be replaced with the
 * manifests from the last applied commit.
 */
final class InstalledManifests {
  /**
   * Copies the manifests from the applied commit to the installed manifest folder, and backs up the
   * replaced files.
   *
   * @param now the time used to name the backup folder
   * @return a message for the user; null if PIVM is not installed
   */
  static @Nullable String refresh(CommandCall call, ManagedCluster cluster, LocalDateTime now)
      throws IOException, InterruptedException {
    Path installed = call.workspace().installed();
    String source = RepositorySettings.of(cluster.settings()).address().path();
    if (installed == null || installed.equals(Path.of(source))) {
      return null;
    }
    FollowedManifests.CommitWorkspace applied;
    try {
      applied = FollowedManifests.of(cluster).applied();
    } catch (PivmException unreadable) {
      return "warning: the manifests in "
          + installed
          + " were written before this cluster started following git, and the timers will use them. Compare them with the cluster first: pivm plan";
    }
    String name = "replaced-" + now.format(DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss"));
    Path before = StateFolder.of(call.workspace()).resolve("gitops").resolve(name);
    var files = new TreeSet<>(files(installed, ResourceKinds.folders()));
    files.addAll(files(applied.folder(), List.of("")));
    // Root runs PIVM's own scripts, so a repository neither replaces nor removes them.
    ManifestTree.items(call.shell(), null).stream()
        .filter(ManifestTree.Item::executable)
        .forEach(script -> files.remove(Path.of(script.name())));
    boolean replaced = false;
    for (Path file : files) {
      replaced |=
          replace(installed.resolve(file), applied.folder().resolve(file), before.resolve(file));
    }
    return installed
        + " now has the manifests of commit "
        + applied.commit().title()
        + "."
        + (replaced ? " The previous manifests are in " + before : "");
  }

  /** Returns true if a file was moved to its backup. Its successor gets the same permissions. */
  private static boolean replace(Path file, Path newer, Path backup) throws IOException {
    boolean exists = Files.isRegularFile(file);
    boolean wanted = Files.isRegularFile(newer);
    if (exists && wanted && Files.mismatch(newer, file) < 0) {
      return false;
    }
    Set<PosixFilePermission> mode = exists ? Files.getPosixFilePermissions(file) : null;
    if (exists) {
      Files.createDirectories(backup.resolveSibling(""));
      Files.move(file, backup);
    }
    if (wanted) {
      Files.createDirectories(file.resolveSibling(""));
      if (mode == null) {
        Files.copy(newer, file, StandardCopyOption.REPLACE_EXISTING);
      } else {
        AtomicFile.replace(file, Files.readAllBytes(newer), mode);
      }
    }
    return exists;
  }

  private static List<Path> files(Path tree, List<String> folders) throws IOException {
    List<Path> files = new ArrayList<>();
    for (String folder : folders) {
      if (Files.isDirectory(tree.resolve(folder))) {
        try (Stream<Path> all = Files.walk(tree.resolve(folder))) {
          all.filter(Files::isRegularFile).map(tree::relativize).forEach(files::add);
        }
      }
    }
    return files;
  }

  private InstalledManifests() {}
}
