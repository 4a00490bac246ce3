package pivm.cli.guests;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.adopt.TerraformState;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.orders.Manager;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.request.Request;
import pivm.proxmox.command.NodeCommand;
import pivm.proxmox.json.Json;

/**
 * Imports guests that Terraform or OpenTofu manages: reads the VMIDs from the state file, and the
 * settings from the guests themselves. A guest should be removed from Terraform only after a plan
 * has shown no differences.
 */
final class TerraformHandover {
  static final String OPTION = "--terraform";

  private final CommandCall call;
  private final TerraformState state;
  private final List<TerraformState.Resource> found = new ArrayList<>();
  private final List<Json> left = new ArrayList<>();
  private final List<Json> forget = new ArrayList<>();
  private final SortedSet<Integer> open = new TreeSet<>();

  private TerraformHandover(CommandCall call, TerraformState state) {
    this.call = call;
    this.state = state;
  }

  /**
   * Reads the state file named on the command line; returns null if there is none.
   *
   * @throws PivmException if it can't be used
   */
  static @Nullable TerraformHandover of(CommandCall call) throws IOException {
    String file = call.parsed().text(OPTION);
    if (file == null) {
      return null;
    }
    if (!call.parsed().parameters().isEmpty()) {
      throw call.parsed()
          .usage(
              OPTION
                  + " takes the guests from the state file, so don't name any guests on the command line");
    }
    Path path = call.shell().directory().resolve(file);
    try {
      TerraformState state = TerraformState.read(SafeFile.readWithoutMark(path));
      if (state.guests().isEmpty()) {
        throw new IllegalArgumentException(
            "it has no guests from the providers bpg/proxmox or Telmate/proxmox");
      }
      return new TerraformHandover(call, state);
    } catch (IllegalArgumentException unusable) {
      throw new PivmException(
          ExitCode.FAILED,
          unusable,
          file + " can't be used: " + unusable.getMessage() + ".",
          "Write the state into a file first: terraform state pull > terraform-copy.json");
    }
  }

  /**
   * Returns the guests in the state file that exist in the cluster.
   *
   * @throws PivmException if there are none: the state file may be for another cluster
   */
  SortedSet<Integer> guests(Inventory inventory) {
    for (TerraformState.Resource guest : state.guests()) {
      String mismatch = guest.mismatch(inventory.guest(guest.vmid()));
      if (mismatch == null) {
        found.add(guest);
      } else {
        call.shell().err().println("left out: " + guest.address() + ": " + mismatch);
        left.add(Json.object().put("address", guest.address()).put("reason", mismatch).build());
      }
    }
    if (found.isEmpty()) {
      throw new PivmException(
          ExitCode.FAILED,
          "None of the guests in the state file are on this cluster. Nothing was changed.",
          "To see which cluster PIVM uses: pivm config proxmox");
    }
    var vmids = new TreeSet<Integer>();
    found.forEach(guest -> vmids.add(guest.vmid()));
    return vmids;
  }

  /**
   * Makes a plan for the guests. For each guest without differences, shows the command that removes
   * it from Terraform's state.
   */
  ExitCode prove(SortedSet<Integer> vmids) throws InterruptedException {
    open.addAll(differing(vmids));
    List<TerraformState.Resource> taken =
        found.stream().filter(guest -> !open.contains(guest.vmid())).toList();
    if (!open.isEmpty()) {
      call.printProgress(
          "Terraform keeps "
              + CountedNouns.of(open.size(), "guest")
              + " for now, because there are still differences. To see them: pivm plan "
              + String.join(" ", open.stream().map(String::valueOf).toList()));
    }
    if (!taken.isEmpty()) {
      forget(taken);
    }
    return open.isEmpty() && found.size() == state.guests().size()
        ? ExitCode.DONE
        : ExitCode.PARTLY_DONE;
  }

  /**
   * Returns the result as JSON. The commands must be run before the resource blocks are deleted.
   */
  Json form() {
    Json.Builder others = Json.object();
    state.others().forEach((type, number) -> others.put(type, number));
    return Json.object()
        .put("forget", Json.array(forget))
        .put("differs", Json.array(open, vmid -> Json.of(vmid)))
        .put("left", Json.array(left))
        .put("others", others.build())
        .build();
  }

  private void forget(List<TerraformState.Resource> taken) {
    call.printProgress(
        "Planned "
            + CountedNouns.of(taken.size(), "guest")
            + ": no differences. Now remove "
            + (taken.size() == 1 ? "it" : "them")
            + " from Terraform's state:\n");
    for (TerraformState.Resource guest : taken) {
      String command = state.program() + " state rm " + NodeCommand.quoted(guest.address());
      forget.add(
          Json.object()
              .put("vmid", guest.vmid())
              .put("address", guest.address())
              .put("command", command)
              .build());
      if (!call.output().json()) {
        call.output().line(command);
      }
    }
    call.printProgress(
        "\nOnly then delete their resource blocks from the configuration. If you delete the blocks first, "
            + state.program()
            + " apply would destroy the guests; if the blocks remain, it would create new ones.");
    if (!state.others().isEmpty()) {
      call.printProgress(
          "Still managed by Terraform: " + String.join(", ", state.others().keySet()));
    }
  }

  /** Returns the guests with differences, and those that could not be compared. */
  private SortedSet<Integer> differing(SortedSet<Integer> vmids) throws InterruptedException {
    var open = new TreeSet<Integer>();
    try (Manager manager = call.manager()) {
      var guests = new TreeSet<ResourceKind<?>>(List.of(ResourceKinds.GUESTS));
      PlanningResult planned = manager.plan(new Request.Reconcile(guests, vmids)).planned();
      if (!planned.report().coverage().complete()) {
        return vmids;
      }
      vmids.stream().filter(vmid -> planned.desired().guest(vmid) == null).forEach(open::add);
      planned.plan().changes().stream()
          .filter(change -> change.action() != ChangeAction.PENDING && change.vmid() != null)
          .forEach(change -> open.add(change.vmid()));
      planned.plan().obstacles().stream()
          .filter(obstacle -> obstacle.vmid() != null)
          .forEach(obstacle -> open.add(obstacle.vmid()));
    }
    return open;
  }
}
