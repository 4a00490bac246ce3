package pivm.engine.model.manifest;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The declared HA settings of a guest; PIVM doesn't manage a setting whose field is null.
 *
 * @param state {@code started}, {@code stopped}, {@code disabled} or {@code ignored}
 * @param rules names of HA rules that must include this guest
 * @param autoRebalance false if HA must not move the guest to balance the load
 */
public record HighAvailability(
    @Nullable String state,
    @Nullable Boolean failback,
    @Nullable Integer maxRestart,
    @Nullable Integer maxRelocate,
    List<String> rules,
    @RecordText.OmittedIfNull @Nullable Boolean autoRebalance) {

  /** HA must not manage the guest. */
  public static final HighAvailability NONE =
      new HighAvailability("none", null, null, null, List.of());

  public HighAvailability {
    rules = List.copyOf(rules);
  }

  public HighAvailability(
      @Nullable String state,
      @Nullable Boolean failback,
      @Nullable Integer maxRestart,
      @Nullable Integer maxRelocate,
      List<String> rules) {
    this(state, failback, maxRestart, maxRelocate, rules, null);
  }

  /** True if HA is to keep the guest stopped. */
  public boolean stops() {
    return "stopped".equals(state) || "disabled".equals(state);
  }

  /** True if HA neither starts nor stops the guest. */
  public boolean leavesAlone() {
    return equals(NONE) || "ignored".equals(state);
  }

  /** Stored hashes cover this text, so it must not change. */
  @Override
  public String toString() {
    return "HighAvailability[state=%s, failback=%s, maxRestart=%s, maxRelocate=%s, rules=%s%s]"
        .formatted(
            state,
            failback,
            maxRestart,
            maxRelocate,
            rules,
            autoRebalance == null ? "" : ", autoRebalance=" + autoRebalance);
  }

  /** Written out, because the first call of a generated method costs a new process several ms. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof HighAvailability that
        && Objects.equals(state, that.state)
        && Objects.equals(failback, that.failback)
        && Objects.equals(maxRestart, that.maxRestart)
        && Objects.equals(maxRelocate, that.maxRelocate)
        && Objects.equals(autoRebalance, that.autoRebalance)
        && rules.equals(that.rules);
  }

  @Override
  public int hashCode() {
    return Objects.hash(state, failback, maxRestart, maxRelocate, rules, autoRebalance);
  }
}
