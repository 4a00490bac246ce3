package pivm.cli.guests;

import java.io.IOException;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.orders.Manager;
import pivm.engine.orders.records.IdentifyGuest;

/** {@code pivm guest identify}: records whether a guest is the one that its entry had. */
final class GuestIdentifyCommand implements Command {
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
    try (Manager manager = call.followed().acting()) {

      int vmid =
          manager.guest(
              EntryNames.resolve(call.parsed().parameters(), manager.declared().guests())
                  .getFirst());
      IdentifyGuest answer = manager.ask(IdentifyGuest.checked(vmid, same));
      ObservedGuest guest = answer.guest();
      call.stopIfDryRun("remember that");
      manager.carryOut(answer);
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
