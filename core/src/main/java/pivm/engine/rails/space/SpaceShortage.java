package pivm.engine.rails.space;

import java.util.List;
import java.util.function.Predicate;
import pivm.engine.model.manifest.Size;
import pivm.engine.rails.space.SpaceClaim.Swelling;
import pivm.engine.text.SpelledNumbers;

/**
 * A storage that is too small for some claims, or may be, or is too full for them to grow.
 *
 * @param free in bytes
 * @param afterOthers true if earlier steps of the plan take some of its space
 */
public record SpaceShortage(
    List<SpaceClaim> claims, StorageSpace.Fit fit, long free, boolean afterOthers) {

  public boolean blocks() {
    return fit == StorageSpace.Fit.TOO_SMALL;
  }

  /** Returns the figures, as a sentence that lacks the guest as its subject. */
  public String finding() {
    String place = claims.getFirst().storage() + " on " + claims.getFirst().node();
    String what = names(_ -> true);
    String left =
        (free == 0 ? "nothing" : "only " + SpelledNumbers.size(free))
            + (afterOthers && fit == StorageSpace.Fit.MAY_FIT ? " may be free" : " is free")
            + (afterOthers ? " after the plan's earlier steps" : "");
    if (fit == StorageSpace.Fit.FITS) {
      return "can fill %s as it writes to %s: %s".formatted(place, what, left);
    }
    long most = StorageSpace.sum(claims).most();
    String swollen = names(one -> one.swelling().isCertain());
    return "needs %s in %s for %s, but %s%s"
        .formatted(
            most < Size.MIB ? "space" : "up to " + SpelledNumbers.size(most),
            place,
            what,
            left,
            swollen.isEmpty()
                ? ""
                : " (while the VM runs, the empty blocks of " + swollen + " are written too)");
  }

  /** Returns the figures as a reason that can stand on its own. */
  public String figures() {
    return "%s has %s free, but %s needs %s"
        .formatted(
            claims.getFirst().storage(),
            SpelledNumbers.size(free),
            names(_ -> true),
            SpelledNumbers.size(StorageSpace.sum(claims).required()));
  }

  /** Like {@link #finding}, for a shortage that doesn't block. */
  public String warning() {
    if (fit == StorageSpace.Fit.FITS) {
      return finding() + ", and a full storage stops all of its guests";
    }
    return finding()
        + (has(Swelling.UNLESS_COMPRESSED)
            ? "; that is only enough if ZFS compresses the empty blocks, as it does by default"
            : "; how much data there is can't be read, and too much would fill the storage");
  }

  /**
   * @param choice what else could be chosen: a node or a storage
   */
  public String remedy(String choice) {
    String cure = "";
    if (has(Swelling.ALWAYS)) {
      cure = "shut the VM down first, or ";
    } else if (has(Swelling.WITHOUT_DISCARD)) {
      cure =
          "shut the VM down first, or restart it with discard=on for "
              + names(one -> one.swelling().isCertain())
              + ", or ";
    }
    return cure + "free space there, or choose another " + choice;
  }

  boolean swells() {
    return claims.stream().anyMatch(one -> one.swelling().isCertain());
  }

  private boolean has(Swelling swelling) {
    return claims.stream().anyMatch(one -> one.swelling() == swelling);
  }

  private String names(Predicate<SpaceClaim> which) {
    List<String> names = claims.stream().filter(which).map(SpaceClaim::what).distinct().toList();
    return names.isEmpty() ? "" : SpelledNumbers.list(names);
  }
}
