package pivm.engine.run.history;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.memory.JournalRecord;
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
    for (Run.StepRecord step : run.steps()) {
      JournalRecord.Outcome outcome = step.outcome();
      JournalRecord.Intent intent = step.intents().isEmpty() ? null : step.intents().getLast();
      if (intent == null || outcome == null || !outcome.result().equals("done")) {
        continue;
      }
      Integer vmid = vmid(intent.operation());
      if (vmid != null && intent.operation().power().beginsDowntime()) {
        down.putIfAbsent(vmid, intent.at());
      }
      Instant since = vmid == null ? null : down.get(vmid);
      if (vmid != null && since != null && intent.operation().power().endsDowntime()) {
        took.put(vmid, Duration.between(since, outcome.at()));
      }
    }
    return took;
  }

  private static @Nullable Integer vmid(Operation operation) {
    return operation instanceof Operation.Call call ? (Integer) call.vmid() : null;
  }
}
