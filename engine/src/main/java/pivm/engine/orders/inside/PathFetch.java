package pivm.engine.orders.inside;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.Query;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.manifests.SafeFile;
import pivm.engine.observe.files.FileEntry;
import pivm.engine.observe.files.FileTree;
import pivm.engine.observe.files.GuestPath;
import pivm.engine.observe.files.LocalCopy;
import pivm.engine.observe.files.PastState;
import pivm.engine.observe.files.PastStates;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.PathRestores;
import pivm.engine.report.PrintableText;

/**
 * Copies a file or a folder from a snapshot or a backup to this machine. It overwrites nothing.
 *
 * @param to a free name, or the folder that gets it
 * @param dryRun true to read it, but write nothing
 */
public record PathFetch(PathSearch search, Path to, boolean dryRun)
    implements Query<PathFetch.Fetched> {

  /**
   * @param remarks they may hold the guest's words
   * @param omissions what the source has, but the copy lacks
   */
  public record Fetched(
      PastState source,
      Path target,
      FileEntry entry,
      long files,
      List<String> remarks,
      List<String> omissions,
      boolean whole) {}

  @Override
  public Fetched answer(ClusterSession cluster, Visibility viewer) throws InterruptedException {
    InsideAccess.needPerson(cluster);
    Path target =
        (Files.isDirectory(to) ? to.resolve(GuestPath.name(search.path())) : to).normalize();
    if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
      throw new PivmException(
          ExitCode.FAILED,
          target + " exists already, and stays as it is.",
          "Choose another name with --to NAME.");
    }
    if (!Files.isWritable(target.resolveSibling("."))) {
      throw new PivmException(
          ExitCode.FAILED, target.getParent() + " is no folder that you can write to.");
    }
    PathRestores restores = cluster.parts().restores();
    PastStates states = restores.states(search.vmid(), viewer.rights());
    PathSearch.Hit<FileTree> hit =
        search.first(
            states,
            search.candidates(states, cluster),
            state -> {
              FileTree tree = restores.files().fetch(state, search.path());
              if (tree.summary() != null) {
                return tree;
              }
              tree.close();
              return null;
            });
    try (FileTree tree = hit.found()) {
      FileEntry entry = Objects.requireNonNull(tree.summary());
      List<String> remarks = new ArrayList<>(hit.remarks());
      if (entry.kind() == FileEntry.Kind.LINK) {
        remarks.add("It is a link to " + entry.target() + "; for the content, name that path.");
      }
      if (!dryRun) {
        remarks.addAll(LocalCopy.write(tree, target));
      }
      return new Fetched(
          hit.state(), target, entry, tree.files(), remarks, tree.omissions(), tree.isWhole());
    } catch (IOException failed) {
      throw new PivmException(
          ExitCode.FAILED,
          failed,
          PrintableText.line(target + " can't be written: " + SafeFile.why(failed) + "."));
    }
  }
}
