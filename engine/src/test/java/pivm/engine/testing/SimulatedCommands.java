package pivm.engine.testing;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.command.CommandRunner;
import pivm.proxmox.command.NodeShell;
import pivm.simulator.Simulation;
import pivm.simulator.command.Terminal;

/**
 * Runs the simulated commands of a node within this process, since starting a process for each
 * would be too slow.
 */
public record SimulatedCommands(Simulation simulation) implements CommandRunner {

  @Override
  public NodeShell.Result run(
      List<String> command, @Nullable String input, Consumer<String> lines) {
    var terminal = new Terminal.Buffered(input == null ? "" : input);
    int code = simulation.shell().run(command, terminal);
    terminal.output().lines().forEach(lines);
    return new NodeShell.Result(code, terminal.output(), terminal.errors());
  }
}
