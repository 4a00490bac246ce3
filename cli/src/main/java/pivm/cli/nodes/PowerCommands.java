package pivm.cli.nodes;

import java.util.List;
import pivm.cli.terminal.CommandEntry;

/** The commands about a whole cluster. */
public final class PowerCommands {
  public static List<CommandEntry> entries() {
    return List.of(
        CommandEntry.of(
            "cluster shutdown",
            "shut down all guests in order, then the nodes",
            "Also disarms HA and sets Ceph's noout flag. Guests shut down before the guests they"
                + " depend on, and the node that PIVM is connected to shuts down last. To bring the cluster back, run pivm"
                + " cluster start.",
            ClusterShutdownCommand::new,
            "pivm cluster shutdown --dry-run",
            "show the order and the expected duration",
            "pivm cluster shutdown --unattended --timeout 60",
            "from UPS software, such as NUT"),
        CommandEntry.of(
            "cluster start",
            "start the guests after a shutdown, and arm HA",
            "Run this command after switching the nodes on. It waits for the nodes and for Ceph, then starts"
                + " the guests that were running before. If PIVM didn't shut the cluster down, the command does nothing.",
            ClusterStartCommand::new,
            "pivm cluster start --yes",
            "you can also run this every time a node boots"),
        CommandEntry.of(
            "cluster accept",
            "record that the manifests are meant for this cluster",
            "Writes the cluster's fingerprint to cluster/identity.json. On any other cluster, such as a freshly installed one, apply then stops instead of creating the guests empty.",
            ClusterAcceptCommand::new,
            "pivm cluster accept",
            "run it once, and commit the file"));
  }

  private PowerCommands() {}
}
