package pivm.engine.plan.edit;

import pivm.engine.PivmException;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.plan.RequestedFields;

/**
 * Finds the fields in which two versions of the manifests differ. It compares what the manifests
 * declare, not their text, so a change to a profile counts for every guest that uses the profile.
 *
 * @param was the guests of {@code before}
 * @param now those guests of {@code after} whose entries are new or have changed
 */
public record ManifestDifference(
    DeclaredResources before, DesiredState was, DeclaredResources after, DesiredState now) {
  public ManifestDifference {
    now = GuestValues.changed(was, now);
  }

  /**
   * Returns what has to be applied to get from one version to the other. If a manifest of the
   * earlier version has errors, everything that the later one declares counts as new.
   *
   * @throws PivmException if the later manifests have errors
   */
  public static RequestedFields between(Workspace earlier, Workspace later) {
    DesiredState was = new DeclaredResources(earlier).ifValid(ResourceKinds.GUESTS);
    return between(earlier, was, later, new DeclaredResources(later).guests());
  }

  /** This variant is for callers that have already read the guests. */
  public static RequestedFields between(
      Workspace earlier, DesiredState was, Workspace later, DesiredState now) {
    return new ManifestDifference(
            new DeclaredResources(earlier), was, new DeclaredResources(later), now)
        .fields();
  }

  static RequestedFields between(DeclaredResources before, DeclaredResources after) {
    return new ManifestDifference(before, before.guests(), after, after.guests()).fields();
  }

  private RequestedFields fields() {
    return ResourceKinds.ALL.stream()
        .map(kind -> KindEntries.of(kind).changed(this))
        .reduce(RequestedFields::and)
        .orElseThrow();
  }
}
