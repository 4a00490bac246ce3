package pivm.cli.guests;

import java.io.IOException;
import java.util.List;
import java.util.TreeSet;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.plan.FollowedCluster;
import pivm.cli.plan.ProposalPrinter;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.VisibilityNote;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.model.identity.Fate;
import pivm.engine.model.identity.GuestMatch;
import pivm.engine.model.identity.SameGuest;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.orders.ClusterManager;
import pivm.engine.orders.ManifestHome;
import pivm.engine.plan.edit.ManifestTexts;
import pivm.engine.plan.pipeline.EntryIdentities;
import pivm.engine.request.Request;

/** {@code pivm guest remove}: destroys a guest after a pre-flight check, and removes its entry. */
public final class GuestRemoveCommand implements Command {
  private final FollowedCluster followed;

  GuestRemoveCommand(FollowedCluster followed) {
    this.followed = followed;
  }

  @Override
  public void declare(CommandOptions options) {
    options.parameters("GUEST", 1, 1, "its VMID or name");
    ApplyFlow.declare(options).manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    ManifestHome git = followed.proposals(call);
    try (ClusterManager manager = followed.acting(call)) {
      int vmid = manager.guest(call.parsed().parameters().getFirst());
      checkOwnGuest(call, manager, vmid);
      if (git != null && GuestManifests.of(git.newest()).declaring(vmid) != null) {
        return propose(call, git, vmid, isGone(manager, vmid));
      }
      if (manager.declared().guests().guest(vmid) != null && isGone(manager, vmid)) {
        call.printProgress("Guest " + vmid + " no longer exists, so nothing is destroyed.");
        call.stopIfDryRun("remove its entry");
        takeOut(call, new ManifestChange.RemoveDestroyed(vmid));
        return ExitCode.DONE;
      }
      // The guest is not destroyed unless its entry can be removed afterwards.
      new ManifestTexts(call.workspace()).apply(List.of(new ManifestChange.RemoveDestroyed(vmid)));
      var destroy = new Request.Act(vmid, new GuestActionPlanner.Destroy());
      return new ApplyFlow(call, manager, destroy).apply();
    }
  }

  /**
   * If the guest is declared in git, it is only destroyed after the proposal has been merged and a
   * person has approved the data loss.
   */
  private static ExitCode propose(CommandCall call, ManifestHome git, int vmid, boolean gone)
      throws InterruptedException {
    ManifestChange change =
        gone
            ? new ManifestChange.RemoveDestroyed(vmid)
            : new ManifestChange.SetFields(vmid, List.of("state=absent"));
    call.printProgress(
        gone
            ? "Guest "
                + vmid
                + " no longer exists. PIVM proposes removing its entry from the repository:"
            : "Guest "
                + vmid
                + " is declared in git, so its removal is proposed as a change to the repository:");
    ExitCode exit = new ProposalPrinter(call).send(git, List.of(change), "Remove guest " + vmid);
    if (!gone) {
      call.printProgress(
          "The guest is destroyed only after the proposal is merged and you approve the removal with pivm approve.");
    }
    return exit;
  }

  /**
   * Returns true if the guest doesn't exist. This can only be determined if the user is allowed to
   * see all guests.
   */
  private static boolean isGone(ClusterManager manager, int vmid) {
    Inventory seen =
        manager.connection().observer().observe(ObservationRequest.of(new TreeSet<>()));
    if (seen.guest(vmid) != null) {
      return false;
    }
    VisibilityNote.requireFullVisibility(
        seen, manager.connection().user(), "PIVM can't tell whether " + vmid + " exists");
    if (SameGuest.missing(vmid, seen) != Fate.GONE) {
      throw new PivmException(
          ExitCode.FAILED,
          "PIVM can't tell whether " + vmid + " exists while the cluster has no quorum.");
    }
    return true;
  }

  private static void takeOut(CommandCall call, ManifestChange removal) throws IOException {
    ManifestTexts.write(call.workspace(), List.of(removal))
        .files()
        .forEach(
            file -> call.printProgress("It was removed from " + call.shell().relative(file) + "."));
  }

  /** Whoever uses an entry's name means its guest, even if a successor has the same name. */
  private static void checkOwnGuest(CommandCall call, ClusterManager manager, int vmid) {
    DesiredGuest entry = manager.declared().guests().guest(vmid);
    if (entry == null || entry.power() == DesiredGuest.Power.ABSENT) {
      return;
    }
    var identities = EntryIdentities.read(manager.context(), List.of(vmid));
    ObservedGuest guest = identities.seen().guest(vmid);
    GuestMatch match = identities.of(entry);
    if (guest == null || match == null || !match.fate().mayBeAnother()) {
      return;
    }
    if (call.parsed().parameters().getFirst().equalsIgnoreCase(entry.hostname())) {
      throw new PivmException(
          ExitCode.BLOCKED,
          List.of(
              match.refusal(guest) + ".",
              "Nothing was changed. To destroy the present guest, name it by its VMID."),
          null);
    }
    call.printReason(
        "warning: this destroys "
            + guest.subject()
            + ", which may not be the guest of its entry: "
            + match.reason()
            + ". To drop only the entry: pivm guest forget "
            + vmid);
  }
}
