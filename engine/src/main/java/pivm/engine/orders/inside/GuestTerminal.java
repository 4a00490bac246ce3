package pivm.engine.orders.inside;

import java.io.IOException;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.Query;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.observe.GuestLocation;
import pivm.engine.plan.ClusterSession;
import pivm.proxmox.GuestType;

/**
 * Gives this process's terminal to a container's root shell or a VM's serial console, until the
 * person leaves it. Neither needs the guest's network.
 *
 * @param guest with its configuration
 */
public record GuestTerminal(ObservedGuest guest, Inventory seen)
    implements Query<GuestTerminal.End> {
  /** How it went. */
  public sealed interface End {
    record Left(int exitCode) implements End {}

    /**
     * @param reason a fragment
     * @param remedy a sentence; empty if none is known
     */
    record Closed(String reason, String remedy) implements End {}
  }

  @Override
  public End answer(ClusterSession cluster, Visibility viewer) throws InterruptedException {
    InsideAccess.needPerson(cluster);
    End.Closed closed = obstacle(cluster);
    if (closed != null) {
      return closed;
    }
    String terminal = cluster.workspace().environment().getOrDefault("TERM", "linux");
    try {
      return new End.Left(
          cluster.connection().guests(cluster.time()).enter(GuestLocation.of(guest), terminal));
    } catch (IOException failed) {
      return new End.Closed(String.valueOf(failed.getMessage()), "");
    }
  }

  private End.@Nullable Closed obstacle(ClusterSession cluster) {
    int vmid = guest.vmid();
    String absence = seen.whyNotRunning(guest);
    if (absence != null) {
      return new End.Closed(
          absence, absence.endsWith("stopped") ? "To start it: pivm guest start " + vmid : "");
    }
    if (guest.type() == GuestType.QEMU
        && IntStream.range(0, 4).noneMatch(port -> "socket".equals(guest.value("serial" + port)))) {
      return new End.Closed(
          "it has no serial port",
          "To add one, from its next start: pivm guest set " + vmid + " serial0=socket");
    }
    if (!cluster.connection().shell().reaches(guest.node())) {
      return new End.Closed(
          "PIVM has no shell on " + guest.node(), "To use ssh: pivm setup --ssh root@NODE");
    }
    // Root on a node has Proxmox's own commands, whichever token PIVM uses there.
    String lacking =
        cluster.connection().node() != null
            ? null
            : InsideAccess.lackingRight(guest, seen, "VM.Console");
    return lacking == null ? null : new End.Closed(lacking, "");
  }
}
