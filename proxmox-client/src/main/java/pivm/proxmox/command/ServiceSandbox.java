package pivm.proxmox.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The sandbox of PIVM's installed services, in which the system is read-only. A command that has to
 * change the node runs in a temporary unit with its own {@link WriteAccess}, so the service itself
 * never gets that access.
 */
public final class ServiceSandbox {
  private static final String ACTOR = "timer:";

  /** Systemd counts an end by these signals as a success. */
  private static final String WITH_EXIT_CODE = "trap 'exit 143' HUP INT PIPE TERM; \"$@\"";

  /** Returns the installed service that has this environment, without suffix; null for none. */
  public static @Nullable String service(Map<String, String> environment) {
    String actor = environment.getOrDefault("PIVM_ACTOR", "");
    return actor.startsWith(ACTOR) && environment.containsKey("INVOCATION_ID")
        ? actor.substring(ACTOR.length()).replaceFirst("\\.service$", "")
        : null;
  }

  /** False in any other sandbox: whoever puts PIVM there wants its commands to stay there. */
  public static boolean confinesThisProcess() {
    return service(System.getenv()) != null
        && "root".equals(System.getProperty("user.name"))
        && Files.isDirectory(Path.of("/run/systemd/system"))
        && !Files.isWritable(Path.of("/etc/systemd/system"));
  }

  /**
   * Returns what a command needs to look inside a container; null if this process may enter one
   * itself. The drift timer may not, since it has no capabilities.
   */
  public static @Nullable WriteAccess toLookInside() {
    try {
      return confinesThisProcess()
              && Files.readAllLines(Path.of("/proc/self/status")).stream()
                  .anyMatch(line -> line.matches("CapEff:\\s+0+"))
          ? WriteAccess.CONTAINERS
          : null;
    } catch (IOException unknown) {
      return WriteAccess.CONTAINERS;
    }
  }

  /** A temporary unit for one command, which keeps its standard streams and its exit code. */
  public record CommandUnit(String name, WriteAccess access) {
    public CommandUnit(WriteAccess access) {
      this("pivm-command-" + UUID.randomUUID(), access);
    }

    public List<String> running(List<String> command) {
      var line =
          new ArrayList<>(
              List.of(
                  "systemd-run",
                  "--quiet",
                  "--wait",
                  "--pipe",
                  "--collect",
                  "--unit=" + name,
                  "--description=PIVM: a command of " + service(System.getenv()),
                  "--expand-environment=no",
                  "--setenv=LC_ALL=C.UTF-8",
                  "--property=IgnoreSIGPIPE=no",
                  // A run may still be finishing while the node shuts down.
                  "--property=DefaultDependencies=no",
                  // Daemons, such as a DHCP client, outlast the command that starts them.
                  "--property=KillMode=process"));
      access.restrictions().forEach(setting -> line.add("--property=" + setting));
      line.addAll(List.of("--", "/bin/sh", "-c", WITH_EXIT_CODE, "sh"));
      line.addAll(command);
      return line;
    }

    /** The command is systemd's child, so it would survive the end of {@code systemd-run}. */
    void signal(String signal) {
      try {
        Process killing =
            new ProcessBuilder("systemctl", "kill", "--signal=" + signal, name)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        killing.onExit().completeOnTimeout(killing, 10, TimeUnit.SECONDS).join();
      } catch (IOException noProcess) {
        // The command then ends when it writes to its closed pipe.
      }
    }
  }

  private ServiceSandbox() {}
}
