package pivm.engine.plan;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.NodeAccess;
import pivm.engine.procedures.hostupdate.HostUpdate;
import pivm.engine.run.workers.network.UnfinishedNetworkChange;
import pivm.proxmox.command.NodeShell;

/** Lists interrupted work that a person, or the next run, has to finish. */
final class UnfinishedWork {

  private UnfinishedWork() {}

  static List<String> of(
      @Nullable NodeAccess here, NetworkParts networks, NodeShell shell, HostUpdate updates)
      throws InterruptedException {
    var unfinished = new ArrayList<String>();
    UnfinishedNetworkChange.findAll(
            networks.networks(),
            networks.store(),
            networks.back(),
            shell,
            here == null ? null : here.node())
        .forEach(one -> unfinished.add(one.words()));
    updates
        .unfinished()
        .forEach((name, rest) ->
            unfinished.add(
                "node "
                    + name
                    + (rest.isEmpty() ? ":" : " is left with " + rest + ":")
                    + " its update did not finish; pivm update hosts --continue"));
    return unfinished;
  }
}
