package pivm.engine.memory;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.NodeTask;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.GuestRunChanges;
import pivm.proxmox.Upid;

/**
 * Finds the settings that runs have changed since a guest last started. Proxmox accepts some at
 * once that only its next start tries out, such as a hookscript. The node's tasks and the guest's
 * uptime tell when that was, because guests are also started without PIVM.
 *
 * @param tasks the guest's tasks on all nodes, since it may have moved
 * @param clockOffset how far the node's clock is ahead of this machine's
 */
public record LastStart(List<NodeTask> tasks, Duration clockOffset) {
  public static final LastStart UNKNOWN = new LastStart(List.of(), Duration.ZERO);

  private static final Set<String> STARTS = Set.of("qmstart", "vzstart", "vzreboot");

  /** An uptime is a little old when a run begins. */
  private static final Duration UPTIME_AGE = Duration.ofSeconds(30);

  /** No start fails because of these. */
  private static final Set<String> HARMLESS =
      Set.of("description", "tags", "protection", "onboot", "startup", "hostname", "name");

  /**
   * @param failed the first run of those that couldn't start the guest
   * @param history the guest's runs, newest first
   * @return newest first
   */
  List<FieldChange> changedSince(int vmid, Run failed, Iterable<Run> history) {
    Instant since =
        Stream.of(
                before(began(failed), OwedStart.of(failed).containsKey(vmid)),
                byUptime(vmid, failed))
            .filter(Objects::nonNull)
            .max(Comparator.naturalOrder())
            .orElse(null);
    List<FieldChange> changed = new ArrayList<>();
    boolean earlier = false;
    for (Run run : since == null ? List.<Run>of() : history) {
      if (!earlier) {
        earlier = run.id().equals(failed.id());
      } else if (began(run).isBefore(since) || endsSearch(vmid, run)) {
        break;
      } else {
        run.requireIntact();
        changed.addAll(settings(vmid, run).reversed());
      }
    }
    return changed;
  }

  /**
   * A node forgets old tasks, so a guest that ran without a start among them last started before
   * the oldest that is left.
   *
   * @return null if it is unknown
   */
  private @Nullable Instant before(Instant failure, boolean ran) {
    List<NodeTask> earlier =
        tasks.stream()
            .filter(task -> !task.start().isAfter(failure))
            .sorted(Comparator.comparing(NodeTask::start))
            .toList();
    return earlier.reversed().stream()
        .filter(task -> STARTS.contains(task.upid().type()))
        .filter(NodeTask::hasSucceeded)
        .findFirst()
        .or(() -> earlier.stream().findFirst().filter(_ -> ran))
        .map(NodeTask::start)
        .orElse(null);
  }

  /**
   * A reboot inside a container and a backup that stops its guest leave no start among the tasks.
   *
   * @return null if the run has recorded no uptime
   */
  private @Nullable Instant byUptime(int vmid, Run failed) {
    JournalRecord.Requested line = failed.requested();
    Duration uptime = line == null ? null : line.uptimes().get(Integer.toString(vmid));
    return uptime == null ? null : began(failed).minus(uptime).minus(UPTIME_AGE);
  }

  /** Goes by the node's clock. A run that used the node's commands has recorded no tasks. */
  private Instant began(Run run) {
    return run.steps().stream()
        .flatMap(step -> step.upids().stream())
        .flatMap(upid -> Stream.ofNullable(Upid.parse(upid)))
        .map(Upid::startTime)
        .findFirst()
        .orElseGet(() ->
            run.records().isEmpty()
                ? Instant.EPOCH
                : run.records().getFirst().at().plus(clockOffset));
  }

  /** True if the run started the guest, or replaced it or all of its settings. */
  private static boolean endsSearch(int vmid, Run run) {
    GuestRunChanges done = RunChanges.of(run).guests().get(vmid);
    return (done != null
            && (done.made() || done.destroyed() || done.fields().containsKey("snapshot")))
        || run.stepsOf(vmid).anyMatch(step -> OwedStart.hasStarted(step));
  }

  private static List<FieldChange> settings(int vmid, Run run) {
    return run.fields(
            vmid,
            step ->
                step.mayHaveEffect()
                    && (step.operation() instanceof Operation.Configure
                        || step.operation() instanceof GuestFileOperation.SetRawLines))
        .filter(field -> !HARMLESS.contains(field.path()))
        .toList();
  }
}
