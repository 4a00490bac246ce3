package pivm.engine.answers.timeline;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.kinds.datacenter.ha.HaRows;
import pivm.engine.kinds.datacenter.storage.StorageRows;
import pivm.engine.memory.Run;
import pivm.engine.memory.observed.ObjectKey;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.memory.observed.OwnWrite;
import pivm.engine.model.inside.InsideRisks;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodeTask;
import pivm.engine.model.operation.CommandRun;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.operation.SetupOperation;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.plan.observed.ClusterChanges;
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
  private static final int MOST_FIELDS = 4;

  /** These fields break nothing. */
  private static final String LABELS = "tags(\\..*)?|description|comments?|pool";

  /**
   * @param change null for the object's creation, or a guest's end
   * @param marks the words by which a trouble may point to it
   * @param inside true for work inside a guest, which only explains troubles there
   */
  private record Candidate(
      ObjectKey object,
      Instant after,
      Instant seen,
      ClusterHealth.@Nullable Preceding change,
      Set<String> marks,
      boolean inside) {
    Candidate(
        ObjectKey object,
        Instant after,
        Instant seen,
        ClusterHealth.@Nullable Preceding change,
        Set<String> marks) {
      this(object, after, seen, change, marks, false);
    }
  }

  /** Like {@link #addedTo}, but first reads the objects of what is broken again. */
  public List<ClusterHealth.Risk> explain(
      List<ClusterHealth.Risk> risks, ClusterConnection connection) {
    List<ObjectKey> broken =
        risks.stream()
            .filter(risk ->
                risk.cause().isBroken() || risk.cause() == ClusterHealth.Cause.WOULD_NOT_START)
            .flatMap(risk -> objects(risk).stream())
            .distinct()
            .limit(ClusterChanges.FEW_GUESTS)
            .toList();
    if (!broken.isEmpty()) {
      ClusterChanges.quietly(() -> new ClusterChanges(connection, () -> store).readAgain(broken));
    }
    return addedTo(risks);
  }

  public List<ClusterHealth.Risk> addedTo(List<ClusterHealth.Risk> risks) {
    Set<ObjectKey> objects =
        risks.stream().flatMap(risk -> objects(risk).stream()).collect(Collectors.toSet());
    if (objects.isEmpty()) {
      return risks;
    }
    Instant since =
        risks.stream()
            .map(this::start)
            .min(Instant::compareTo)
            .orElse(now)
            .minus(ClusterHealth.Preceding.SHORTLY);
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

  /** Prefers a change that the trouble's own words point to over a later one. */
  private ClusterHealth.Risk explained(ClusterHealth.Risk risk, List<Candidate> all) {
    var objects = new HashSet<>(objects(risk));
    List<Candidate> possible = new ArrayList<>();
    for (Candidate one : all) {
      if (one.change() != null && objects.contains(one.object()) && mayExplain(one, risk)) {
        possible.add(one);
      } else if (one.change() == null) {
        // Whatever came before was done to another object with this name.
        objects.remove(one.object());
      }
    }
    Set<String> said = words(risk.message());
    return Stream.concat(
            possible.stream().filter(one -> !Collections.disjoint(one.marks(), said)),
            possible.stream())
        .findFirst()
        .map(one -> risk.after(Objects.requireNonNull(one.change())))
        .orElse(risk);
  }

  /** No setting fills a disk, but an update or a command on the same day may have. */
  private boolean mayExplain(Candidate one, ClusterHealth.Risk risk) {
    boolean disk = risk.share() != null;
    boolean inside =
        !risk.inside().isEmpty() || risk.cause() == ClusterHealth.Cause.GUEST_SERVICE_FAILED;
    Instant start = start(risk);
    return (one.inside() ? inside : !disk)
        && !one.after().isAfter(start)
        && one.seen()
            .isAfter(start.minus(disk ? Duration.ofDays(1) : ClusterHealth.Preceding.SHORTLY));
  }

  private static Set<String> words(String text) {
    return Stream.of(text.split("[^\\w/.-]+"))
        .map(word -> word.replaceFirst("\\.$", ""))
        .filter(word -> word.length() > 2)
        .collect(Collectors.toSet());
  }

  /** Returns the fields' names, and the words that only their new values have. */
  private static Set<String> marks(List<FieldChange> fields) {
    Set<String> marks = new HashSet<>();
    for (FieldChange field : fields) {
      Set<String> added = new HashSet<>(words(String.valueOf(field.to())));
      added.removeAll(words(String.valueOf(field.from())));
      marks.addAll(added);
      marks.add(FieldSelection.key(field.path()));
    }
    return marks;
  }

  /** Tasks and troubles inside guests have whole seconds. */
  private Instant start(ClusterHealth.Risk risk) {
    NodeTask task = risk.task();
    Instant start = task == null ? InsideRisks.start(risk.inside()) : task.start();
    return start == null || start.isAfter(now) ? now : start.plusSeconds(1);
  }

  private List<ObjectKey> objects(ClusterHealth.Risk risk) {
    List<ObjectKey> objects = new ArrayList<>();
    if (risk.share() != null && InsideRisks.start(risk.inside()) == null) {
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
    if (risk.needed() != null) {
      objects.add(ObjectKey.of(risk.needed()));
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
                change.action() != ObservedChange.Action.CHANGED
                    || (change.field("power") == null
                        && !change.fields().stream().allMatch(one -> one.name().matches(LABELS))))
            .map(PrecedingChanges::candidate);
  }

  private static Candidate candidate(ObservedChange change) {
    boolean removed =
        change.action() == ObservedChange.Action.REMOVED && !change.object().isGuest();
    return new Candidate(
        change.object(),
        change.author() != null && change.at().isBefore(change.seen())
            ? change.at()
            : change.after(),
        change.seen(),
        change.action() != ObservedChange.Action.CHANGED && !removed
            ? null
            : new ClusterHealth.Preceding(
                change.id(),
                change.name(),
                ObservedText.what(
                    change.with(change.fields().stream().limit(MOST_FIELDS).toList(), null), false),
                change.earliest(),
                change.latest()),
        removed
            ? words(change.object().id().replaceFirst(".*/", ""))
            : marks(change.fields().stream().map(ObservedChange.Field::asChange).toList()));
  }

  /** A step that has failed may have done the most harm. */
  private Optional<Candidate> worked(Run run, Run.StepRecord step) {
    Operation operation = step.operation();
    String what =
        switch (operation) {
          case PatchOperation.Upgrading _ -> "updated";
          case CommandRun _ -> "a command was run in it";
          case SetupOperation _ -> "its setup was run";
          case null, default -> "";
        };
    if (operation == null || what.isEmpty()) {
      return Optional.empty();
    }
    Instant began = step.intents().getLast().at();
    Instant ended = step.outcome() == null ? began : step.outcome().at();
    String name = seen.subject(operation.vmid(), null).text();
    return Optional.of(
        new Candidate(
            ObjectKey.guest(operation.vmid()),
            began,
            ended,
            new ClusterHealth.Preceding(Run.shortId(run.id()), name, what, began, began),
            Set.of(),
            true));
  }

  private Stream<Candidate> ofRuns(Set<ObjectKey> objects, Instant since) {
    List<Candidate> found = new ArrayList<>();
    for (Run run : new History(store).activeSince(since)) {
      for (Run.StepRecord step : run.done()) {
        if (step.operation() instanceof Operation.Call call && call.makesGuest()) {
          Instant at = step.sent().at();
          found.add(new Candidate(ObjectKey.guest(call.vmid()), at, at, null, Set.of()));
        }
        worked(run, step).filter(one -> objects.contains(one.object())).ifPresent(found::add);
      }
      for (OwnWrite write : OwnWrite.of(run, false).reversed()) {
        List<FieldChange> fields =
            write.sent().stream()
                .filter(one -> !one.path().matches("power|id|ha\\..*|" + LABELS))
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
                      write.until()),
                  marks(fields)));
        }
      }
    }
    return found.stream();
  }
}
