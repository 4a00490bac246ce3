package pivm.engine.run;

import org.jspecify.annotations.Nullable;
import pivm.engine.memory.JournalRecord;

/**
 * Why a run takes place, for its journal.
 *
 * @param commit the commit whose manifests it applies; null if there is none
 * @param request null for a run that can't wait for its request to be recorded
 */
public record RunCause(@Nullable String commit, JournalRecord.@Nullable Requested request) {
  public static final RunCause NONE = new RunCause(null, null);
}
