package pivm.engine.manager.order;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.manager.DeclaredResources;
import pivm.engine.manager.record.OpenRequests;
import pivm.engine.memory.Duty;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.OpenRequest;
import pivm.engine.memory.Run;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeSummary;
import pivm.engine.model.plan.EarlierNames;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.plan.StepId;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Verdict;
import pivm.engine.request.Request;
import pivm.engine.request.RequestParts;
import pivm.engine.run.history.History;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/**
 * What is left of a run that a release before 1.1 began. Those releases stored no request, so it is
 * derived from the journal: from the planned changes, and the steps that the verdicts name.
 */
public final class EarlierRun {

  private static final String DOCUMENT = "earlier-runs";
  private static final String FINISHED = "finishedSince";

  /** The fields and steps of commands that no entry describes. */
  private static final Set<String> ACTIONS =
      Set.of("backup", "snapshot", "state", "packages", "restore", "rollback", "upgrade");

  private final Run run;
  private final JournalRecord.RunStarted start;
  private final List<ChangeSummary> lost = new ArrayList<>();
  private final SortedSet<Integer> vmids = new TreeSet<>();
  private @Nullable Request request;

  private EarlierRun(Run run, JournalRecord.RunStarted start) {
    this.run = run;
    this.start = start;
  }

  /** Returns the newest such run that was cut off; null if there is none. Settle the runs first. */
  public static @Nullable EarlierRun latest(Store store, Instant now, DeclaredResources declared) {
    String finished = store.read(DOCUMENT).asObject().text(FINISHED);
    var overtaken = new HashSet<Address>();
    for (Run run : new History(store).activeSince(now.minus(Answer.VALID))) {
      JournalRecord.RunStarted start = run.started();
      if (start == null) {
        continue;
      }
      if (start.steps().isEmpty()
          && !start.summaries().isEmpty()
          && run.wasCutOff()
          && (finished == null || start.at().isBefore(Instant.parse(finished)))) {
        var earlier = new EarlierRun(run, start);
        earlier.derive(overtaken, declared.guests());
        return earlier;
      }
      run.steps().stream()
          .filter(step -> !step.intents().isEmpty() && !onlySaves(step.id()))
          .forEach(step -> overtaken.add(step.id().address()));
    }
    return null;
  }

  private static boolean onlySaves(StepId step) {
    return step.is(Operation.Backup.class) || step.is(Operation.TakeSnapshot.class);
  }

  /** Returns the unfinished changes that the journal says too little about. */
  public List<ChangeSummary> lost() {
    return List.copyOf(lost);
  }

  /**
   * Makes an open request of what can be continued. Runs are taken over from the newest to the
   * oldest.
   */
  public void takeOver(OpenRequests requests) {
    if (request != null) {
      var work = new Duty.Changes(vmids.stream().map(Address::guest).toList(), null, Map.of());
      requests.add(
          new OpenRequest(
              start.plan(),
              start.at(),
              requests.time().now().plus(OpenRequest.KEPT),
              request,
              OpenRequest.Folder.ANY,
              List.of(work)),
          other -> other);
    }
    requests
        .store()
        .change(DOCUMENT, _ -> Json.object().put(FINISHED, start.at().toString()).build());
  }

  private void derive(Set<Address> overtaken, DesiredState entries) {
    List<ChangeSummary> changes =
        start.summaries().stream()
            .filter(one ->
                !Set.of(ChangeAction.REPORT, ChangeAction.PENDING, ChangeAction.GONE)
                    .contains(one.action()))
            .filter(one -> !overtaken.contains(one.about().address()))
            .filter(one ->
                one.vmid() == 0
                    || verdicts(one)
                        .allMatch(verdict -> verdict.result() == Verdict.Result.ALLOWED))
            .toList();
    SortedSet<Integer> open =
        changes.stream()
            .filter(one -> one.vmid() != 0 && !isDone(one))
            .map(ChangeSummary::vmid)
            .collect(Collectors.toCollection(TreeSet::new));
    List<Optional<Request>> actions =
        changes.stream().map(one -> Optional.ofNullable(action(one, open))).distinct().toList();
    if (start.commit() == null && actions.size() == 1 && actions.getFirst().isPresent()) {
      vmids.addAll(open);
      request = open.isEmpty() ? null : actions.getFirst().get();
      return;
    }
    var guests = new TreeMap<String, FieldSelection>();
    for (ChangeSummary change : changes) {
      DesiredGuest entry = entries.guest(change.vmid());
      if (entry != null && isDeclared(change, entry)) {
        guests.put(Integer.toString(change.vmid()), fields(change));
      } else if (change.vmid() == 0 || open.contains(change.vmid())) {
        lost.add(change);
      }
    }
    guests.values().removeIf(FieldSelection::isEmpty);
    if (!guests.isEmpty()) {
      guests.keySet().forEach(vmid -> vmids.add(Integer.valueOf(vmid)));
      request =
          RequestParts.only(
              Request.Reconcile.of(ResourceKinds.GUESTS),
              RequestedFields.of(ObjectKind.GUESTS, guests));
    }
  }

