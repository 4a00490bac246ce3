package pivm.benchmarks;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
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
  public int stream(
      String node, Task task, @Nullable InputStream in, OutputStream out, OutputStream err)
      throws IOException {
    var terminal = new Terminal.Buffered(in == null ? task.open() : in);
    int code = cluster.shell(node).run(task.command(), terminal);
    out.write(terminal.outputBytes());
    err.write(terminal.errors().getBytes(StandardCharsets.UTF_8));
    return code;
  }
}
