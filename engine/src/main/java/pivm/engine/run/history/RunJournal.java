package pivm.engine.run.history;

import org.jspecify.annotations.Nullable;
import pivm.engine.memory.JournalRecord;
import pivm.engine.store.Store;
import pivm.proxmox.json.JsonText;

/** The journal of a run, with one line of JSON for each record. */
public final class RunJournal implements Journal, AutoCloseable {
  private final Store.Lines lines;

  RunJournal(Store.Lines lines) {
    this.lines = lines;
  }

  @Override
  public void write(JournalRecord journalRecord) {
    lines.write(line(journalRecord), mustLast(journalRecord));
  }

  @Override
  public @Nullable String obstacle() {
    return lines.obstacle();
  }

  static String line(JournalRecord journalRecord) {
    return JsonText.write(RecordForm.write(journalRecord));
  }

  private static boolean mustLast(JournalRecord journalRecord) {
    return switch (journalRecord) {
      case JournalRecord.RunStarted _,
          JournalRecord.Intent _,
          JournalRecord.Mark _,
          JournalRecord.Outcome _,
          JournalRecord.Removing _,
          JournalRecord.CallSent _,
          JournalRecord.RunEnded _ ->
          true;
      case JournalRecord.Requested _,
          JournalRecord.Changing _,
          JournalRecord.TaskKnown _,
          JournalRecord.Settled _,
          JournalRecord.Remark _ ->
          false;
    };
  }

  @Override
  public void close() {
    lines.close();
  }
}
