package pivm.cli.demo;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.SimulatedNodes;
import pivm.proxmox.command.NodeCommand;
import pivm.simulator.Simulation;

/** The environment variables that connect PIVM to a simulation. */
final class SimulatorVariables {
  private SimulatorVariables() {}

  /**
   * @param root the folder that gives root on the nodes; null if it isn't offered
   */
  static Map<String, String> of(Simulation simulation, @Nullable Path root) {
    var variables = new LinkedHashMap<String, String>();
    variables.put("PIVM_ENDPOINT", simulation.endpoint());
    variables.put("PIVM_TOKEN", simulation.token());
    variables.put("PIVM_FINGERPRINT", simulation.fingerprint());
    if (root != null) {
      variables.put(SimulatedNodes.VARIABLE, root.toString());
    }
    return variables;
  }

  /**
   * Returns lines to paste into a shell. They have no comments, which an interactive zsh rejects.
   */
  static String exports(Map<String, String> variables) {
    return variables.entrySet().stream()
        .map(one -> "  export " + one.getKey() + "=" + NodeCommand.quoted(one.getValue()) + "\n")
        .collect(Collectors.joining());
  }
}
