package pivm.engine.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.command.NodeShell;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.command.Terminal;

/** Root shells on the nodes of a simulated cluster, within this process. */
public final class SimulatedNodes implements NodeShell {
  private final SimulatedCluster cluster;
  private final Map<String, String> added = new TreeMap<>();
  private BiFunction<String, Task, @Nullable String> fault = (_, _) -> null;

  public SimulatedNodes(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /**
   * Makes commands fail.
   *
   * @param other returns the reason why a command fails; null if it succeeds
   */
  public void fault(BiFunction<String, Task, @Nullable String> other) {
    fault = other;
  }

  /** Appends lines to the output of a subcommand. */
  public void adding(String verb, String lines) {
    added.put(verb, lines);
  }

  @Override
  public boolean reaches(String node) {
    return true;
  }

  @Override
  public int stream(
      String node, Task task, @Nullable InputStream in, OutputStream out, OutputStream err)
      throws IOException {
    String failure = fault.apply(node, task);
    if (failure != null) {
      throw new IOException(failure);
    }
    boolean[] away = {false};
    cluster.change(
        state -> away[0] = !state.node(node).isOnline() || state.node(node).unreachable() != null);
    if (away[0]) {
      throw new IOException("ssh: connect to host " + node + " port 22: No route to host");
    }
    var terminal = new Terminal.Buffered(in == null ? task.open() : in);
    int code = cluster.shell(node).run(task.command(), terminal);
    task.command().forEach(word -> terminal.out(added.getOrDefault(word, "")));
    try {
      out.write(terminal.outputBytes());
      err.write(terminal.errors().getBytes(StandardCharsets.UTF_8));
    } catch (IOException closed) {
      throw new BrokenStream(closed);
    }
    return code;
  }
}
