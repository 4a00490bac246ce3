package pivm.engine.rails;

import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.AppUpdate;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.plan.ManifestPermission;
import pivm.engine.model.plan.Step;
import pivm.proxmox.config.BooleanText;

/**
 * Who may run an entry's {@code update}. No apply shows that field, so nobody may have read it when
 * a timer comes to it. It therefore needs a person's standing approval, except in a person's own
 * run from their own folder.
 *
 * @param permission stays the same while the text does, whatever else changes in the entry
 * @param approved true if a person has approved the permission
 */
public record AppUpdateApproval(AppUpdate command, Question permission, boolean approved) {
  /** Returns null if the step runs no such command. */
  public static @Nullable AppUpdateApproval of(Step step, ReviewRequest request) {
    AppUpdate command =
        step.operation() instanceof PatchOperation.Upgrading upgrade ? upgrade.terms().app() : null;
    if (command == null) {
      return null;
    }
    // What was approved for an unprivileged container doesn't count for a privileged successor.
    ObservedGuest guest = request.inventory().guest(step.vmid());
    Question permission =
        Question.standing(
            request.subject(step.vmid()),
            ManifestPermission.updateCommand(command.text()),
            guest != null && BooleanText.isOn(guest.value("unprivileged"))
                ? "unprivileged"
                : "root");
    return new AppUpdateApproval(command, permission, request.isApproved(permission));
  }

  /** True if the command runs without a question. */
  public boolean mayRun(Actor actor) {
    return approved || (actor instanceof Actor.Human && !command.ofCommit());
  }
}
