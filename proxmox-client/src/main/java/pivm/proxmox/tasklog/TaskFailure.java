package pivm.proxmox.tasklog;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Why a task has failed. Many tasks end with an exit code or a word such as {@code migration
 * aborted}. Their cause is the first error of the stage that failed, leaving out warnings, the
 * clean-up, and the lines of other guests. A closing message that names a cause is never replaced.
 *
 * @param closing what Proxmox has ended the task with, or a guest's part of a backup job
 * @param cause the error behind that; empty if it is the cause itself, or if the log has none
 */
public record TaskFailure(String closing, String cause) {
  private static final String BECAUSE = "; cause: ";
  private static final String TASK_ERROR = "TASK ERROR: ";

  /** Proxmox only looks for a result in the last line (pve-common, {@code upid_read_status}). */
  private static final Set<String> NO_RESULT = Set.of("unexpected status", "unknown", "");

  private static final Pattern MIGRATION = Pattern.compile("migration (?:aborted|problems)");
  private static final Pattern ABORTED =
      Pattern.compile("^migration aborted \\(duration [\\d:]+\\): ");

  /**
   * @param status the task's exit status, or a replication job's error
   * @param log its log, or the end of that
   */
  public static TaskFailure of(String status, List<String> log) {
    List<LogLine> lines = LogLine.all(log);
    String closing = closing(status.strip(), lines);
    if (MIGRATION.matcher(closing).matches()) {
      return lines.stream().anyMatch(LogLine::marked)
          ? new TaskFailure(closing, firstMarked(lines))
          : behind(closing, lines);
    }
    if (closing.equals("job errors")) {
      return BackupLog.read(lines).failures().values().stream()
          .findFirst()
          .orElseGet(() -> new TaskFailure(closing, firstMarked(BackupLog.rest(lines))));
    }
    List<LogLine> own = BackupLog.rest(lines);
    if (NO_RESULT.contains(closing)) {
      // A task that was killed has survived the errors after which it went on.
      return new TaskFailure(
          closing,
          firstMarked(
              own.reversed().stream()
                  .takeWhile(line ->
                      line.marked()
                          || line.has(LogPhrases.CLEAN_UP)
                          || line.has(LogPhrases.HARMLESS))
                  .toList()
                  .reversed()));
    }
    return behind(closing, own);
  }

  static TaskFailure behind(String closing, List<LogLine> log) {
    return new TaskFailure(closing, ErrorSearch.behind(closing, log));
  }

  /** The exit status lacks a message that is very long, or has several lines. */
  private static String closing(String status, List<LogLine> log) {
    if (!NO_RESULT.contains(status) && !ErrorSearch.GOES_ON.matcher(status).find()) {
      return status;
    }
    String logged =
        log.stream()
            .map(LogLine::text)
            .dropWhile(text -> !text.startsWith(TASK_ERROR))
            .limit(4)
            .collect(Collectors.joining(" "));
    return logged.isEmpty() ? status : logged.substring(TASK_ERROR.length());
  }

  /**
   * Returns the cause of the first error that Proxmox has marked. A migration that is aborted
   * repeats the one that counts (pve-guest-common, src/PVE/AbstractMigrate.pm {@code migrate}).
   */
  private static String firstMarked(List<LogLine> log) {
    List<LogLine> marked =
        log.stream()
            .filter(line -> line.marked() && !line.text().startsWith("migration finished"))
            .toList();
    return marked.stream()
        .filter(line -> line.has(ABORTED) || line.text().startsWith("online migrate failure"))
        .findFirst()
        .or(() -> marked.stream().filter(line -> !line.has(LogPhrases.HARMLESS)).findFirst())
        .map(line -> {
          String message =
              ABORTED.matcher(ErrorSearch.continued(line, log).text()).replaceFirst("");
          String cause = ErrorSearch.behind(message, log.subList(0, log.indexOf(line)));
          return cause.isEmpty() ? message : cause;
        })
        .orElse("");
  }

  /** Returns Proxmox's closing message, followed by its cause. */
  public String message() {
    return cause.isEmpty()
        ? closing
        : FailureText.withoutArguments(closing)
            + (MIGRATION.matcher(closing).matches() ? ": " : BECAUSE)
            + FailureText.brief(cause);
  }

  /**
   * Leaves out a closing message that says nothing. Returns a line without commands, and without
   * text that a guest chose.
   */
  public String summary() {
    if (cause.isEmpty()) {
      return FailureText.brief(closing);
    }
    if (!new LogLine(closing, true).has(LogPhrases.VAGUE) && !closing.isEmpty()) {
      return FailureText.brief(closing).replaceFirst("\\.$", "")
          + BECAUSE
          + FailureText.brief(cause);
    }
    return (LogPhrases.HOOK.matcher(closing).find() ? "its hook script failed: " : "")
        + FailureText.brief(cause);
  }

  /**
   * Takes the cause off a {@link #message}. That is a program's error: what it finds missing,
   * locked or existing isn't the object of the call.
   */
  public static String withoutCause(String message) {
    int at = message.indexOf(BECAUSE);
    return at < 0 ? message : message.substring(0, at);
  }
}
