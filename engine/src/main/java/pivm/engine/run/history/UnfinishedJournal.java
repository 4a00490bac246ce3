package pivm.engine.run.history;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.OwedStart;
import pivm.engine.memory.Run;
import pivm.engine.store.FileStore;
import pivm.engine.store.NodeStore;
import pivm.engine.store.Store;

/**
 * The part of a journal that another manager needs to complete a run: its start, the calls in
 * progress, and the containers to start again. Its size doesn't depend on the length of the run.
 */
public final class UnfinishedJournal {
  /**
   * The number of recent tasks to keep; it exceeds the number of tasks that can start at the same
   * time. When PIVM later finds a task in Proxmox, it uses this list to check whether the task
   * belongs to another call.
   */
  private static final int LAST_TASKS = 40;

  /**
   * Creates the store for a manager on a node. A manager on another node can use this store to take
   * over a run.
   *
   * @param pmxcfs the cluster file system
   */
  public static Store onNode(FileStore local, Path pmxcfs) {
    return new NodeStore(local, pmxcfs, UnfinishedJournal::of);
  }

  /** Returns an empty string once the run has ended. */
  static String of(String journal) {
    Run run = History.parse("", journal);
    if (run.ended() != null) {
      return "";
    }
    Set<String> open =
        run.inFlight().stream().map(flight -> flight.intent().step()).collect(Collectors.toSet());
    Set<String> restarts =
        OwedStart.dueNow(run).stream().map(owed -> owed.stop().step()).collect(Collectors.toSet());
    Deque<String> needed = new ArrayDeque<>();
    int tasks = 0;
    for (JournalRecord one : run.records().reversed()) {
      boolean keep =
          switch (one) {
            case JournalRecord.RunStarted _ -> true;
            case JournalRecord.Intent intent ->
                open.contains(intent.step()) || restarts.contains(intent.step());
            case JournalRecord.Outcome outcome -> restarts.contains(outcome.step());
            case JournalRecord.CallSent call -> open.contains(call.step());
            case JournalRecord.Mark mark -> open.contains(mark.step());
            case JournalRecord.Removing removing -> open.contains(removing.step());
            case JournalRecord.TaskKnown task -> tasks++ < LAST_TASKS || open.contains(task.step());
            case JournalRecord.Requested _,
                JournalRecord.Changing _,
                JournalRecord.Settled _,
                JournalRecord.Remark _,
                JournalRecord.RunEnded _ ->
                false;
          };
      if (keep) {
        needed.addFirst(RunJournal.line(withoutReasons(one)) + "\n");
      }
    }
    return String.join("", needed);
  }

  /** Changes, steps and verdicts are omitted, because their number grows with the run. */
  private static JournalRecord withoutReasons(JournalRecord one) {
    return switch (one) {
      case JournalRecord.RunStarted start ->
          new JournalRecord.RunStarted(
              start.at(),
              start.run(),
              start.plan(),
              start.actor(),
              start.user(),
              start.version(),
              start.cluster(),
              List.of(),
              List.of(),
              start.commit(),
              List.of(),
              List.of());
      case JournalRecord.Outcome end ->
          new JournalRecord.Outcome(end.at(), end.step(), end.result(), "", List.of());
      default -> one;
    };
  }

  private UnfinishedJournal() {}
}
