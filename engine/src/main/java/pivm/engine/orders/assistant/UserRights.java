package pivm.engine.orders.assistant;

import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.kind.ObjectName;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.UserPermissions;
import pivm.engine.plan.PermissionCheck;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.plan.stored.Edit;
import pivm.engine.plan.stored.Order;
import pivm.engine.plan.stored.PlanRecord;
import pivm.proxmox.Proxmox;

/**
 * The rights of a Proxmox user who either works through an assistant or approves an assistant's
 * plans. In both cases, PIVM only allows what the user could do directly.
 *
 * @param user {@code ops@pve}
 */
public record UserRights(String user, AccessRights rights) {

  /** PIVM connects with the user's own account, so Proxmox checks the permissions itself. */
  public static UserRights ofProxmox() {
    return new UserRights("", AccessRights.all());
  }

  /**
   * Explains why a plan's approver no longer has the required permissions; returns null if the
   * approver still has them. People who approve on this machine's command line need no Proxmox
   * account.
   */
  public static @Nullable String lost(
      PlanRecord planRecord, Function<UserRights, String> check, Proxmox proxmox, Instant now) {
    if (!planRecord.approver().contains("@")) {
      return null;
    }
    AccessRights rights = UserPermissions.rights(proxmox, planRecord.approver(), now);
    if (rights == null) {
      return planRecord.approver() + " approved the plan, but can no longer log in.";
    }
    String against = check.apply(new UserRights(planRecord.approver(), rights));
    return against.isEmpty() ? null : against;
  }

  public String against(PreparedPlan prepared) {
    List<String> steps = prepared.planned().plan().steps().stream().map(Step::id).toList();
    return PermissionCheck.of(prepared.planned().request(), rights).against(user, steps);
  }

  /**
   * Returns the reason why the user isn't allowed to change the declared values; empty if the user
   * is allowed to. This check is needed because PIVM later applies those values with its own
   * rights. The web page performs the same check for proposals.
   *
   * @param order a complete order
   */
  public String declaring(Order order) {
    for (Edit edit : order.edits()) {
      if (!ObjectName.of(edit).contract().mayDeclare(rights, edit)) {
        return user
            + " isn't allowed to change the declaration of "
            + (edit.kindWords() + " " + edit.id()).strip()
            + ".";
      }
    }
    return "";
  }
}
