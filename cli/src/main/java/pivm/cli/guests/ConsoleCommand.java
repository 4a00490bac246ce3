package pivm.cli.guests;

import java.util.List;
import java.util.Optional;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.GuestExit;
import pivm.engine.ExitCode;
import pivm.engine.answers.GuestQuery;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.connect.ConfiguredEndpoints;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.orders.Manager;
import pivm.engine.orders.inside.GuestTerminal;
import pivm.engine.orders.inside.GuestTerminal.End;
import pivm.proxmox.GuestType;

/**
 * {@code pivm guest enter} and {@code pivm guest console}: a container's root shell, or a VM's
 * serial console.
 *
 * @param orLink true if the address of the console in Proxmox's web interface is enough
 */
public record ConsoleCommand(boolean orLink) implements Command {

  @Override
  public void declare(CommandOptions options) {
    options.parameters("GUEST", 1, 1, "its VMID or name").connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    try (Manager manager = Manager.openToEnter(call.connected(), call.caller())) {
      int vmid = manager.guest(call.parsed().parameters().getFirst());
      Inventory seen = manager.ask(InventoryQuery.of(List.of(vmid)));
      ObservedGuest guest = manager.ask(new GuestQuery(vmid, seen)).guest();
      End end =
          call.shell().terminal().in()
              ? manager.ask(new GuestTerminal(guest, seen))
              : new End.Closed(
                  "there is no terminal",
                  "For a script: pivm guest exec " + vmid + " --yes -- sh <FILE");
      return switch (end) {
        case End.Left(int code) when orLink -> code == 0 ? ExitCode.DONE : ExitCode.FAILED;
        case End.Left(int code) -> throw new GuestExit(code);
        case End.Closed closed -> otherWays(call, guest, closed);
      };
    }
  }

  private ExitCode otherWays(CommandCall call, ObservedGuest guest, End.Closed closed) {
    Optional<String> link = link(call, guest);
    boolean vm = guest.type() == GuestType.QEMU;
    if (!orLink || call.shell().terminal().in()) {
      call.printReason(
          "pivm: " + guest.subject() + " can't be entered from here: " + closed.reason() + ".");
      if (!closed.remedy().isEmpty()) {
        call.printProgress(closed.remedy());
      }
    }
    if (!orLink) {
      if (guest.running()) {
        link.ifPresent(address -> call.printProgress("Its screen is in Proxmox: " + address));
      }
      return ExitCode.FAILED;
    }
    link.ifPresent(call.output()::line);
    call.printProgress(
        "Open that address, or run this on "
            + guest.node()
            + ": "
            + (vm ? "qm terminal " : "pct enter ")
            + guest.vmid());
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
