package pivm.engine.run.history;

import java.time.Duration;
import java.time.Instant;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Run;
import pivm.engine.model.operation.CommandRun;
import pivm.engine.store.MachineName;

/**
 * Tells a run whose command is still running from one that was killed. For other runs, the store's
 * lock does that, but a command doesn't hold it.
 */
public final class CommandProcess {
  private static final String STEP = "process";

  /** For so long, a run on another machine is taken to be alive. */
  private static final Duration UNSEEN = Duration.ofDays(1);

  /** The start of a process is derived from the time of boot, which moves with the clock. */
  private static final Duration SLACK = Duration.ofMinutes(1);

  private CommandProcess() {}

  /** Returns the journal's line that names this process. */
  public static JournalRecord.Mark mark(Instant now) {
    return new JournalRecord.Mark(now, STEP, machine() + ProcessHandle.current().pid());
  }

  private static String machine() {
    return MachineName.get() + " ";
  }

  /** True if a run of commands goes on, and has left no call to Proxmox open. */
  public static boolean isRunning(Run run) {
    JournalRecord.RunStarted start = run.started();
    if (start == null
        || run.ended() != null
        || !run.isOfCommand()
        || run.inFlight().stream()
            .anyMatch(one -> !(one.intent().operation() instanceof CommandRun))) {
      return false;
    }
    for (JournalRecord line : run.records()) {
      if (line instanceof JournalRecord.Mark(_, String step, String text)
          && step.equals(STEP)
          && text.matches("\\Q" + machine() + "\\E\\d{1,18}")) {
        return ProcessHandle.of(Long.parseLong(text.substring(machine().length())))
            .filter(process ->
                process
                    .info()
                    .startInstant()
                    .orElse(Instant.EPOCH)
                    .isBefore(start.at().plus(SLACK)))
            .isPresent();
      }
    }
    return Instant.now().isBefore(start.at().plus(UNSEEN));
  }
}
