package pivm.proxmox;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.json.Json;

/**
 * An entry of a node's task list.
 *
 * @param status null while it runs, else {@code OK}, {@code WARNINGS: n} or the error message
 * @param endTime null while it runs
 */
public record TaskEntry(Upid upid, @Nullable String status, @Nullable Instant endTime) {
  /** Reads the answer to a {@link TaskQuery}. */
  public static List<TaskEntry> of(Json answer) {
    List<TaskEntry> tasks = new ArrayList<>();
    for (Json.Obj row : answer.objects()) {
      Upid upid = Upid.parse(row.text("upid"));
      Long end = row.integer("endtime");
      if (upid != null) {
        tasks.add(
            end == null
                ? new TaskEntry(upid, null, null)
                : new TaskEntry(upid, row.text("status", "unknown"), Instant.ofEpochSecond(end)));
      }
    }
    return tasks;
  }

  public boolean running() {
    return endTime == null;
  }

  public boolean succeeded() {
    return status != null && (status.equals("OK") || status.startsWith("WARNINGS"));
  }

  /** True unless it runs, or has ended in an earlier second. */
  public boolean endedSince(Instant time) {
    return endTime != null && endTime.getEpochSecond() >= time.getEpochSecond();
  }

  /** Returns zero while it runs. */
  public Duration duration() {
    return endTime == null ? Duration.ZERO : Duration.between(upid.startTime(), endTime);
  }
}
