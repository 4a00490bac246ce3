package pivm.cli.guests;

import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.CommandOutput;
import pivm.engine.ExitCode;
import pivm.engine.answers.AccessQueries;
import pivm.engine.report.AccessAnswer;
import pivm.engine.report.PrintableText;

/** {@code pivm who-can}: shows who may do something, and which permission decides. */
public final class WhoCanCommand implements Command {
  @Override
  public void declare(CommandOptions options) {
    options
        .parameters(
            "[VERB] [WHAT]",
            0,
            5,
            "a verb or a privilege's name, then a guest, tag:NAME, pool:NAME, a node, a storage or a path such as /pool/shop")
        .value("--user", "WHO", "only this user, token or group:NAME")
        .connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    String words = String.join(" ", call.parsed().parameters());
    String user = call.parsed().text("--user");
    if (words.isBlank() && user == null) {
      throw call.parsed()
          .usage(
              "Say what to ask, such as: pivm who-can delete db-1, or pivm who-can --user anna@pve");
    }
    AccessAnswer answer = call.ask(seen -> new AccessQueries.WhoCan(seen, words, user));
    if (call.output().json()) {
      call.output().json(answer.json());
    } else {
      print(answer, call.output());
    }
    return answer.unknown().isEmpty() ? ExitCode.DONE : ExitCode.PARTLY_DONE;
  }

  private static void print(AccessAnswer answer, CommandOutput output) {
    output.line(PrintableText.line(answer.headline()));
    if (!answer.rows().isEmpty()) {
      output.line("");
      output.table(answer.table());
    }
    answer.notes().forEach(note -> output.line(PrintableText.line(note)));
    if (!answer.grant().isEmpty()) {
      output.line("To let PIVM see the rest: " + answer.grant());
    }
  }
}
