package pivm.engine.orders.edit;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.Query;
import pivm.engine.answers.kind.Adoption;
import pivm.engine.answers.kind.ObjectName;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.GuestChoice;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.orders.keep.UnappliedEdits;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.stored.Edit;

/** Translates edits into manifest changes. */
public final class EditChanges {
  private EditChanges() {}

  /**
   * Translates the edits of a complete order.
   *
   * @throws PivmException if a manifest can't declare one
   */
  public static List<ManifestChange> of(List<Edit> edits, ClusterSession manager) {
    List<ManifestChange> changes = new ArrayList<>();
    for (Edit asked : edits) {
      Edit edit =
          asked.with(asked.set().stream().filter(word -> !OpenSecret.isOpen(asked, word)).toList());
      changes.addAll(edit.files());
      switch (edit.verb()) {
        case RESET_TO_GIT -> {}
        case UPDATE_GIT -> changes.addAll(asItIs(ObjectName.of(edit), manager));
        case CREATE, CHANGE, REMOVE, IGNORE ->
            changes.add(ObjectName.of(edit).contract().write(edit, manager.declared()));
      }
    }
    return changes;
  }

  private static List<? extends ManifestChange> asItIs(ObjectName object, ClusterSession manager) {
    Inventory seen = manager.connection().observer().outline();
    Adoption found =
        object
            .contract()
            .adopt(
                manager,
                new Adoption.Scope(
                    seen, object.id(), Adoption.Depth.EXISTENCE, true, List.of(), false));
    if (!found.complete()) {
      throw new PivmException(
          ExitCode.FAILED,
          Stream.concat(
                  Stream.of(
                      "The " + object.words() + " can't be read completely. Nothing was changed."),
                  found.leftOut().stream())
              .toList(),
          null);
    }
    found.leftOut().forEach(line -> manager.workspace().remark("left out: " + line));
    return UnappliedEdits.of(
            manager,
            List.of(object.kind()),
            object.kind().equals(ResourceKinds.GUESTS)
                ? GuestChoice.plain(found.ids())
                : List.<Integer>of())
        .rest()
        .limit(found.changes());
  }

  public static Query<List<ManifestChange>> of(List<Edit> edits) {
    return (cluster, _) -> of(edits, cluster);
  }
}
