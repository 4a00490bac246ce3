package pivm.server.service;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.rails.backup.BackupFirst;
import pivm.engine.report.ConnectionPicture;
import pivm.engine.report.plan.ConsequenceLine;
import pivm.engine.report.plan.PlanGroup;
import pivm.engine.report.root.RootEffect;

/**
 * A plan of an AI assistant that needs a person's approval.
 *
 * @param by the assistant
 * @param title the requested change, in the assistant's words
 * @param state the status; empty while the plan waits for an answer
 * @param run id of the run in the history; empty if there is none
 * @param scheduled true if it is approved and waits for its start, so that it can be cancelled
 * @param effect null once the plan can no longer be answered
 */
public record AssistantPlan(
    String id,
    String by,
    String title,
    Instant at,
    String state,
    String run,
    boolean scheduled,
    @Nullable Effect effect) {

  /**
   * The effect that the plan would have now.
   *
   * @param asRoot what the plan does as root; empty unless the user is root
   * @param lines removed and added lines of the manifests: {@code - …}, {@code + …}
   * @param lasting permanent effects: standing approvals, commands to run, new access
   * @param notes consequences that the changes don't show, such as timers that are off
   * @param start how the plan starts once it is approved
   * @param questions the consequences to approve
   * @param lost names of guests whose data would be lost; the approver types them
   * @param backup the backup offered for the data that would be lost; null if nothing is lost, or a
   *     backup is made anyway
   * @param seen identifies this effect, so that only what was shown is approved
   * @param against the reason why this user may not approve the plan; empty if the user may
   */
  public record Effect(
      List<PlanGroup> groups,
      List<ConsequenceLine> consequences,
      List<ConnectionPicture> connections,
      List<RootEffect> asRoot,
      List<String> lines,
      List<String> lasting,
      List<String> notes,
      String start,
      List<String> questions,
      List<String> lost,
      BackupFirst.@Nullable Offer backup,
      String seen,
      String against) {}
}
