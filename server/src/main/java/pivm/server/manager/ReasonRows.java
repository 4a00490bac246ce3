package pivm.server.manager;

import java.util.List;
import pivm.engine.model.reach.ReachAnswer;
import pivm.engine.report.AccessAnswer;
import pivm.engine.report.ReachText;
import pivm.server.service.ReasonTable;
import pivm.server.service.ReasonTable.Row;

/** Turns the answers of {@code pivm reach} and {@code pivm who-can} into tables for pages. */
final class ReasonRows {
  private static final String REACH = "pivm reach";

  /**
   * @param name names the party of a question with only one
   */
  static List<ReasonTable> of(ReachAnswer answer, String name) {
    if (answer.question().to() == null) {
      return List.of(overview(answer, name, true), overview(answer, name, false));
    }
    return List.of(
        ReasonTable.of(
            "The connection is " + answer.word(),
            answer.lines().stream()
                .map(line ->
                    new Row(
                        line.from().words() + " → " + line.to().words(),
                        ReachText.services(line) + ": " + line.outcome().reach().word(),
                        ReachText.decisions(line).stream()
                            .map(one ->
                                (one.getFirst().isEmpty() ? "or " : one.getFirst() + " by ")
                                    + one.getLast())
                            .toList()))
                .toList(),
            answer.notes(),
            REACH));
  }

  private static ReasonTable overview(ReachAnswer answer, String name, boolean inbound) {
    List<Row> rows =
        ReachText.peers(answer, name, inbound).stream()
            .map(one -> new Row(one.getFirst(), one.get(1), List.of(one.getLast())))
            .toList();
    return ReasonTable.of(
        ReachText.heading(name, inbound) + (rows.isEmpty() ? " nothing" : ""),
        rows,
        inbound ? List.of() : answer.notes(),
        REACH);
  }

  static ReasonTable of(AccessAnswer answer) {
    return ReasonTable.of(
        "Who may do what with it",
        answer.rows().stream()
            .map(
                row -> new Row(row.holder().text(), answer.verbs(row), List.of(answer.reason(row))))
            .toList(),
        answer.unknown().isEmpty()
            ? answer.notes()
            : List.of("This may be incomplete: " + answer.unknown() + "."),
        "pivm who-can");
  }

  private ReasonRows() {}
}
