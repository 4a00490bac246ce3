package pivm.server.service;

import java.time.Instant;
import java.util.List;
import pivm.engine.model.manifest.PromiseResult;
import pivm.engine.report.ConnectionPicture;
import pivm.engine.report.FirewallSummary;

/**
 * The connections between the hosts that the user may see.
 *
 * @param answers empty if nothing is asked
 * @param problem why the question has no answer; empty if it has one
 * @param partial true if the user or PIVM may not see all guests
 * @param seen the time of the observation
 */
public record FirewallView(
    FirewallSummary summary,
    ConnectionPicture picture,
    List<PromiseResult> promises,
    List<ReasonTable> answers,
    String problem,
    boolean partial,
    Instant seen) {
  /** A question, of which any part may be empty, and the page of the picture. */
  public record Search(String from, String to, String port, int page) {}
}
