package pivm.cli.nodes;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.ClusterShutdown;
import pivm.engine.orders.Manager;
import pivm.engine.request.Request;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;

/** {@code pivm cluster start}: reverses a shutdown once the nodes are powered on again. */
final class ClusterStartCommand implements Command {
  private static final int WAIT_SECONDS = 600;
  private static final Duration PAUSE = Duration.ofSeconds(5);

  @Override
  public void declare(CommandOptions options) {
    options
        .flag("--dry-run", "only show the order and the expected duration")
        .value("--wait", "SECONDS", "how long to wait for all nodes (default " + WAIT_SECONDS + ")")
        .flag("--forget", "don't start any guests; only arm HA and unset Ceph's noout");
    ApplyFlow.declare(options).manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    boolean shows = call.parsed().has("--dry-run");
    boolean forget = call.parsed().has("--forget");
    int seconds = call.parsed().number("--wait", shows || forget ? 0 : WAIT_SECONDS, 0, 86_400);
    awaitNodes(call, TimeSource.system().now().plusSeconds(seconds));

    try (Manager manager = PowerManager.open(call)) {
      ClusterShutdown shutdown = manager.ask(ClusterShutdown.QUERY);
      if (shutdown.left() == null) {
        if (shutdown.alone()) {
          throw new PivmException(
              ExitCode.FAILED,
              "Nothing was started: this machine knows of no shutdown, and can't ask the database. Run this on the machine that shut the cluster down, or start the database first.");
        }
        call.printProgress("There is no cluster shutdown to undo; nothing to do.");
        return ExitCode.DONE;
      }
      var flow = new ApplyFlow(call, manager, new Request.StartCluster(forget));
      if (shows) {
        flow.show();
        return flow.shown();
      }
      boolean now = seconds == 0 && call.parsed().has("--wait");
      ExitCode exit = (now ? flow.impatient() : flow).apply();
      String left = flow.outcome().run() == null ? null : manager.ask(ClusterShutdown.QUERY).left();
      if (left != null) {
        call.printProgress("Not finished: " + left);
      }
      return left != null && exit == ExitCode.DONE ? ExitCode.PARTLY_DONE : exit;
    }
  }

  private static void awaitNodes(CommandCall call, Instant until) throws InterruptedException {
    String lastMessage = "";
    while (TimeSource.system().now().isBefore(until)) {
      String awaited;
      try (Manager manager = Manager.openForPower(call.workspace(), call.caller())) {
        awaited = manager.ask(ClusterShutdown.AWAITED).orElse(null);
      } catch (ProxmoxException.Unreachable | ProxmoxException.NodeUnreachable booting) {
        awaited = "Proxmox to answer";
      }
      if (awaited == null) {
        return;
      }
      if (!awaited.equals(lastMessage)) {
        call.printProgress("Waiting for " + awaited + ".");
        lastMessage = awaited;
      }
      TimeSource.system().sleep(PAUSE);
    }
  }
}
