package pivm.engine.run;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import pivm.engine.memory.JournalRecord;
import pivm.engine.run.history.Journal;

/** Kills the run at one of its journal entries, before or after it is written. */
final class MortalJournal implements Journal {
  final List<JournalRecord> records = Collections.synchronizedList(new ArrayList<>());
  private final int last;
  private final boolean recorded;
  private int writes;

  MortalJournal(int last, boolean recorded) {
    this.last = last;
    this.recorded = recorded;
  }

  static MortalJournal immortal() {
    return new MortalJournal(Integer.MAX_VALUE, true);
  }

  @Override
  public synchronized void write(JournalRecord journalRecord) {
    writes++;
    if (writes < last || (writes == last && recorded)) {
      records.add(journalRecord);
    }
    if (writes >= last) {
      throw new Killed();
    }
  }
}
