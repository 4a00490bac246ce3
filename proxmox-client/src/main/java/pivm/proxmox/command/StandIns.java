package pivm.proxmox.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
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

  /** Returns null if the program has to be run as a process. */
  static @Nullable SimulatorShell simulator(String name) throws IOException {
    FileTime written = KNOWN.get(name);
    if (written == null) {
      return null;
    }
    Path program = Path.of(name);
    Path socket = program.resolveSibling(".socket");
    return Files.exists(socket)
            && Files.isExecutable(program)
            && written.equals(Files.getLastModifiedTime(program))
        ? new SimulatorShell(socket)
        : null;
  }
}
