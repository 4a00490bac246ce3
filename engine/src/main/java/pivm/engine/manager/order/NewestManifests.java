package pivm.engine.manager.order;

import java.util.List;
import pivm.engine.manager.ClusterSession;
import pivm.engine.model.manifest.edit.ManifestChange;

/** The manifests that an edit starts from: a folder's, or those of a branch's newest commit. */
public interface NewestManifests {
  /** Reads something with a manager that has these manifests. */
  interface Reading<T> {
    T apply(ClusterSession manager) throws InterruptedException;
  }

  <T> T read(Reading<T> query) throws InterruptedException;

  /** Passes an edit through {@link EditCompletion}. */
  default Edit complete(Edit asked) throws InterruptedException {
    return read(manager -> new EditCompletion(manager, List.of()).of(asked));
  }

  /**
   * Translates complete edits.
   *
   * @throws pivm.engine.PivmException if one would revert a commit that isn't applied yet
   */
  default List<ManifestChange> changes(List<Edit> edits) throws InterruptedException {
    return read(manager -> EditChanges.of(edits, manager));
  }
}
