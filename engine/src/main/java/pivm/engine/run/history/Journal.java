package pivm.engine.run.history;

import org.jspecify.annotations.Nullable;
import pivm.engine.memory.JournalRecord;

/** The log of a run's intended actions and their results. Thread-safe. */
@FunctionalInterface
public interface Journal {

  /**
   * Appends a record. Intents, outcomes, and the start and end of a run are flushed to disk.
   *
   * @throws java.io.UncheckedIOException if it can't be written; the action must not be started
   *     then
   */
  void write(JournalRecord journalRecord);

  /**
   * Returns why no further step may start, such as a database that is away; null if steps may
   * start.
   */
  default @Nullable String obstacle() {
    return null;
  }
}
