package pivm.cli.assistant;

import java.util.ServiceLoader;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.StreamServer;

/**
 * {@code pivm mcp}: an MCP server on standard input and output, which AI clients start themselves.
 */
public final class McpCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options
        .flag("--structured", "also include structured data in responses")
        .connection()
        .manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    StreamServer tools =
        ServiceLoader.load(StreamServer.class)
            .findFirst()
            .orElseThrow(() ->
                new PivmException(
                    ExitCode.FAILED, "The libraries for AI clients are missing; reinstall PIVM."));
    if (call.shell().terminal().in()) {
      call.printProgress(
          "AI clients start this command themselves. To connect one: pivm assistant connect");
    }
    tools.serve(
        call.workspace(),
        CommandCall.version(),
        call.parsed().has("--structured"),
        call.shell().in(),
        call.shell().out());
    return ExitCode.DONE;
  }
}
