package pivm.cli.guests;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import pivm.cli.actions.ActionCommand;
import pivm.cli.plan.ApplyFlow;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.model.action.Action;
import pivm.engine.model.action.Parameter;
import pivm.engine.orders.Manager;
import pivm.engine.plan.ActionRequests.Details;
import pivm.engine.request.Request;

/** {@code pivm snapshot}. */
public final class SnapshotCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters(
            "GUEST NAME",
            2,
            2,
            "VMIDs, ranges, names, tag:NAME or pool:NAME, joined by commas; then the snapshot's name")
        .value("--description", "TEXT", "description of the snapshot")
        .flag("--delete", "delete it instead");
    ApplyFlow.declare(options).manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    List<String> words = call.parsed().parameters();
    boolean deletes = call.parsed().has("--delete");
    Map<Parameter, String> values =
        Map.of(
            deletes ? Parameter.SNAPSHOT : Parameter.NEW_SNAPSHOT,
            words.get(1),
            Parameter.NOTE,
            call.parsed().text("--description", ""));
    try (Manager manager = call.followed().acting()) {
      var details = Details.of(manager.guests(List.of(words.getFirst())), values);
      Request request =
          ActionCommand.request(call, deletes ? Action.DELETE_SNAPSHOT : Action.SNAPSHOT, details);
      return new ApplyFlow(call, manager, request).apply();
    }
  }
}
