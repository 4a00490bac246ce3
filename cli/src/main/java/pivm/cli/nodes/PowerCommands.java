package pivm.cli.nodes;

import java.util.List;
import pivm.cli.terminal.CommandEntry;

/** The commands to shut down and start a whole cluster. */
public final class PowerCommands {
  public static List<CommandEntry> entries() {
    return List.of(
        CommandEntry.of(
            "cluster shutdown",
            "shut down all guests in order, then the nodes",
            "Disarms HA and sets Ceph's noout. Guests shut down before the guests they"
                + " depend on, and the node that PIVM uses shuts down last. To undo it all, run pivm"
                + " cluster start.",
            ClusterShutdownCommand::new,
            "pivm cluster shutdown --dry-run",
            "show the order and the expected duration",
            "pivm cluster shutdown --unattended --timeout 60",
            "from UPS software, such as NUT"),
        CommandEntry.of(
            "cluster start",
            "start the guests after a shutdown, and arm HA",
            "Run it after switching the nodes on. It waits for the nodes and for Ceph, then starts"
                + " the guests that were running before. Does nothing if there was no shutdown.",
            ClusterStartCommand::new,
            "pivm cluster start --yes",
            "this can also be run every time a node boots"));
  }

  private PowerCommands() {}
}
