package pivm.cli.actions;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.cli.plan.ActionFlow;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.kinds.network.NetworkOptions;
import pivm.engine.manager.request.ActionRequests;
import pivm.engine.model.action.Action;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.rails.move.StayingGuests;
import pivm.engine.request.Request;

/** Deletes the volume that a disk's move leaves behind, with a plan and an approval of its own. */
record DiskOriginal(ActionFlow flow, int vmid, String disk) {
  static final String OPTION = "--delete";

  ExitCode deleteAfter(Request move) throws IOException, InterruptedException {
    CommandCall call = flow.call();
    if (!new Prompt(call).present() || call.parsed().has("--at") || call.isDryRun()) {
      throw call.parsed()
          .usage(
              OPTION
                  + " is approved at a terminal, right after the move; leave it out, and run pivm volume delete afterwards");
    }
    String original = volume();
    ExitCode exit = flow.run(move);
    if (exit != ExitCode.DONE || original == null || original.equals(volume())) {
      return exit;
    }
    ExitCode deleted =
        flow.runNext(
            ActionRequests.of(
                Action.DELETE_VOLUME,
                new ActionRequests.Details(
                    new TreeSet<>(),
                    List.of(original),
                    Map.of(),
                    "",
                    NetworkOptions.DEFAULT,
                    StayingGuests.NONE)));
    if (deleted == ExitCode.DONE) {
      return deleted;
    }
    call.printReason(
        "The disk was moved, but its original is left: pivm volume delete " + original);
    return ExitCode.PARTLY_DONE;
  }

  private @Nullable String volume() {
    ObservedGuest guest = flow.manager().connection().observer().guest(vmid);
    return guest == null
        ? null
        : GuestDisk.of(guest).stream()
            .filter(one -> one.key().equals(disk))
            .map(GuestDisk::volume)
            .findFirst()
            .orElse(null);
  }
}
