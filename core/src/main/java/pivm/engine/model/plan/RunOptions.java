package pivm.engine.model.plan;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Additional options that control how a run changes guests.
 *
 * @param oneByOne true to change one guest at a time, moving on only if the changed guest is
 *     healthy
 * @param growFileSystems true to enlarge the file system in a running VM after its disk has been
 *     enlarged
 * @param until how long a start or stop is meant to last: its guests are held until then, and their
 *     entries stay. With null, the entries follow
 */
public record RunOptions(boolean oneByOne, boolean growFileSystems, @Nullable Instant until) {
  public static final RunOptions USUAL = new RunOptions(false, false);

  public RunOptions(boolean oneByOne, boolean growFileSystems) {
    this(oneByOne, growFileSystems, null);
  }

  public boolean isUsual() {
    return equals(USUAL);
  }
}
