package pivm.benchmarks;

import java.util.function.Consumer;
import pivm.proxmox.command.NodeShell;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.command.Terminal;

/** Provides root shells on the nodes of an in-process simulated cluster. */
record InProcessNodes(SimulatedCluster cluster) implements NodeShell {

  @Override
  public boolean reaches(String node) {
    return true;
  }

  @Override
  public Result run(String node, Task task, Consumer<String> lines) {
    var terminal = new Terminal.Buffered();
    int code = cluster.shell(node).run(task.command(), terminal);
    terminal.output().lines().forEach(lines);
    return new Result(code, terminal.output(), terminal.errors());
  }
}
