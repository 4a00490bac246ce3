package pivm.cli.guests;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.connection.ConfiguredEndpoints;
import pivm.engine.manager.connection.NodeAccess;
import pivm.engine.model.inventory.ObservedGuest;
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
    NodeAccess node;
    try (ClusterManager manager = call.manager()) {
      vmid = manager.guest(call.parsed().parameters().getFirst());
      guest = GuestShowCommand.guest(manager.connection(), vmid);
      node = manager.connection().node();
    }
    if (node != null && node.node().equals(guest.node()) && call.shell().terminal().in()) {
      List<String> command =
          guest.type() == GuestType.QEMU
              ? List.of("qm", "terminal", Integer.toString(vmid))
              : List.of("pct", "enter", Integer.toString(vmid));
      return new ProcessBuilder(command).inheritIO().start().waitFor() == 0
          ? ExitCode.DONE
          : ExitCode.FAILED;
    }
    List<URI> endpoints = ConfiguredEndpoints.addresses(call.settings());
    boolean vm = guest.type() == GuestType.QEMU;
    if (!endpoints.isEmpty()) {
      call.output()
          .line(
              endpoints.getFirst()
                  + "/?console="
                  + (vm ? "kvm" : "lxc")
                  + "&novnc=1&vmid="
                  + vmid
                  + "&node="
                  + guest.node());
    }
    call.printProgress(
        "Open that address, or run this on "
            + guest.node()
            + ": "
            + (vm ? "qm terminal " : "pct enter ")
            + vmid);
    return ExitCode.DONE;
  }
}
