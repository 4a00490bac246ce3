package pivm.engine.orders;

import java.util.List;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.orders.edit.EditChanges;
import pivm.engine.orders.edit.EditCompletion;
import pivm.engine.plan.stored.Edit;

/** The manifests that an edit starts from: a folder's, or those of a branch's newest commit. */
public interface NewestManifests {
  /** Reads something with a manager that has these manifests. */
  interface Reading<T> {
    T apply(Manager manager) throws InterruptedException;
  }

  <T> T read(Reading<T> query) throws InterruptedException;

  /** Passes an edit through {@link EditCompletion}. */
  default Edit complete(Edit asked) throws InterruptedException {
    return read(manager -> manager.ask(EditCompletion.of(asked, List.of())));
  }

  /**
   * Translates complete edits.
   *
   * @throws pivm.engine.PivmException if one would revert a commit that isn't applied yet
   */
  default List<ManifestChange> changes(List<Edit> edits) throws InterruptedException {
    return read(manager -> manager.ask(EditChanges.of(edits)));
  }
}
