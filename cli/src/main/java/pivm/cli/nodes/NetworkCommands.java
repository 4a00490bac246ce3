package pivm.cli.nodes;

import java.util.List;
import pivm.cli.terminal.CommandEntry;
import pivm.engine.kinds.ResourceKinds;

/** The commands for node networks. */
public final class NetworkCommands {

  public static List<CommandEntry> entries() {
    return List.of(
        CommandEntry.of(
            "network plan",
            "show differences between node networks and the manifest",
            "This command is read-only; it doesn't write any pending changes to the nodes.",
            NetworkPlanCommand::new,
            "pivm network plan",
            "compare the nodes with " + ResourceKinds.NETWORK.path(),
            "pivm network plan --diff",
            "also show the changed lines in /etc/network/interfaces"),
        CommandEntry.of(
            "network apply",
            "change node networks, with an automatic revert",
            "If you don't confirm the change, the node reverts it, even if PIVM crashes or the connection is lost. Run as root on a node or over ssh.",
            NetworkApplyCommand::new,
            "pivm network apply",
            "afterwards, run pivm network confirm NODE on any node",
            "pivm network apply --confirm-when-reachable",
            "confirm automatically once the node is reachable over a new connection"),
        CommandEntry.of(
            "network confirm",
            "confirm a changed network",
            "You can only confirm a change if the node is reachable over a new connection.",
            () -> new NetworkSettleCommand(true),
            "pivm network confirm pve-01",
            "keep the change on pve-01"),
        CommandEntry.of(
            "network rollback",
            "revert the last network change of a node",
            "An unconfirmed change is reverted immediately. Reverting a confirmed change needs approval, and the revert itself must then be confirmed.",
            () -> new NetworkSettleCommand(false),
            "pivm network rollback pve-01",
            "revert the change now, without waiting for the timeout"));
  }

  private NetworkCommands() {}
}
