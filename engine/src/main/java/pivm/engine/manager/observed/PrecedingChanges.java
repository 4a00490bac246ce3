package pivm.engine.manager.observed;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.datacenter.ha.HaRows;
import pivm.engine.kinds.datacenter.storage.StorageRows;
import pivm.engine.memory.Run;
import pivm.engine.memory.observed.ObjectKey;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.memory.observed.OwnWrite;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodeTask;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.report.ObservedText;
import pivm.engine.run.history.History;
import pivm.engine.store.Store;
import pivm.engine.store.observed.ChangeLog;

/**
 * Finds the last change to a trouble's object, by anybody, in the week before the trouble began.
 *
 * @param rights the reader's
 */
public record PrecedingChanges(Store store, Inventory seen, AccessRights rights, Instant now) {
  private static final Duration SHORTLY = Duration.ofDays(7);
  private static final int MOST_FIELDS = 4;

  private record Candidate(
      ObjectKey object, Instant after, Instant seen, ClusterHealth.@Nullable Preceding change) {}

  public List<ClusterHealth.Risk> addedTo(List<ClusterHealth.Risk> risks) {
    Set<ObjectKey> objects =
        risks.stream().flatMap(risk -> objects(risk).stream()).collect(Collectors.toSet());
    if (objects.isEmpty()) {
      return risks;
    }
    Instant since =
        risks.stream().map(this::start).min(Instant::compareTo).orElse(now).minus(SHORTLY);
    try {
      List<Candidate> all =
          Stream.concat(observed(objects, since), ofRuns(objects, since))
              .sorted(Comparator.comparing(Candidate::seen).reversed())
              .toList();
      return risks.stream().map(risk -> explained(risk, all)).toList();
    } catch (UncheckedIOException unreadable) {
      return risks;
    }
  }

  /** False if none of the risks is about an object whose changes are recorded. */
  public boolean concern(List<ClusterHealth.Risk> risks) {
    return risks.stream().anyMatch(risk -> !objects(risk).isEmpty());
  }

  private ClusterHealth.Risk explained(ClusterHealth.Risk risk, List<Candidate> all) {
    var objects = new HashSet<>(objects(risk));
    for (Candidate one : all) {
      ClusterHealth.Preceding change = one.change();
      if (change == null) {
        // Whatever came before was done to another object with this name.
        objects.remove(one.object());
      } else if (objects.contains(one.object())
          && !one.after().isAfter(start(risk))
          && one.seen().isAfter(start(risk).minus(SHORTLY))) {
        return risk.after(change);
      }
    }
    return risk;
  }

  /** Tasks have whole seconds. */
  private Instant start(ClusterHealth.Risk risk) {
    NodeTask task = risk.task();
    return task == null || task.start().isAfter(now) ? now : task.start().plusSeconds(1);
  }

  List<ObjectKey> objects(ClusterHealth.Risk risk) {
    List<ObjectKey> objects = new ArrayList<>();
    if (risk.share() != null) {
      return objects;
    }
    List<String> words = List.of(risk.subject().split(" "));
    switch (risk.cause()) {
      case STORAGE_INACTIVE, BACKUP_FAILED ->
          seen.storages().keySet().stream()
              .filter(words::contains)
              .forEach(id -> objects.add(new ObjectKey(StorageRows.STORAGES.word(), id)));
      case REPLICATION_FAILED, REPLICATION_DISABLED ->
          risk.guests().stream()
              .flatMap(vmid -> seen.cluster().replicationOf(vmid).stream())
              .forEach(job -> objects.add(new ObjectKey(HaRows.REPLICATION_JOBS.word(), job.id())));
      case ACCOUNT_EXPIRING ->
          objects.add(
              new ObjectKey(words.getLast().contains("!") ? "tokens" : "users", words.getLast()));
      default -> {}
    }
    if (risk.cause() != ClusterHealth.Cause.STORAGE_INACTIVE && risk.guests().size() <= 2) {
      risk.guests().stream()
          .filter(vmid -> seen.guest(vmid) != null)
          .forEach(vmid -> objects.add(ObjectKey.guest(vmid)));
    }
    objects.removeIf(key -> !key.toSee(Map.of()).holds(rights));
    return objects;
  }

  private Stream<Candidate> observed(Set<ObjectKey> objects, Instant since) {
    return new ChangeLog(store)
        .of(objects, since).stream()
            .flatMap(change -> Stream.ofNullable(Timeline.visible(change, rights)))
            .filter(change ->
                change.action() != ObservedChange.Action.CHANGED || change.field("power") == null)
            .map(change ->
                new Candidate(
                    change.object(),
                    change.author() != null && change.at().isBefore(change.seen())
                        ? change.at()
                        : change.after(),
                    change.seen(),
                    change.action() != ObservedChange.Action.CHANGED
                        ? null
                        : new ClusterHealth.Preceding(
                            change.id(),
                            change.name(),
                            ObservedText.what(
                                change.with(
                                    change.fields().stream().limit(MOST_FIELDS).toList(), null),
                                false),
                            change.earliest(),
                            change.latest())));
  }

  private Stream<Candidate> ofRuns(Set<ObjectKey> objects, Instant since) {
    List<Candidate> found = new ArrayList<>();
    for (Run run : new History(store).activeSince(since)) {
      for (Run.StepRecord step : run.steps()) {
        if (step.isDone() && step.operation() instanceof Operation.Call call && call.makesGuest()) {
          Instant at = step.intents().getLast().at();
          found.add(new Candidate(ObjectKey.guest(call.vmid()), at, at, null));
        }
      }
      for (OwnWrite write : OwnWrite.of(run, false).reversed()) {
        List<FieldChange> fields =
            write.sent().stream()
                .filter(one -> !one.path().matches("power|pool|id|ha\\..*"))
                .limit(MOST_FIELDS)
                .toList();
        if (objects.contains(write.object()) && !fields.isEmpty()) {
          String name =
              (write.object().isGuest()
                      ? seen.subject(write.object().vmid(), null)
                      : write.object().subject())
                  .text();
          found.add(
              new Candidate(
                  write.object(),
                  write.until(),
                  write.until(),
                  new ClusterHealth.Preceding(
                      Run.shortId(run.id()),
                      name,
                      ObservedText.what(fields, false),
                      write.until(),
                      write.until())));
        }
      }
    }
    return found.stream();
  }
}
