package pivm.engine.model.manifest;

import java.util.List;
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
}
