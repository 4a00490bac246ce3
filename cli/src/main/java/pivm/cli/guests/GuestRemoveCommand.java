package pivm.cli.guests;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.plan.ProposalPrinter;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.model.identity.GuestMatch;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.orders.Manager;
import pivm.engine.orders.ManifestHome;
import pivm.engine.orders.edit.RemovalCheck;
import pivm.engine.request.Request;

/** {@code pivm guest remove}: destroys a guest after a pre-flight check, and removes its entry. */
public final class GuestRemoveCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options.parameters("GUEST", 1, 1, "its VMID or name");
    ApplyFlow.declare(options, CommandOptions.CONFIRM, "--without-backup").manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    ManifestHome home = call.followed().home();
    try (Manager manager = call.followed().acting()) {
      int vmid = manager.guest(call.parsed().parameters().getFirst());
      boolean proposed =
          home.proposes() && GuestManifests.of(home.newest()).declaring(vmid) != null;
      RemovalCheck removal = manager.ask(new RemovalCheck.Of(vmid, proposed));
      checkOwnGuest(call, manager.declared().guests().guest(vmid), removal);
      if (proposed) {
        return propose(call, home, vmid, removal.gone());
      }
      if (removal.gone() && !home.proposes()) {
        call.printProgress("Guest " + vmid + " no longer exists, so nothing is destroyed.");
        call.stopIfDryRun("remove its entry");
        home.write(List.of(new ManifestChange.RemoveDestroyed(vmid)))
            .forEach(file ->
                call.printProgress("It was removed from " + call.shell().relative(file) + "."));
        return ExitCode.DONE;
      }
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

  /** Whoever uses an entry's name means its guest, even if a successor has the same name. */
  private static void checkOwnGuest(
      CommandCall call, @Nullable DesiredGuest entry, RemovalCheck removal) {
    ObservedGuest guest = removal.guest();
    GuestMatch match = removal.doubt();
    if (entry == null || guest == null || match == null) {
      return;
    }
    if (call.parsed().parameters().getFirst().equalsIgnoreCase(entry.hostname())) {
      throw new PivmException(
          ExitCode.BLOCKED,
          match.refusal(guest) + ".",
          "Nothing was changed. To destroy the present guest, name it by its VMID.");
    }
    call.printReason(
        "warning: this destroys "
            + guest.subject()
            + ", which may not be the guest of its entry: "
            + match.reason()
            + ". To drop only the entry: pivm guest forget "
            + guest.vmid());
  }
}
