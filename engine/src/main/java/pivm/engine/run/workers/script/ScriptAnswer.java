package pivm.engine.run.workers.script;

import java.util.ArrayList;
import java.util.List;

/**
 * The output of the subcommand {@code poll}.
 *
 * @param log new lines since the last call
 * @param result lines of the result; empty while the work is running
 */
public record ScriptAnswer(State state, List<String> log, List<String> result) {
  public ScriptAnswer {
    log = List.copyOf(log);
    result = List.copyOf(result);
  }

  /** The state of the work. */
  public enum State {
    RUNNING,
    ENDED,
    /**
     * The work started but ended without a result: the container was stopped, or the process was
     * killed.
     */
    DIED,
    /** The work was prepared but never started. */
    UNSTARTED,
    /** The container has no record of the work. */
    ABSENT
  }

  /**
   * Parses the output.
   *
   * @throws IllegalArgumentException if the format is invalid
   */
  public static ScriptAnswer parse(String output) {
    State state = null;
    List<String> log = new ArrayList<>();
    List<String> result = new ArrayList<>();
    for (String line : output.split("\r?\n|\r", -1)) {
      if (line.startsWith("state ")) {
        state = State.valueOf(line.substring(6).strip().toUpperCase(java.util.Locale.ROOT));
      } else if (line.startsWith("| ")) {
        log.add(line.substring(2));
      } else if (line.startsWith("= ")) {
        result.add(line.substring(2));
      }
    }
    if (state == null) {
      throw new IllegalArgumentException("the container returned no state");
    }
    return new ScriptAnswer(state, log, result);
  }
}
