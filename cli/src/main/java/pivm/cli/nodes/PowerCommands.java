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
            "Disarms HA and sets Ceph's noout. Guests go down before those that they need, and the node that PIVM uses is the last. pivm cluster start takes it all back.",
            ClusterShutdownCommand::new,
            "pivm cluster shutdown --dry-run",
            "the order, and how long it takes",
            "pivm cluster shutdown --unattended --timeout 60",
            "from a UPS's tools, such as NUT"),
        CommandEntry.of(
            "cluster start",
            "start the guests after a shutdown, and arm HA",
            "Run it when the nodes are switched on. Waits for them and for Ceph, and starts the guests that ran before. Does nothing if there was no shutdown.",
            ClusterStartCommand::new,
            "pivm cluster start --yes",
            "also suitable for every boot of a node"));
  }

  private PowerCommands() {}
}
