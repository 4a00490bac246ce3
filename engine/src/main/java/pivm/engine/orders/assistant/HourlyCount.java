package pivm.engine.orders.assistant;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/**
 * Counts what assistants have done in the last hour, so that one that is stuck in a loop is
 * stopped.
 */
public record HourlyCount(Store store, String document) {

  private static final Duration WINDOW = Duration.ofHours(1);

  /** The plans that ran without needing approval. */
  public static HourlyCount unapprovedRuns(Store store) {
    return new HourlyCount(store, "assistant-begun");
  }

  /** The proposals that were opened in git. */
  public static HourlyCount proposals(Store store) {
    return new HourlyCount(store, "assistant-proposed");
  }

  /** Counts one more; returns false if the limit is reached. */
  public boolean add(int most, Instant now) {
    var room = new AtomicBoolean();
    store.change(
        document,
        before -> {
          var recent = new ArrayList<>(recent(before, now));
          room.set(recent.size() < most);
          if (room.get()) {
            recent.add(now);
          }
          return RecordCodec.COMMON.json(recent);
        });
    return room.get();
  }

  public int at(Instant now) {
    return recent(store.read(document), now).size();
  }

  private static List<Instant> recent(Json times, Instant now) {
    return times.elements().stream()
        .map(one -> Instant.parse(String.valueOf(one.asText())))
        .filter(time -> time.isAfter(now.minus(WINDOW)))
        .toList();
  }
}
