package pivm.cli.actions;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import pivm.cli.plan.ActionFlow;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.model.action.Action;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.plan.ActionRequests;
import pivm.engine.rails.move.StayingGuests;
import pivm.engine.request.Request;

/** Deletes the volumes that a disk's move leaves behind, with a plan and an approval of its own. */
record DiskOriginal(ActionFlow flow, SortedSet<Integer> vmids, String disk) {
  static final String OPTION = "--delete";

  ExitCode deleteAfter(Request move) throws IOException, InterruptedException {
    CommandCall call = flow.call();
    if (!new Prompt(call).present() || call.parsed().has("--at") || call.isDryRun()) {
      throw call.parsed()
          .usage(
              OPTION
                  + " is approved at a terminal, right after the move; leave it out, and run pivm volume delete afterwards");
    }
    List<String> originals = new ArrayList<>(volumes());
    ExitCode exit = flow.run(move);
    if (exit == ExitCode.DONE) {
      originals.removeAll(volumes());
    }
    if (exit != ExitCode.DONE || originals.isEmpty()) {
      return exit;
    }
    ExitCode deleted =
        flow.runNext(
            ActionRequests.of(
                Action.DELETE_VOLUME, ActionRequests.Details.of(originals, StayingGuests.NONE)));
    if (deleted == ExitCode.DONE) {
      return deleted;
    }
    call.printReason(
        "The disk was moved, but its original is left: pivm volume delete "
            + String.join(" ", originals));
    return ExitCode.PARTLY_DONE;
  }

  private List<String> volumes() throws InterruptedException {
    List<GuestDisk> disks = new ArrayList<>();
    for (int vmid : vmids) {
      flow.manager().ask(new InventoryQuery.One(vmid)).map(GuestDisk::of).ifPresent(disks::addAll);
    }
    return disks.stream().filter(one -> one.key().equals(disk)).map(GuestDisk::volume).toList();
  }
}
