package pivm.cli.install;

import java.util.EnumSet;
import java.util.Set;
import pivm.engine.ExitCode;
import pivm.engine.report.TextTable;

/** The findings of {@code pivm doctor}, one per line. */
final class DoctorReport {
  private final TextTable.Builder table = TextTable.of("Check", "Result", "Detail");
  private final Set<ExitCode> ends = EnumSet.noneOf(ExitCode.class);

  void fine(String what, String detail) {
    table.row(what, "ok", detail);
  }

  /** Adds an informational line, which doesn't count as a problem. */
  void note(String what, String detail) {
    table.row(what, "note", detail);
  }

  void bad(String what, String detail) {
    bad(what, detail, ExitCode.FAILED);
  }

  /**
   * @param end the exit code of commands that fail because of this problem
   */
  void bad(String what, String detail, ExitCode end) {
    ends.add(end);
    table.row(what, "WRONG", detail);
  }

  /** The exit code that other commands would fail with because of these problems. */
  ExitCode end() {
    return ExitCode.of(ends);
  }

  TextTable table() {
    return table.build();
  }
}
