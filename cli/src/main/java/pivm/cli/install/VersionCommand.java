package pivm.cli.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOutput;
import pivm.engine.ExitCode;
import pivm.proxmox.json.Json;

/** {@code pivm version}. */
public final class VersionCommand implements Command {

  @Override
  public ExitCode run(CommandCall call) {
    String java = Runtime.version().toString();
    String commit = commit();
    CommandOutput output = call.output();
    if (output.json()) {
      output.json(
          Json.object()
              .put("pivm", CommandCall.version())
              .put("java", java)
              .put("commit", commit.isEmpty() ? Json.Null.NULL : Json.of(commit))
              .build());
    } else {
      String from = commit.isEmpty() ? "" : ", commit ";
      output.line("PIVM " + CommandCall.version() + " (Java " + java + from + commit + ")");
    }
    return ExitCode.DONE;
  }

  /** Returns the commit that the build has written beside the jar; empty if it is unknown. */
  private static String commit() {
    String jar = System.getProperty("java.class.path", "").split(":", 2)[0];
    try {
      return Files.readString(Path.of(jar).resolveSibling("commit")).strip();
    } catch (IOException unpackaged) {
      return "";
    }
  }
}
