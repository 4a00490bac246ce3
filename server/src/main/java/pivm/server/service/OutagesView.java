package pivm.server.service;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.outage.GuestOutcome.Result;

/**
 * The predicted outages, for the guests that the user may see.
 *
 * @param answer the worst result, in one sentence
 * @param events the failure of each node, and then the power cut
 * @param unread data that couldn't be read and might change the prediction
 * @param seen the time of the observation
 * @param rebuild null unless the user may see everything
 */
public record OutagesView(
    String answer,
    List<Prediction> events,
    List<String> unread,
    Instant seen,
    @Nullable RebuildView rebuild) {
  /**
   * One outage.
   *
   * @param node null for the power cut
   */
  public record Prediction(
      @Nullable String node, String headline, List<String> remarks, List<OutcomeRow> rows) {}

  /**
   * Guests with the same outcome.
   *
   * @param guests the first few of these guests
   * @param number the total number of guests
   */
  public record OutcomeRow(
      Result fate, String outcome, String reason, List<NamedGuest> guests, int number) {}

  /** A link to a guest. */
  public record NamedGuest(int vmid, String name) {}
}
