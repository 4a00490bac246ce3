package pivm.cli.assistant;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import pivm.cli.terminal.CommandCall;
import pivm.engine.manifests.SafeFile;

/**
 * A policy file for Gemini CLI. It forbids Gemini CLI's shell tool to run commands that would
 * bypass the safety rails. The older setting {@code tools.exclude} no longer matches individual
 * commands, and policies in a workspace folder have no effect, so the file is stored in the user's
 * settings or in an extension.
 */
final class GeminiPolicy {
  private static final String FILE = "policies/pivm.toml";

  private GeminiPolicy() {}

  /** Returns the path of the policy file for the user who is connecting Gemini CLI. */
  static Path ofUser(CommandCall call) {
    return Path.of(call.shell().environment().getOrDefault("HOME", "."), ".gemini").resolve(FILE);
  }

  static Path ofExtension(String folder) {
    return Path.of(folder).resolve(FILE);
  }

  /**
   * Writes or shows the file.
   *
   * @param commands forbidden commands, by their first words
   * @param dry true to show the file without writing it
   */
  static void write(CommandCall call, Path file, List<String> commands, boolean dry)
      throws IOException {
    if (dry) {
      call.output().line(file + ":");
      call.output().text(text(commands));
    } else {
      SafeFile.write(call.shell().directory().resolve(file), text(commands));
      call.output().line("Wrote " + file + ".");
    }
  }

  private static String text(List<String> commands) {
    return """
    # Written by: pivm assistant connect gemini
    [[rule]]
    toolName = "run_shell_command"
    commandPrefix = [%s]
    decision = "deny"
    priority = 900
    denyMessage = "This bypasses PIVM's safety rails. Use the tools of the server pivm."
    """
        .formatted(commands.stream().map(one -> '"' + one + '"').collect(Collectors.joining(", ")));
  }
}
