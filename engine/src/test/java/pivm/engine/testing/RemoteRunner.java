package pivm.engine.testing;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.command.CommandRunner;
import pivm.proxmox.command.NodeShell;

/**
 * Runs commands on a node through another command.
 *
 * @param prefix the command before each command; empty on the node itself
 */
public record RemoteRunner(List<String> prefix) implements CommandRunner {

  /**
   * Creates a runner from the value of an environment variable.
   *
   * @param shell {@code local}, or the prefix for each command
   */
  public static CommandRunner of(String shell) {
    return new RemoteRunner(
        shell.strip().equals("local") ? List.of() : List.of(shell.strip().split("\\s+")));
  }

  @Override
  public NodeShell.Result run(List<String> command, @Nullable String input, Consumer<String> lines)
      throws IOException, InterruptedException {
    List<String> whole = new ArrayList<>(prefix);
    whole.addAll(command);
    return CommandRunner.local(null).run(whole, input, lines);
  }
}
