package pivm.cli.install;

import java.util.EnumSet;
import java.util.HashSet;
import java.util.Set;
import pivm.engine.ExitCode;
import pivm.engine.report.TextTable;
import pivm.proxmox.json.Json;

/** The findings of {@code pivm doctor}, one per line. */
final class DoctorReport {
  private static final String WRONG = "WRONG";

  private final Set<String> problems = new HashSet<>();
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
    problems.add(detail);
    table.row(check, WRONG, detail);
  }

  /** True if this problem has already been reported. */
  boolean has(String problem) {
    return problems.contains(problem);
  }

  /** True if a row of another report's JSON form is a problem. */
  static boolean isBad(Json.Obj row) {
    return WRONG.equals(row.text("result"));
  }

  /** The exit code that other commands would fail with because of these problems. */
  ExitCode end() {
    return ExitCode.of(ends);
  }

  TextTable table() {
    return table.build();
  }
}
