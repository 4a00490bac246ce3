package pivm.gitops.agent;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.manager.ApplyOutcome;
import pivm.engine.manager.PreparedPlan;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.rails.Hold;
import pivm.engine.request.Request;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.engine.workspace.Workspace;
import pivm.gitops.git.Commit;
import pivm.proxmox.json.Json;

/**
 * The commit whose plan a person confirmed when the cluster began to follow git. Until the agent
 * has applied a commit, later commits are compared with this one, so manual changes stay from the
 * start.
 *
 * @param fields what that plan changes
 */
public record FirstCommit(String commit, RequestedFields fields) {
  private static final String DOCUMENT = "gitops-first";

  public static void keep(Store store, Commit commit, PreparedPlan shown, Workspace settings) {
    RequestedFields all = CommitWork.everything(shown.planned().desired());
    RequestedFields asked =
        shown.request() instanceof Request.Reconcile part && part.isPartial()
            ? part.requested()
            : all;
    RequestedFields left =
        CommitResult.of(commit, false, new ApplyOutcome(shown, null, null), settings)
            .left(asked, RequestedFields.NONE)
            .fields();
    // The first run looks at every guest, because it also records their entries.
    var guests = new TreeMap<>(all.objects(ObjectKind.GUESTS));
    guests.replaceAll((_, _) -> FieldSelection.of(List.of(GuestValues.RESTART)));
    RequestedFields fields =
        shown.request().isPartial()
            ? RequestedFields.NONE
            : RequestedFields.of(ObjectKind.GUESTS, guests)
                .and(all.ofKind(ResourceKinds.IMAGES.object()));
    if (left != null) {
      SortedSet<Integer> free = left.guests();
      free.removeIf(vmid -> {
        Hold hold = shown.planned().request().activeHold(vmid);
        return hold != null && hold.isManualChange();
      });
      fields = fields.and(left.withoutGuests()).and(left.ofGuests(free));
    }
    var first = new FirstCommit(commit.id(), fields);
    store.change(DOCUMENT, _ -> RecordCodec.COMMON.write(first));
  }

  /** Returns null if an earlier release has enabled git. */
  static @Nullable FirstCommit of(Store store) {
    Json stored = store.read(DOCUMENT);
    return stored.isNull() ? null : RecordCodec.COMMON.read(FirstCommit.class, stored.asObject());
  }

  RequestedFields requested() {
    return fields.from(List.of(new RequestedFields.CommitPart(commit, fields)));
  }
}
