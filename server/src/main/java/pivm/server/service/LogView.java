package pivm.server.service;

import java.time.Instant;
import java.util.List;

/**
 * The end of a log in a guest, with likely secrets masked.
 *
 * @param lines the oldest first
 */
public record LogView(Instant at, List<String> lines, List<String> notes) {

  /**
   * @param unit empty for the whole system
   * @param find words that {@code |} separates; empty for all lines
   * @param byItself see {@link InsideView.Asked}
   */
  public record Asked(int vmid, String unit, int hours, String find, boolean byItself) {}
}
