package pivm.cli.plan;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.orders.ManifestHome;
import pivm.engine.plan.result.Finished;
import pivm.engine.plan.result.HeldUntilMerged;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.report.PrintableText;
import pivm.engine.report.plan.PlanJson;
import pivm.proxmox.json.Json;

/** Shows proposals, and what else became of the manifests after a run. */
public record ProposalPrinter(CommandCall call) {

  public ExitCode send(ManifestHome git, List<? extends ManifestChange> changes, String title)
      throws InterruptedException {
    printSent(
        git.propose(
            changes,
            title,
            (lines, planned) -> {
              if (call.output().json()) {
                call.stopIfDryRun("propose: " + String.join("\n", lines));
              } else {
                printChange(lines, planned);
                call.stopIfDryRun("be proposed in the repository");
              }
            }));
    return ExitCode.DONE;
  }

  /** Ends the command with an error if the manifests couldn't be updated. */
  void show(List<Finished> finished) {
    for (Finished one : finished) {
      switch (one) {
        case Finished.Written(String sentence) -> call.printProgress(sentence);
        case Finished.Held(HeldUntilMerged guests) ->
            call.printProgress(
                "\n"
                    + one.sentence().replaceFirst("\\.$", ", or until you run pivm guest release ")
                    + guests.entries().getFirst().vmid()
                    + ".");
        case Finished.HeldForTime(HeldUntilMerged guests, Instant until) ->
            call.printProgress(
                "The manifest stays as it is. Applies leave %s alone until %s, or until you run pivm guest release %d."
                    .formatted(
                        guests.subjects(),
                        call.output().dates().moment(until),
                        guests.entries().getFirst().vmid()));
        case Finished.Proposed proposal -> {
          if (!call.output().json()) {
            printChange(proposal.lines(), proposal.planned());
          }
          printSent(proposal);
        }
        case Finished.NotProposed(PivmException why) -> why.lines().forEach(call::printProgress);
        case Finished.Unread _ -> call.printReason("warning: " + one.sentence());
        case Finished.NotWritten(RuntimeException why) -> throw why;
      }
    }
  }

  private void printChange(List<String> lines, @Nullable PlanningResult planned) {
    lines.forEach(
        line -> call.output().line(PrintableText.line(line.replaceFirst("^\\+\\+\\+ ", ""))));
    call.output().line("");
    if (planned == null) {
      call.output().line("The guests stay as they are.");
    } else {
      PlanPrinter.ofMerge(call, planned);
    }
  }

  private void printSent(Finished.Proposed proposal) {
    if (call.output().json()) {
      call.output().json(form(proposal));
      return;
    }
    call.output().line("");
    if (proposal.page() != null) {
      call.output().line("Proposed: " + proposal.page());
      call.printProgress("It will be applied when it is merged.");
    } else {
      call.output().line("Proposed as branch " + proposal.branch() + ".");
      call.printProgress("It will be applied when it is merged into " + proposal.into() + ":");
      call.printProgress("  " + proposal.merging());
    }
  }

  private static Json form(Finished.Proposed proposal) {
    return Json.object()
        .put("branch", proposal.branch())
        .put("into", proposal.into())
        .put("commit", proposal.commit())
        .put("page", proposal.page())
        .put(
            "plan",
            proposal.planned() == null ? Json.Null.NULL : PlanJson.of(proposal.planned().report()))
        .build();
  }
}
