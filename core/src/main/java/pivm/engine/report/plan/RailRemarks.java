package pivm.engine.report.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.VerdictDetail;
import pivm.engine.report.DateText;
import pivm.engine.report.LossText;
import pivm.engine.report.plan.PlanReport.StepLine;

/**
 * Collects the safety rails' additional remarks about changes that need approval, such as
 * consequences and missing information.
 */
final class RailRemarks {
  private static final Pattern COMMAND =
      Pattern.compile("(?s).*\\b(?:pivm|pveum|pvesm|pvecm|qm|pct|ha-manager|systemctl) [^;,)]*");

  /**
   * @param checked true if the guest's pre-flight check is shown too
   */
  static List<String> of(List<StepLine> steps, PlanReport report, boolean checked) {
    List<String> remarks = new ArrayList<>();
    for (Verdict verdict : report.verdicts()) {
      boolean applies =
          (verdict.rail() == Rail.DESTRUCTIVE || verdict.rail() == Rail.DECISION)
              && verdict.result() == Verdict.Result.CONFIRM
              && steps.stream().anyMatch(step -> step.id().equals(verdict.step()));
      if (applies && verdict.detail() instanceof VerdictDetail.Disruption detail) {
        remarks.addAll(detail.remarks());
        remarks.addAll(checked ? List.of() : detail.checks());
      } else if (applies) {
        remarks.add(verdict.message());
      }
    }
    return remarks.stream().map(LossText::sentence).distinct().toList();
  }

  /**
   * Formats a sentence. If the text ends with a command, the full stop is omitted so that the
   * command can be copied.
   */
  static String sentence(String message, DateText dates) {
    String sentence = dates.moments(LossText.sentence(message));
    return COMMAND.matcher(message).matches()
        ? sentence.substring(0, sentence.length() - 1)
        : sentence;
  }

  private RailRemarks() {}
}
