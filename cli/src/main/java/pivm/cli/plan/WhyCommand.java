package pivm.cli.plan;

import java.util.List;
import java.util.function.UnaryOperator;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.answers.kind.ObjectName;
import pivm.engine.orders.Manager;
import pivm.engine.report.PrintableText;
import pivm.gitops.reason.GuestReasons;
import pivm.gitops.reason.ObjectReasons;
import pivm.gitops.reason.ReasonFinder;
import pivm.gitops.reason.ReasonText;
import pivm.proxmox.json.Json;

/** {@code pivm why}: shows who set a value, and where it is declared. */
public final class WhyCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters(
            "GUEST|KIND/ID [FIELD]",
            1,
            2,
            "web-1 or storage/nas, and a field such as memory; omit the field to see the most recently changed ones")
        .connection()
        .manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    List<String> words = call.parsed().parameters();
    try (Manager manager = call.followed().acting()) {
      String field = words.size() > 1 ? words.get(1) : "";
      var text = new ReasonText(call.output().dates(), UnaryOperator.identity());
      ObjectName object = SelectedResources.object(manager, words.getFirst());
      if (object != null) {
        ObjectReasons found = ObjectReasons.of(manager, object, field);
        return print(call, found.json(), text.lines(found), found.unknown());
      }
      GuestReasons found = ReasonFinder.of(manager, manager.guest(words.getFirst()), field);
      return print(call, found.json(), text.lines(found), found.unknown());
    }
  }

  private static ExitCode print(
      CommandCall call, Json.Obj json, List<String> lines, List<String> unknown) {
    if (call.output().json()) {
      call.output().json(json);
    } else {
      lines.forEach(line -> call.output().line(PrintableText.line(line)));
    }
    return unknown.isEmpty() ? ExitCode.DONE : ExitCode.PARTLY_DONE;
  }
}
