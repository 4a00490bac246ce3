package pivm.proxmox.tasklog;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Looks for the error behind a message that only says that something has failed. */
final class ErrorSearch {
  private static final Pattern QEMU = Pattern.compile("^(?:kvm|qemu-system-\\w+): ");
  private static final Pattern QEMU_EXITED = Pattern.compile("QEMU exited|command '\\S*/kvm ");
  private static final Pattern LAST_COUNTS =
      Pattern.compile("^download failed|remote command failed");

  /** How apt and the backup client mark the errors that end them. */
  private static final Pattern FATAL = Pattern.compile("^(?:E|Error): ");

  /** LXC logs the system calls that it can do without as errors too, such as optional mounts. */
  private static final Pattern LXC_CALL =
      Pattern.compile("^[A-Z][\\w /-]+ - Failed to (?:mount|open|create) ");

  private static final Pattern LXC_GOES_ON =
      Pattern.compile("^Failed to run \\S+ hooks|Failed to exec ");

  private static final Pattern ARCHIVER = Pattern.compile("^(?:tar|rsync)\\b");

  private static final Pattern UNSIGNED =
      Pattern.compile("^E: The repository (?:'(\\S+))?.* is (?:not|no longer) signed");
  private static final Pattern ZFS_HINT = Pattern.compile("^use '-|^\\S+/\\S+$");
  static final Pattern GOES_ON =
      Pattern.compile(":$|Parameter verification failed\\.$|^Err:\\d.*(?:Release|Packages)$");

  private ErrorSearch() {}

  /**
   * @param log the lines that lead up to the message
   * @return empty if the message is the cause, or if the log has none
   */
  static String behind(String message, List<LogLine> log) {
    var closing = new LogLine(message, true);
    boolean vague = closing.has(LogPhrases.VAGUE);
    if (!vague && !closing.has(LogPhrases.NO_REASON)) {
      return "";
    }
    List<LogLine> stage = new ArrayList<>(lastStage(log));
    stage.removeIf(line -> line.text().equals(message));
    if (first(stage, LXC_GOES_ON).isPresent()) {
      stage.removeIf(line -> line.has(LXC_CALL));
    }
    boolean ofHook = closing.has(LogPhrases.HOOK);
    boolean ofRemoval = closing.has(LogPhrases.REMOVAL) || message.startsWith("zfs error");
    List<LogLine> candidates =
        !vague
            ? lastComplaints(stage, message)
            : ofHook ? stage.subList(Math.max(0, stage.size() - 2), stage.size()) : stage;
    List<LogLine> errors =
        candidates.stream()
            .filter(line -> line.complains() && !line.has(LogPhrases.HARMLESS))
            .filter(line -> ofRemoval || !line.has(LogPhrases.REMOVAL))
            .filter(line -> !ofHook || !line.has(ARCHIVER))
            .map(line -> continued(line, stage))
            .toList();
    List<LogLine> causes =
        errors.stream()
            .filter(line -> !line.has(LogPhrases.VAGUE) && !line.has(LogPhrases.PART))
            .toList();
    // A start ends at its fatal error, and wget tries one address after another.
    boolean exited = closing.has(QEMU_EXITED) || first(errors, QEMU_EXITED).isPresent();
    boolean lastCounts = exited || closing.has(LAST_COUNTS);
    List<LogLine> ordered = lastCounts ? causes.reversed() : causes;
    return first(ordered, exited ? QEMU : FATAL)
        .or(() -> ordered.stream().findFirst())
        .or(() -> first(errors, LogPhrases.PART))
        .map(line -> behindUnsigned(line, errors).text())
        .orElse("");
  }

  /** Returns the errors right before a message, which are those of the same program. */
  private static List<LogLine> lastComplaints(List<LogLine> stage, String message) {
    return stage.reversed().stream()
        .takeWhile(line -> line.complains() || line.has(LogPhrases.HARMLESS) || line.has(ZFS_HINT))
        .filter(line -> !message.contains(line.text()))
        .toList()
        .reversed();
  }

  /** To apt, a repository is unsigned whenever it can't fetch or check the signature. */
  private static LogLine behindUnsigned(LogLine line, List<LogLine> errors) {
    Matcher unsigned = UNSIGNED.matcher(line.text());
    if (!unsigned.lookingAt()) {
      return line;
    }
    String address = Objects.requireNonNullElse(unsigned.group(1), "://");
    return errors.stream()
        .filter(one -> one.text().contains(address) && !one.has(UNSIGNED))
        .findFirst()
        .orElse(line);
  }

  /** Returns the lines of the stage in which the task failed, without its clean-up. */
  private static List<LogLine> lastStage(List<LogLine> log) {
    int start = log.size();
    while (start > 0 && !log.get(start - 1).has(LogPhrases.STAGE)) {
      start--;
    }
    return log.subList(start, log.size()).stream()
        .takeWhile(line -> !line.has(LogPhrases.CLEAN_UP))
        .toList();
  }

  /** Adds the next line to a message that goes on there, such as one that ends with a colon. */
  static LogLine continued(LogLine line, List<LogLine> log) {
    int next = line.has(GOES_ON) ? log.indexOf(line) + 1 : log.size();
    return next == log.size() || log.get(next).has(LogPhrases.CLEAN_UP)
        ? line
        : new LogLine(line.text() + " " + log.get(next).text(), line.marked());
  }

  private static Optional<LogLine> first(List<LogLine> lines, Pattern phrases) {
    return lines.stream().filter(line -> line.has(phrases)).findFirst();
  }
}
