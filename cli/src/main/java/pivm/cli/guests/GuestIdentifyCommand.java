package pivm.cli.guests;

import java.io.IOException;
import java.util.List;
import pivm.cli.plan.FollowedCluster;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.identity.Fate;
import pivm.engine.model.identity.GuestMatch;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.edit.NamedGuest;
import pivm.engine.plan.pipeline.EntryIdentities;
import pivm.engine.rails.Actor;

/** {@code pivm guest identify}: records whether a guest is the one that its entry had. */
record GuestIdentifyCommand(FollowedCluster followed) implements Command {
  @Override
  public void declare(CommandOptions options) {
    options
        .parameters("GUEST", 1, 1, "its VMID or name")
        .flag("--same", "it is the same guest, so the entry applies to it")
        .flag("--other", "it is another guest, so the entry doesn't apply to it")
        .dryRun()
        .connection()
        .manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    boolean same = call.parsed().has("--same");
    if (same == call.parsed().has("--other")) {
      throw call.parsed().usage("give either --same or --other");
    }
    try (ClusterManager manager = followed.acting(call)) {
      if (!(manager.context().actor() instanceof Actor.Human)) {
        throw new PivmException(
            ExitCode.NOT_PERMITTED, "Only a person can say whether a guest was replaced.");
      }
      int vmid =
          manager.guest(
              EntryNames.resolve(call.parsed().parameters(), manager.declared().guests())
                  .getFirst());
      DesiredGuest entry = manager.declared().guests().guest(vmid);
      if (entry == null) {
        throw new PivmException(
            ExitCode.FAILED,
            "No manifest declares guest " + vmid + ". To declare it: pivm import " + vmid);
      }
      var identities = EntryIdentities.read(manager.context(), List.of(vmid));
      ObservedGuest guest = NamedGuest.in(identities.seen(), vmid);
      GuestMatch match = identities.of(entry);
      if (match == null || match.fate() == Fate.UNSEEN) {
        throw new PivmException(
            ExitCode.FAILED, guest.subject() + " can't be read now, or is still being created.");
      }
      if (same && guest.type() != entry.type()) {
        throw new PivmException(ExitCode.FAILED, match.refusal(guest) + ".");
      }
      if (!same && match.fate().isSame()) {
        throw new PivmException(
            ExitCode.FAILED,
            "Nothing tells "
                + guest.subject()
                + " from the guest of its entry. To drop the entry anyway: pivm guest forget "
                + vmid);
      }
      call.stopIfDryRun("remember that");
      EntryIdentities.answer(manager.context(), match, guest, same);
      call.printProgress(
          same
              ? "The entry applies to " + guest.subject() + ". Next: pivm plan"
              : "The entry doesn't apply to "
                  + guest.subject()
                  + ". To drop it: pivm guest forget "
                  + vmid);
      return ExitCode.DONE;
    }
  }
}
