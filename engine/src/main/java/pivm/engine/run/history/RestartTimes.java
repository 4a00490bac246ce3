package pivm.engine.run.history;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import pivm.engine.memory.Run;
import pivm.engine.model.operation.Operation;

/** Determines how long each guest was down during its last restart. */
public final class RestartTimes {
  /** Older runs are slow to read and less relevant. */
  private static final int MOST_RUNS = 50;

  private RestartTimes() {}

  /** Returns the downtimes by VMID, for guests that a recent run has restarted. */
  public static SortedMap<Integer, Duration> last(History history, SortedSet<Integer> vmids) {
    var last = new TreeMap<Integer, Duration>();
    Set<Integer> open = new HashSet<>(vmids);
    int runs = 0;
    for (Run run : open.isEmpty() ? Set.<Run>of() : history.latestFirst()) {
      for (Map.Entry<Integer, Duration> one : of(run).entrySet()) {
        if (open.remove(one.getKey())) {
          last.put(one.getKey(), one.getValue());
        }
      }
      if (open.isEmpty() || ++runs == MOST_RUNS) {
        break;
      }
    }
    return last;
  }

  private static SortedMap<Integer, Duration> of(Run run) {
    var down = new TreeMap<Integer, Instant>();
    var took = new TreeMap<Integer, Duration>();
    for (Run.StepRecord step : run.done()) {
      if (step.operation() instanceof Operation.Call call) {
        if (call.power().beginsDowntime()) {
          down.putIfAbsent(call.vmid(), step.sent().at());
        }
        Instant since = down.get(call.vmid());
        if (since != null && call.power().endsDowntime()) {
          took.put(call.vmid(), Duration.between(since, step.at()));
        }
      }
    }
    return took;
  }
}
