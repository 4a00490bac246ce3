package pivm.proxmox.command;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

record LocalRunner(@Nullable Path folder) implements CommandRunner {
  /**
   * The output limit, which is large enough for a Proxmox response that lists ten thousand guests.
   */
  private static final int MAX_OUTPUT = 64 << 20;

  @Override
  public Result run(List<String> command, @Nullable String input, Consumer<String> lines)
      throws IOException, InterruptedException {
    List<String> line = new ArrayList<>(command);
    if (folder != null) {
      line.set(0, folder.resolve(command.getFirst()).toString());
    }
    NodeShell.Result ended =
        RunningCommand.run(line, new NodeShell.Task(command, input, null), lines, MAX_OUTPUT);
    return new Result(ended.exitCode(), ended.output(), ended.errors());
  }
}
