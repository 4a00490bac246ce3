package pivm.cli.assistant;

import java.util.List;
import pivm.cli.plan.ReadOnlyStore;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.orders.assistant.CallLog;
import pivm.engine.orders.records.AssistantClients;
import pivm.engine.report.TextTable;

/**
 * {@code pivm assistant log}: shows the requests that assistants have made, including unsuccessful
 * ones.
 */
public final class AssistantLogCommand implements Command {
  private static final int USUAL = 20;
  private static final int MOST = 500;

  @Override
  public void declare(CommandOptions options) {
    options
        .value("--client", "NAME", "only requests by this assistant")
        .value("--last", "N", "number of requests to show (default 20; PIVM keeps 500)")
        .connection();
  }

  @Override
  public ExitCode run(CommandCall call) {
    ReadOnlyStore readOnlyStore = ReadOnlyStore.of(call);
    String client = call.parsed().text("--client");
    List<CallLog.Entry> all =
        readOnlyStore.records().ask(AssistantClients.calls()).stream()
            .filter(one -> client == null || one.client().equals(client))
            .toList();
    if (all.isEmpty() && !call.output().json()) {
      call.output().line("There are no requests from assistants yet.");
      return readOnlyStore.end();
    }
    int number = call.parsed().number("--last", USUAL, 1, MOST);
    TextTable.Builder table =
        TextTable.of("When", "Assistant", "Tool", "Asked", "Answer").noWrap("When", "Tool");
    for (CallLog.Entry one : all.subList(Math.max(0, all.size() - number), all.size())) {
      table.row(
          call.output().json() ? one.at().toString() : call.output().dates().moment(one.at()),
          one.client() + (one.user().isEmpty() ? "" : " for " + one.user()),
          one.tool(),
          one.asked(),
          one.answer());
    }
    call.output().table(table.build());
    return readOnlyStore.end();
  }
}
