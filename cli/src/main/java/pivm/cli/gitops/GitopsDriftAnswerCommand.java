package pivm.cli.gitops;

import java.util.List;
import pivm.cli.plan.ProposalPrinter;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.workspace.Workspace;
import pivm.gitops.proposal.GitProposals;
import pivm.proxmox.TimeSource;

/**
 * {@code pivm gitops update} and {@code pivm gitops ignore}: accept a manual change by proposing a
 * change to the manifests in git.
 */
public final class GitopsDriftAnswerCommand implements Command {
  private final boolean updates;

  /**
   * @param updates true to write the current value to git, false to remove it from git
   */
  public GitopsDriftAnswerCommand(boolean updates) {
    this.updates = updates;
  }

  @Override
  public void declare(CommandOptions options) {
    if (updates) {
      options.parameters("GUEST", 1, Integer.MAX_VALUE, "web-1, 401-410, tag:web");
    } else {
      options.parameters(
          "GUEST FIELD", 2, Integer.MAX_VALUE, "fields as shown by pivm drift: memory, power");
    }
    options.connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    Workspace settings = ClusterSelection.one(call).settings();
    var proposals = new GitProposals(settings, CommandCall.version(), TimeSource.system());
    List<String> words = call.parsed().parameters();
    ManifestChange change;
    String title;
    if (updates) {
      change = new ManifestChange.AsItRuns(proposals.guests(words));
      title = String.join(", ", words) + " as it runs";
    } else {
      List<String> fields = words.subList(1, words.size());
      change = new ManifestChange.Ignore(proposals.guests(words.subList(0, 1)), fields);
      title = words.getFirst() + ": ignore " + String.join(", ", fields);
    }
    return new ProposalPrinter(call)
        .send(proposals, proposals.draft(List.of(change), title, Actors.of(call.shell())));
  }
}
