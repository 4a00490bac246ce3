package pivm.cli.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.order.Resumption;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.model.manifest.edit.EntryEdit;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.rails.Hold;
import pivm.engine.report.PrintableText;
import pivm.engine.request.Request;
import pivm.gitops.proposal.GitProposals;

/** {@code pivm undo}: reverts the changes of a run, or a change that was made in Proxmox. */
public final class UndoCommand implements Command {
  private final FollowedCluster followed;

  UndoCommand(FollowedCluster followed) {
    this.followed = followed;
  }

  @Override
  public void declare(CommandOptions options) {
    options.parameters(
        "RUN|CHANGE|GUEST",
        0,
        Integer.MAX_VALUE,
        "a run from pivm history (the last characters of its id are enough), optionally followed by guests; or the id of a change in Proxmox, from pivm changes. By default, PIVM undoes all of the last run that made changes");
    ApplyFlow.declare(options).manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    GitProposals git = followed.proposals(call);
    try (ClusterManager manager = followed.acting(call)) {
      Request.Undo request = manager.undo(call.parsed().parameters());
      manager
          .context()
          .records()
          .passedOver(call.parsed().parameters(), request)
          .map(PrintableText::line)
          .ifPresent(call::printReason);
      boolean manual = ObservedChange.isId(request.run());
      String undone = (manual ? "change " : "run ") + request.run();
      call.printProgress("Undoing " + undone + ".");
      var flow = new ApplyFlow(call, manager, request);

      ExitCode exit = flow.apply();
      if (manual
          && exit == ExitCode.DONE
          && flow.outcome().prepared().revertsNothing()
          && !flow.outcome().prepared().editsManifests()) {
        return ExitCode.BLOCKED;
      }
      if (git != null && exit != ExitCode.DONE && flow.outcome().run() != null) {
        call.printReason(Resumption.notProposed(request));
      }
      if (git == null || exit != ExitCode.DONE) {
        return exit;
      }
      // One proposal holds all edits, since a guest's and a rule's may only be valid together.
      List<ManifestChange> changes =
          new ArrayList<>(flow.outcome().prepared().objectEdits(flow.outcome().run()));
      List<EntryEdit> edits = flow.edits();
      var guests =
          new TreeSet<>(flow.outcome().prepared().guestsOfObjectEdits(flow.outcome().run()));
      edits.forEach(edit -> guests.add(edit.vmid()));
      if (!guests.isEmpty()) {
        changes.add(new ManifestChange.EditEntries(edits));
        new ManualGuestChange(call, manager)
            .propose(git, Hold.Cause.CHANGED, "undone", guests, changes);
      } else if (!changes.isEmpty()) {
        new ProposalPrinter(call)
            .send(git, git.draft(changes, "Undo " + undone, Actors.of(call.shell())));
      }
      return exit;
    }
  }
}