  /** Returns the action that makes exactly this change to some guests; null if there is none. */
  private @Nullable Request action(ChangeSummary change, SortedSet<Integer> guests) {
    Map<String, String> values = EarlierNames.values(change);
    Set<String> steps = stepNames(change);
    if (change.vmid() == 0 || values.size() > 1 || steps.contains("configure")) {
      return null;
    }
    if (steps.contains("upgrade")) {
      return EarlierNames.isVm(change.about())
          ? new Request.UpdateVms(guests)
          : new Request.UpdateContainers(guests);
    }
    GuestActionPlanner action =
        switch (change.action()) {
          case START -> new GuestActionPlanner.Start();
          case STOP ->
              steps.contains("stop")
                  ? new GuestActionPlanner.Stop()
                  : new GuestActionPlanner.Shutdown(GuestActionPlanner.SHUTDOWN_SECONDS);
          case RESTART -> new GuestActionPlanner.Reboot(GuestActionPlanner.SHUTDOWN_SECONDS);
          case MIGRATE ->
              values.containsKey("node")
                  ? new GuestActionPlanner.Migrate(values.get("node"))
                  : null;
          default -> null;
        };
    return action == null ? null : new Request.Act(guests, action);
  }

  /** False if applying the entry would do something else, such as start a guest that was to go. */
  private boolean isDeclared(ChangeSummary change, DesiredGuest entry) {
    Set<String> steps = stepNames(change);
    // An apply takes these too, to protect the guest.
    steps.removeAll(Set.of("snapshot", "backup"));
    return Collections.disjoint(ACTIONS, EarlierNames.values(change).keySet())
        && Collections.disjoint(ACTIONS, steps)
        && (!change.values().isEmpty()
            || !Collections.disjoint(
                steps,
                Set.of("create", "clone", "configure", "resize", "start", "shutdown", "destroy")))
        && (change.action() == ChangeAction.DESTROY)
            == (entry.power() == DesiredGuest.Power.ABSENT);
  }

  private FieldSelection fields(ChangeSummary change) {
    if (change.values().isEmpty()
        || change.action() == ChangeAction.CREATE
        || change.action() == ChangeAction.DESTROY) {
      return isDone(change) ? FieldSelection.NONE : FieldSelection.ALL;
    }
    Set<String> keys =
        EarlierNames.values(change).keySet().stream()
            .map(FieldSelection::key)
            .collect(Collectors.toSet());
    // Not every step has a verdict, so a guest that seems done may still lack a field.
    if (isDone(change)) {
      for (JournalRecord one : run.records()) {
        if (one instanceof JournalRecord.Changing sent
            && EarlierNames.step(sent.step()).vmid() == change.vmid()) {
          sent.fields().forEach(field -> keys.remove(FieldSelection.key(field.path())));
        }
      }
    }
    return FieldSelection.of(keys.stream().map(GuestValues::field).toList());
  }

  private Stream<Verdict> verdicts(ChangeSummary change) {
    return start.verdicts().stream()
        .filter(one -> one.step() != null && EarlierNames.step(one.step()).vmid() == change.vmid());
  }

  private Set<String> steps(ChangeSummary change) {
    return Stream.concat(
            verdicts(change).map(one -> String.valueOf(one.step())),
            run.steps().stream()
                .filter(step -> step.vmid() == change.vmid())
                .map(Run.StepRecord::step))
        .collect(Collectors.toSet());
  }

  private Set<String> stepNames(ChangeSummary change) {
    return steps(change).stream()
        .map(step -> EarlierNames.step(step).action())
        .collect(Collectors.toCollection(HashSet::new));
  }

  private boolean isDone(ChangeSummary change) {
    Set<String> steps = steps(change);
    return !steps.isEmpty()
        && run.steps().stream()
            .filter(step -> step.ended(StepStatus.DONE.word()))
            .map(Run.StepRecord::step)
            .toList()
            .containsAll(steps);
  }
}
