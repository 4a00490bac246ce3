package pivm.server.service;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * The history of a cluster.
 *
 * @param people all users and programs that made changes
 * @param runs matching runs of PIVM, newest first
 * @param commits the commits that are known, by {@link RunLine#commit}
 * @param manual matching changes that were made without PIVM, newest first
 * @param reading true while the manual changes are still being read
 * @param gaps parts of the history that are not available
 * @param windows the maintenance windows of the last few days
 */
public record HistoryView(
    HistorySearch search,
    List<String> people,
    List<RunLine> runs,
    Map<String, CommitLine> commits,
    List<Manual> manual,
    boolean reading,
    List<String> gaps,
    List<Span> windows) {

  /**
   * A change that was made without PIVM.
   *
   * @param vmid 0 if it concerns no guest
   * @param undo the id of the observed change; empty unless the user can undo it
   */
  public record Manual(Instant at, String by, int vmid, String what, boolean failed, String undo) {}

  /** A time. */
  public record Span(Instant from, Instant to) {}
}
