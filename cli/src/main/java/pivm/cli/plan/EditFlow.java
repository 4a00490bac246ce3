package pivm.cli.plan;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.CommandCall;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.connection.NewerKeys;
import pivm.engine.manager.edit.ManifestTexts;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.workspace.AllManifests;
import pivm.gitops.proposal.GitProposals;
import pivm.proxmox.json.Json;

/** Saves an edit in the manifests, or proposes it if the cluster follows git. */
public final class EditFlow {
  private final CommandCall call;
  private final @Nullable GitProposals git;
  private final boolean needsCommit;

  public EditFlow(CommandCall call, FollowedCluster followed) {
    this.call = call;
    this.git = followed.proposals(call);
    this.needsCommit = followed.repository(call) != null;
  }

  /** Opens the manager with the manifests that would be edited. */
  public ClusterManager manager() throws InterruptedException {
    return ClusterManager.open(git == null ? call.workspace() : git.newest(), call.caller());
  }

  /**
   * @param title the title of a proposal
   * @param next what to do after the manifest was written
   */
  public ExitCode save(List<ManifestChange> changes, String title, String next)
      throws IOException, InterruptedException {
    if (git != null) {
      call.printProgress(
          "This cluster follows a git repository, so the change is proposed in that repository:");
      return new ProposalPrinter(call)
          .send(git, git.draft(changes, title, Actors.of(call.shell())));
    }
    List<String> files =
        ManifestTexts.write(call.workspace(), changes).files().stream()
            .map(call.shell()::relative)
            .toList();
    if (call.output().json()) {
      call.output()
          .json(
              Json.object()
                  .put("edited", Json.array(files.stream().map(Json::of).toList()))
                  .build());
    } else {
      call.output()
          .line(
              files.isEmpty()
                  ? "The manifest already says so."
                  : "Edited " + String.join(", ", files) + ".");
    }
    reportErrors(call);
    call.printProgress(needsCommit ? "Commit and push it, because the cluster follows git." : next);
    return ExitCode.DONE;
  }

  /**
   * Says where the manifests contradict each other after an edit. That doesn't refuse the edit,
   * because some changes take two.
   *
   * @return the manifests; null if one can't be read
   */
  public static @Nullable AllManifests reportErrors(CommandCall call) {
    AllManifests all = manifests(call);
    if (all != null) {
      all.findings().stream()
          .filter(Finding::isError)
          .forEach(one -> call.printProgress("correct this before you apply: " + one));
    }
    return all;
  }

  /** Returns null if a manifest can't be read, which must not prevent an edit of another. */
  public static @Nullable AllManifests manifests(CommandCall call) {
    try {
      return AllManifests.read(call.workspace(), NewerKeys.remembered(call.workspace()));
    } catch (PivmException unreadable) {
      return null;
    }
  }
}
