package pivm.cli.guests;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.answers.ConnectionQuery;
import pivm.engine.answers.GuestQuery;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.connect.ConfiguredEndpoints;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.orders.Manager;
import pivm.proxmox.GuestType;

/**
 * {@code pivm guest console}: opens the guest's console when run on the guest's node, and otherwise
 * shows how to reach the console.
 */
public final class ConsoleCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options.parameters("GUEST", 1, 1, "its VMID or name").connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    int vmid;
    ObservedGuest guest;
    String node;
    try (Manager manager = call.manager()) {
      vmid = manager.guest(call.parsed().parameters().getFirst());
      guest = manager.ask(new GuestQuery(vmid, manager.ask(InventoryQuery.OUTLINE))).guest();
      node = manager.ask(new ConnectionQuery()).node();
    }
    if (guest.node().equals(node) && call.shell().terminal().in()) {
      List<String> command =
          guest.type() == GuestType.QEMU
              ? List.of("qm", "terminal", Integer.toString(vmid))
              : List.of("pct", "enter", Integer.toString(vmid));
      return new ProcessBuilder(command).inheritIO().start().waitFor() == 0
          ? ExitCode.DONE
          : ExitCode.FAILED;
    }
    boolean vm = guest.type() == GuestType.QEMU;
    link(call, guest).ifPresent(call.output()::line);
    call.printProgress(
        "Open that address, or run this on "
            + guest.node()
            + ": "
            + (vm ? "qm terminal " : "pct enter ")
            + vmid);
    return ExitCode.DONE;
  }

  /** Returns the address of the console in Proxmox's web interface; empty if no endpoint is set. */
  static Optional<String> link(CommandCall call, ObservedGuest guest) {
    return ConfiguredEndpoints.addresses(call.settings()).stream()
        .findFirst()
        .map(endpoint ->
            "%s/?console=%s&novnc=1&vmid=%s&node=%s"
                .formatted(
                    endpoint,
                    guest.type() == GuestType.QEMU ? "kvm" : "lxc",
                    guest.vmid(),
                    guest.node()));
  }
}
