package pivm.simulator.state;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Injects faults into tasks. */
public interface TaskHook {

  /** A hook without any effect. */
  TaskHook NONE =
      new TaskHook() {
        @Override
        public Duration stretch(Task task, Duration duration) {
          return duration;
        }

        @Override
        public @Nullable String failure(Task task) {
          return null;
        }
      };

  /** Returns how long a part of a task takes, which may differ from its normal duration. */
  Duration stretch(Task task, Duration duration);

  /** Returns the error that makes the task's next part fail; null if that part should succeed. */
  @Nullable String failure(Task task);
}
