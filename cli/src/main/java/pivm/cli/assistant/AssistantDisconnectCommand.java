package pivm.cli.assistant;

import pivm.cli.plan.ReadOnlyStore;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.orders.records.AssistantClients;

/**
 * {@code pivm assistant disconnect}: revokes a client's token. The caller doesn't have to be a
 * person.
 */
public final class AssistantDisconnectCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options.parameters("CLIENT", 1, 1, "gemini, agy, claude or vscode").dryRun().connection();
  }

  @Override
  public ExitCode run(CommandCall call) {
    String client = call.parsed().parameters().getFirst();
    if (!ReadOnlyStore.of(call)
        .records()
        .carryOut(AssistantClients.disconnect(client, call.isDryRun()))) {
      throw new PivmException(ExitCode.FAILED, client + " has no token here.");
    }
    call.stopIfDryRun("revoke the token of " + client);

    call.output().line("The token of " + client + " was revoked.");
    return ExitCode.DONE;
  }
}
