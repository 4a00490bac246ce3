package pivm.cli.install;

import java.util.EnumSet;
import java.util.Set;
import pivm.engine.ExitCode;
import pivm.engine.report.TextTable;

/** The findings of {@code pivm doctor}, one per line. */
final class DoctorReport {
  private final TextTable.Builder table = TextTable.of("Check", "Result", "Detail");
  private final Set<ExitCode> ends = EnumSet.noneOf(ExitCode.class);

  void fine(String check, String detail) {
    table.row(check, "ok", detail);
  }

  /** Adds an informational line, which doesn't count as a problem. */
  void note(String check, String detail) {
    table.row(check, "note", detail);
  }

  void bad(String check, String detail) {
    bad(check, detail, ExitCode.FAILED);
  }

  /**
   * @param end the exit code of commands that fail because of this problem
   */
  void bad(String check, String detail, ExitCode end) {
    ends.add(end);
    table.row(check, "WRONG", detail);
  }

  /** The exit code that other commands would fail with because of these problems. */
  ExitCode end() {
    return ExitCode.of(ends);
  }

  TextTable table() {
    return table.build();
  }
}
