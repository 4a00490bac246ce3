package pivm.cli.plan;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.PlanRecord;
import pivm.engine.manager.PlanRecord.State;
import pivm.engine.manager.PlanRecords;
import pivm.engine.manager.Proposal;
import pivm.engine.rails.Answer;
import pivm.engine.report.PrintableText;
import pivm.gitops.plan.ApprovalNeed;
import pivm.gitops.plan.PlanDraft;
import pivm.gitops.plan.PlanTopic;
import pivm.gitops.plan.ScheduleNotes;

/** Approves an assistant's plan: the changes to manifests and their effects. */
final class AssistantApproval {

  /**
   * @return null if no assistant has a plan with this id
   */
  static @Nullable ExitCode approve(CommandCall call, String id) throws InterruptedException {
    try (ClusterManager manager = call.manager()) {
      var records = new PlanRecords(manager.around().store());
      PlanRecord kept = records.find(id);
      return kept == null ? null : approve(call, records, kept);
    }
  }

  private static ExitCode approve(CommandCall call, PlanRecords records, PlanRecord kept)
      throws InterruptedException {
    if (kept.state() != State.OPEN) {
      throw new PivmException(
          ExitCode.FAILED,
          "Plan " + kept.id() + " can no longer be approved: it has been applied or has changed.");
    }
    try (PlanDraft draft =
        PlanDraft.toApprove(
            call.workspace().at(kept.directory(), kept.options()), kept, CommandCall.version())) {
      if (!draft.isStill(kept)) {
        records.expire(kept.id(), "Its effects have changed since it was planned.");
        throw new PivmException(
            ExitCode.FAILED,
            "Plan "
                + kept.id()
                + " has changed. Nothing was approved; ask the assistant to plan again.");
      }
      String by = PrintableText.line(kept.by().replace(':', ' '));
      call.output().line("Planned by " + by + ": " + PlanTopic.words(kept));
      Proposal proposal = draft.proposal();
      if (proposal != null && !proposal.planned().plan().isEmpty()) {
        PlanPrinter.ofAssistant(call, proposal.planned());
        proposal.settled().forEach(one -> call.output().line(PrintableText.line(one) + "."));
      }
      draft.lines().forEach(line -> call.output().line("  " + PrintableText.line(line)));
      new ScheduleNotes(call.workspace()).of(draft).forEach(call.output()::line);
      List<String> lasting = ApprovalNeed.consents(kept.resolved());
      lasting.forEach(one -> call.output().line("Permanent settings: " + PrintableText.line(one)));
      var prompt = new Prompt(call);
      List<Answer> answers =
          prompt.approve(proposal == null ? null : proposal.planned(), !lasting.isEmpty());
      if (answers == null) {
        boolean declined = prompt.declined() && records.decline(kept.id(), call.caller().actor());
        call.sayWhyNot(
            declined ? "Declined; the assistant will be notified." : "Nothing was approved.");
        return ExitCode.UNCONFIRMED;
      }
      draft.approve(records, kept, call.caller().actor(), answers);
      call.output().line("Approved. The assistant can apply it once, within 7 days.");
      return ExitCode.DONE;
    }
  }

  private AssistantApproval() {}
}
