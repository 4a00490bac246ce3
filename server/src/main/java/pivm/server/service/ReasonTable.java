package pivm.server.service;

import java.util.List;
import java.util.stream.Stream;

/** An answer, with the rules or permissions that decide each of its rows. */
public record ReasonTable(String title, List<Row> rows, List<String> notes) {
  private static final int MOST = 200;

  /**
   * @param what ports, or verbs
   */
  public record Row(String who, String what, List<String> reasons) {}

  /**
   * @param command lists the rows that are too many for a page
   */
  public static ReasonTable of(String title, List<Row> rows, List<String> notes, String command) {
    return rows.size() <= MOST
        ? new ReasonTable(title, rows, notes)
        : new ReasonTable(
            title,
            List.copyOf(rows.subList(0, MOST)),
            Stream.concat(
                    Stream.of(
                        (rows.size() - MOST) + " more are left out; " + command + " lists all."),
                    notes.stream())
                .toList());
  }
}
