package pivm.proxmox.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The simulator's stand-ins for a node's programs only pass their arguments on to its socket. A
 * test can have that done in its own process, which saves starting three programs for each call.
 */
public final class StandIns {
  /** When each stand-in was written. One that a test has replaced since then is really run. */
  private static final Map<String, FileTime> KNOWN = new ConcurrentHashMap<>();

  private StandIns() {}

  /** From now on, this process calls the simulator instead of the stand-ins in the folder. */
  public static void skip(Path folder) throws IOException {
    try (Stream<Path> programs = Files.list(folder)) {
      for (Path program : programs.toList()) {
        KNOWN.putIfAbsent(program.toString(), Files.getLastModifiedTime(program));
      }
    }
  }

  /** Returns null if the command has to be run as a process. */
  static NodeShell.@Nullable Result run(
      List<String> command, NodeShell.Task task, Consumer<String> lines)
      throws IOException, InterruptedException {
    FileTime written = KNOWN.get(command.getFirst());
    if (written == null) {
      return null;
    }
    Path program = Path.of(command.getFirst());
    Path socket = program.resolveSibling(".socket");
    if (!Files.exists(socket)
        || !Files.isExecutable(program)
        || !written.equals(Files.getLastModifiedTime(program))) {
      return null;
    }
    var words = new ArrayList<>(command);
    words.set(0, String.valueOf(program.getFileName()));
    return new SimulatorShell(socket).send(words, task, lines);
  }
}
