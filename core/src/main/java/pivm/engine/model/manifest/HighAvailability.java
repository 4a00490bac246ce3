package pivm.engine.model.manifest;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The declared HA settings of a guest; PIVM doesn't manage a setting whose field is null.
 *
 * @param state {@code started}, {@code stopped}, {@code disabled} or {@code ignored}
 * @param rules names of HA rules that must include this guest
 */
public record HighAvailability(
    @Nullable String state,
    @Nullable Boolean failback,
    @Nullable Integer maxRestart,
    @Nullable Integer maxRelocate,
    List<String> rules) {

  /** HA must not manage the guest. */
  public static final HighAvailability NONE =
      new HighAvailability("none", null, null, null, List.of());

  public HighAvailability {
    rules = List.copyOf(rules);
  }

  /** Written out, because the first call of a generated method costs a new process several ms. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof HighAvailability that
        && Objects.equals(state, that.state)
        && Objects.equals(failback, that.failback)
        && Objects.equals(maxRestart, that.maxRestart)
        && Objects.equals(maxRelocate, that.maxRelocate)
        && rules.equals(that.rules);
  }

  @Override
  public int hashCode() {
    return Objects.hash(state, failback, maxRestart, maxRelocate, rules);
  }
}
