package pivm.cli.guests;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import pivm.cli.plan.EditFlow;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.MemberEdits;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.orders.Keeping;
import pivm.engine.orders.Manager;
import pivm.engine.orders.records.IdentifyGuest;
import pivm.proxmox.ProxmoxException;

/** {@code pivm guest forget}: removes guests' entries, and leaves the guests as they are. */
final class GuestForgetCommand implements Command {
  @Override
  public void declare(CommandOptions options) {
    options
        .parameters("GUEST", 1, Integer.MAX_VALUE, "VMIDs, names, tag:NAME or pool:NAME")
        .dryRun()
        .connection()
        .manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    var edit = new EditFlow(call);
    SortedSet<Integer> vmids;
    List<ManifestChange> changes = new ArrayList<>();
    try (Manager manager = edit.manager()) {
      vmids =
          new TreeSet<>(
              manager.guests(
                  EntryNames.resolve(call.parsed().parameters(), manager.declared().guests())));
      vmids.removeIf(vmid -> manager.declared().guests().guest(vmid) == null);
      if (!call.isDryRun()) {
        manager.carryOut(Keeping.NOTE_DECLARED);
      }
      changes.add(new ManifestChange.RemoveGuests(vmids));
      for (ClusterCollection row : ClusterCollections.ALL) {
        changes.addAll(
            new MemberEdits(row, manager.declared().guests().only(vmids))
                .intoLists(manager.declared().of(ResourceKinds.of(row))));
      }
    }
    String named = String.join(" ", call.parsed().parameters());
    if (vmids.isEmpty()) {
      throw new PivmException(
          ExitCode.FAILED, "No manifest declares " + named + ", so there is nothing to forget.");
    }
    String ids = vmids.stream().map(String::valueOf).collect(Collectors.joining(" "));
    ExitCode exit =
        edit.save(
            changes,
            "Stop managing " + named,
            "Nothing changes in Proxmox. To declare again what runs there: pivm import " + ids);
    if (exit == ExitCode.DONE) {

      try (Manager manager = edit.manager()) {
        manager.carryOut(new IdentifyGuest.Forget(vmids));
      } catch (PivmException | ProxmoxException | UncheckedIOException outOfReach) {
        call.printProgress(
            "warning: PIVM's record of earlier entries stays: " + outOfReach.getMessage());
      }
    }
    return exit;
  }
}
