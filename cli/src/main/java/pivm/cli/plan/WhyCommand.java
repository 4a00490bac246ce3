package pivm.cli.plan;

import java.util.List;
import java.util.function.UnaryOperator;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.manager.ClusterManager;
import pivm.engine.report.PrintableText;
import pivm.gitops.reason.GuestReasons;
import pivm.gitops.reason.ReasonFinder;
import pivm.gitops.reason.ReasonText;

/** {@code pivm why}: shows who set a guest's value, and where it is declared. */
public final class WhyCommand implements Command {
  private final FollowedCluster followed;

  public WhyCommand(FollowedCluster followed) {
    this.followed = followed;
  }

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters(
            "GUEST [FIELD]",
            1,
            2,
            "the guest, and a field such as memory; omit the field to see the most recently changed ones")
        .connection()
        .manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    List<String> words = call.parsed().parameters();
    try (ClusterManager manager = followed.acting(call)) {
      int vmid = manager.guest(words.getFirst());
      GuestReasons found = ReasonFinder.of(manager, vmid, words.size() > 1 ? words.get(1) : "");
      if (call.output().json()) {
        call.output().json(found.json());
      } else {
        new ReasonText(call.output().dates(), UnaryOperator.identity())
            .lines(found)
            .forEach(line -> call.output().line(PrintableText.line(line)));
      }
      return found.unknown().isEmpty() ? ExitCode.DONE : ExitCode.PARTLY_DONE;
    }
  }
}
