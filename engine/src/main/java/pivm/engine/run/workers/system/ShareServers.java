package pivm.engine.run.workers.system;

import java.io.IOException;
import java.time.Duration;
import pivm.engine.kinds.datacenter.system.ShareServer;
import pivm.engine.model.operation.CommitOperation;
import pivm.engine.model.operation.SystemChange;
import pivm.engine.model.plan.Step;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkContext;
import pivm.proxmox.command.NodeShell;

/** Gives a guest that the run has just started the time to offer the shares that a node mounts. */
final class ShareServers {
  private static final String PROBE =
      "timeout 3 bash -c 'exec 3<>\"/dev/tcp/$0/$1\"' \"$0\" \"$1\" 2>/dev/null || echo closed";

  private ShareServers() {}

  /** A server that stays silent is left to the mount, whose error says more. */
  static void await(Step step, SystemChange change, NodeShell shell, WorkContext context)
      throws IOException {
    for (CommitOperation.Write write : change.writes()) {
      ShareServer server = ShareServer.of(write.operation().fields(write.before()));
      if (server != null && step.reliance().provided().contains(server.address())) {
        NodeShell.Task probe =
            NodeShell.Task.of("sh", "-c", PROBE, server.host(), Integer.toString(server.port()))
                .within(Duration.ofSeconds(20));
        var _ =
            context.<IOException>await(
                Wait.FOR_NEW_SERVER,
                () ->
                    shell.run(change.node(), probe).output().strip().equals("closed")
                        ? "for " + server.host() + " to offer its share"
                        : null);
      }
    }
  }
}
