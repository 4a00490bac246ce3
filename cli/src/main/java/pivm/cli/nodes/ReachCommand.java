package pivm.cli.nodes;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.ParsedArguments;
import pivm.engine.ExitCode;
import pivm.engine.answers.ReachQuery;
import pivm.engine.model.reach.Reach;
import pivm.engine.model.reach.ReachAnswer;
import pivm.engine.model.reach.ReachQuestion;
import pivm.engine.report.ReachJson;
import pivm.engine.report.ReachText;

/** {@code pivm reach}: tells whether the firewall lets a connection through, and by which rules. */
public final class ReachCommand implements Command {
  @Override
  public void declare(CommandOptions options) {
    options
        .parameters(
            "GUEST [GUEST] [PORT]",
            1,
            Integer.MAX_VALUE,
            "the sender, the receiver, and ports such as 443, 53/udp, 8000-8080, ssh or ping")
        .value("--source-port", "PORT", "the sender's port (default: any from 32768 up)")
        .values(
            "--address",
            "GUEST=ADDRESS",
            "the address of a guest that has no static one; GUEST:net1=ADDRESS for one of several cards")
        .flag(
            "--ask-guests",
            "use the addresses that running guests report, where they have no static one")
        .value("--expect", "ANSWER", "the answer that exits with 0: open (default) or closed")
        .connection();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    ReachQuestion question = question(call.parsed());
    Reach expected = expected(call.parsed());
    ReachAnswer answer = call.ask(seen -> new ReachQuery(seen, question));
    if (call.output().json()) {
      call.output().json(ReachJson.of(answer));
    } else {
      ReachText.lines(answer)
          .forEach(line ->
              call.output().line(call.output().style().unicode() ? line : line.replace("→", "->")));
    }
    if (question.to() == null && !call.parsed().has("--expect")) {
      return answer.hasUnknown() ? ExitCode.PARTLY_DONE : ExitCode.DONE;
    }
    return answer.found().contains(expected == Reach.OPEN ? Reach.CLOSED : Reach.OPEN)
        ? ExitCode.DIFFERENCES
        : answer.found().contains(Reach.UNKNOWN) ? ExitCode.PARTLY_DONE : ExitCode.DONE;
  }

  private static ReachQuestion question(ParsedArguments parsed) {
    List<String> words = parsed.parameters();
    if (words.stream().anyMatch(String::isBlank)) {
      throw parsed.usage("an argument is empty");
    }
    return ReachQuestion.of(
            words.getFirst(),
            words.size() > 1 ? words.get(1) : "",
            words.stream().skip(2).collect(Collectors.joining(" ")))
        .withSourcePort(parsed.number("--source-port", 0, 1, 65_535))
        .withAddresses(parsed.texts("--address"), parsed.has("--ask-guests"));
  }

  private static Reach expected(ParsedArguments parsed) {
    String word = parsed.text("--expect", Reach.OPEN.word());
    return Stream.of(Reach.OPEN, Reach.CLOSED)
        .filter(one -> one.word().equalsIgnoreCase(word))
        .findFirst()
        .orElseThrow(() -> parsed.usage("--expect is " + word + "; it must be open or closed"));
  }
}
