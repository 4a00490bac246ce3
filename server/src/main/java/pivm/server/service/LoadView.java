package pivm.server.service;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The load of a guest or node, as far as the user may see it.
 *
 * @param shortage its worst shortage now: {@code waits for disks 45 % of the time since 09:10};
 *     null if there is none
 * @param summary the cause if the guest is slow
 * @param growth the way to grow a full disk; empty if none is known to be full
 * @param charts empty if nothing was recorded
 */
public record LoadView(
    @Nullable String shortage, String summary, String growth, List<Chart> charts) {

  /**
   * A recorded figure.
   *
   * @param now the current value
   * @param note what the value refers to
   * @param hour the last hour
   * @param day the last 24 hours
   */
  public record Chart(String title, String now, String note, Span hour, Span day) {
    /** True if the figure shows a shortage that continues. */
    public boolean unusual() {
      return day.since() >= 0;
    }
  }

  /**
   * Values in chronological order, from 0 to 1000; -1 if not recorded.
   *
   * @param since the index from which they show a shortage; -1 if there is none
   */
  public record Span(List<Integer> values, int since) {}
}
