package pivm.server.service;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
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
    List<Rules> rules,
    boolean mayAdd,
    String problem,
    boolean partial,
    Instant seen) {
  /** A question, of which any part may be empty, and the page of the picture. */
  public record Search(String from, String to, String port, int page) {}

  /**
   * The rules of the cluster, a node or a guest.
   *
   * @param owner a VMID, {@code cluster} or {@code node:NAME}
   */
  public record Rules(
      String owner, String title, boolean on, List<String> lines, boolean mayChange) {}

  /**
   * What a new rule can name.
   *
   * @param off the cluster's firewall if it is known to be off, since no rule counts then
   */
  public record RuleChoices(
      List<ActionForm.Choice> senders, List<ActionForm.Choice> owners, @Nullable Rules off) {}
}
