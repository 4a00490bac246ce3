package pivm.engine.manager.assistant;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.ClusterCollections;
import pivm.engine.manager.PermissionCheck;
import pivm.engine.manager.PlanRecord;
import pivm.engine.manager.PreparedPlan;
import pivm.engine.manager.order.AssistantRequests;
import pivm.engine.manager.order.PlanDraft;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.UserPermissions;
import pivm.proxmox.Proxmox;
import pivm.proxmox.json.Json;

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
      PlanRecord planRecord, PlanDraft draft, Proxmox proxmox, Instant now) {
    if (!planRecord.approver().contains("@")) {
      return null;
    }
    AccessRights rights = UserPermissions.rights(proxmox, planRecord.approver(), now);
    if (rights == null) {
      return planRecord.approver() + " approved the plan, but can no longer log in.";
    }
    String against = new UserRights(planRecord.approver(), rights).against(draft);
    return against.isEmpty() ? null : against;
  }

  /**
   * Returns the reason why the user isn't allowed to apply a plan; empty if the user is allowed to.
   */
  public String against(PlanDraft draft) {
    String declared = declaring(draft.resolved());
    PreparedPlan prepared = draft.prepared();
    if (!declared.isEmpty() || prepared == null) {
      return declared;
    }
    List<String> steps = prepared.planned().plan().steps().stream().map(Step::id).toList();
    return PermissionCheck.of(prepared.planned().request(), rights).against(user, steps);
  }

  /**
   * Returns the reason why the user isn't allowed to change the declared values; empty if the user
   * is allowed to. This check is needed because PIVM later applies those values with its own
   * rights. The web page performs the same check for proposals.
   *
   * @param resolved the request, with its guests resolved to VMIDs
   */
  public String declaring(Json.Obj resolved) {
    for (Json.Obj change : resolved.get("changes").objects()) {
      String kind = change.text("kind", "");
      boolean may =
          switch (kind) {
            case "guest" ->
                Stream.of(change.text("id", "").split(","))
                    .allMatch(vmid -> mayDeclare("/vms/" + vmid, change));
            case "image" ->
                rights.everything()
                    || rights.byPath().values().stream()
                        .anyMatch(all -> all.contains("Datastore.AllocateTemplate"));
            case "container_updates" -> rights.has("/vms", "VM.Console");
            default -> {
              ClusterCollection row = ClusterCollections.ofEntry(kind);
              yield row == null
                  ? rights.has("/nodes", "Sys.Modify")
                  : row.toChange(change.text("id", "")).holds(rights);
            }
          };
      if (!may) {
        String subject = (kind + " " + change.text("id", "")).replace('_', ' ').strip();
        return user + " isn't allowed to change the declaration of " + subject + ".";
      }
    }
    return "";
  }

  private boolean mayDeclare(String guest, Json.Obj change) {
    String action = change.text("action", "");
    return (action.equals("create") || AssistantRequests.removesOne(change))
        ? rights.has(guest, "VM.Allocate")
        : rights.everything()
            // This action declares nothing.
            || action.equals("reset_to_git")
            || rights.on(guest).stream().anyMatch(one -> one.startsWith("VM.Config."));
  }
}
