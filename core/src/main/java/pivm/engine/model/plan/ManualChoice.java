package pivm.engine.model.plan;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.TextDigest;

/**
 * What a request does about changes that were made in Proxmox.
 *
 * @param keeps null to follow the folder's setting
 * @param overwritten the differences in which the manifest wins anyway
 * @param unattended true if no person sees what is reverted; otherwise null
 */
public record ManualChoice(
    @Nullable Boolean keeps, List<Overwrite> overwritten, @Nullable Boolean unattended) {
  public static final ManualChoice USUAL = new ManualChoice(null, List.of(), null);

  /**
   * @param value a hash of the value that a person has seen. The answer isn't valid for another
   */
  public record Overwrite(Address object, List<String> paths, String value) {
    static Overwrite of(Difference difference) {
      return new Overwrite(
          difference.about().address(),
          difference.paths(),
          TextDigest.of(String.valueOf(difference.actual()), 4));
    }
  }

  public ManualChoice {
    overwritten = List.copyOf(overwritten);
  }

  public ManualChoice keeping(boolean keep) {
    return new ManualChoice(keep, overwritten, unattended);
  }

  public ManualChoice byTimer() {
    return new ManualChoice(keeps, overwritten, true);
  }

  public ManualChoice overwriting(List<Difference> more) {
    return new ManualChoice(
        keeps,
        Stream.concat(overwritten.stream(), more.stream().map(Overwrite::of)).toList(),
        unattended);
  }

  /** True if a plan for whole entries leaves a difference alone. */
  public boolean spares(Difference difference) {
    return Boolean.TRUE.equals(keeps)
        && difference.side() != Side.MANIFEST
        && !overwritten.contains(Overwrite.of(difference));
  }
}
