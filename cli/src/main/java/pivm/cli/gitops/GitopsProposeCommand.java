package pivm.cli.gitops;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import pivm.cli.guests.GuestAddCommand;
import pivm.cli.guests.NewEntry;
import pivm.cli.guests.PartialEdit;
import pivm.cli.plan.ProposalPrinter;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.plan.edit.ManifestTexts;
import pivm.gitops.proposal.GitProposals;
import pivm.proxmox.TimeSource;

/** {@code pivm gitops propose}: creates a merge request with changes to the manifests. */
public final class GitopsProposeCommand implements Command {
  private static final String MESSAGE = "--message";

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters("GUEST FIELD=VALUE", 2, Integer.MAX_VALUE, GuestAddCommand.FIELDS)
        .value("-m " + MESSAGE, "TEXT", "title (default: the change)")
        .dryRun()
        .connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    Workspace settings = ClusterSelection.one(call).settings();
    var proposals = new GitProposals(settings, CommandCall.version(), TimeSource.system());
    List<String> words = call.parsed().parameters();
    String title =
        Objects.requireNonNullElse(
            call.parsed().text(MESSAGE),
            words.getFirst() + ": " + String.join(" ", words.subList(1, words.size())));
    SortedSet<Integer> guests = proposals.guests(words.subList(0, 1));
    List<String> fields = GuestAddCommand.fields(call);
    Workspace newest = proposals.newest();
    boolean fresh =
        guests.size() == 1 && new ManifestTexts(newest).declaring(guests.first()) == null;
    List<ManifestChange> changes =
        fresh
            ? NewEntry.completed(
                call, newest, List.of(new ManifestChange.AddGuest(guests.first(), fields)))
            : PartialEdit.changes(call, newest, fields, guests);
    return new ProposalPrinter(call)
        .send(proposals, proposals.draft(changes, title, Actors.of(call.shell())));
  }
}
