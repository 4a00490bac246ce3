package pivm.server.manager.run;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.records.RunQueries;
import pivm.engine.memory.Run;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.StepIds;
import pivm.engine.model.plan.StepOmission;
import pivm.engine.orders.ClusterRecords;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.report.DateText;
import pivm.engine.report.plan.PlanLines;
import pivm.engine.report.plan.PlanReport;
import pivm.engine.run.display.RunProgress;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.run.progress.RunEventListener;
import pivm.engine.run.progress.StepResult;
import pivm.proxmox.TimeSource;
import pivm.server.service.ChangeCounter;
import pivm.server.service.RunView;
import pivm.server.service.RunView.StepView;

/** Tracks the current run or, if no run is in progress, the most recent run of this process. */
public final class RunTracker implements RunEventListener {
  private static final int MOST_LINES = 12;

  private final ChangeCounter changes;
  private final TimeSource time;
  private final Map<String, TrackedStep> steps = new LinkedHashMap<>();
  private final Map<String, Operation> operations = new HashMap<>();

  private final Map<Integer, String> aims = new HashMap<>();
  private final List<RunView.Note> remarks = new ArrayList<>();

  private StepIds ids = StepIds.NONE;
  private String run = "";
  private @Nullable String commit;
  private String title = "Nothing has run yet";
  private boolean untouched = true;
  private Instant began = Instant.EPOCH;
  private Instant latest = Instant.EPOCH;
  private boolean running;

  /** True from a run's announcement until its starter says that it is {@linkplain #over over}. */
  private boolean awaited;

  /** True while such a run is verified and finished, after its last step. */
  private boolean finishing;

  private @Nullable RunProgress announced;
  private @Nullable RunProgress progress;
  private @Nullable StopSignal stop;

  private static final class TrackedStep {
    private final Instant begin;
    private String activity;
    private String node = "";
    private @Nullable StepResult result;
    private String detail = "";
    private @Nullable Instant end;
    private final Deque<String> log = new ArrayDeque<>();

    TrackedStep(Instant begin, String activity) {
      this.begin = begin;
      this.activity = activity;
    }

    private void line(String text) {
      log.add(text);
      if (log.size() > MOST_LINES) {
        log.remove();
      }
    }
  }

  public RunTracker(ChangeCounter changes, TimeSource time) {
    this.changes = changes;
    this.time = time;
  }

  /** True if no run has been started or refused since this process started. */
  synchronized boolean untouched() {
    return untouched;
  }

  /** True if this process knows the plan of the last run. */
  synchronized boolean announced() {
    return !operations.isEmpty();
  }

  /** True if a run is in progress, or has ended within the given time. */
  public synchronized boolean isRecent(Duration period) {
    return running || time.now().isBefore(latest.plus(period));
  }

  /** Receives the next run's plan, from which the step descriptions are taken. */
  synchronized void announce(PlanningResult planned) {
    PlanReport plan = planned.report();
    var dates = new DateText(ZoneId.systemDefault(), planned.request().now(), false);
    operations.clear();
    plan.steps().forEach(line -> operations.put(line.id(), line.step().operation()));
    aims.clear();
    aims.putAll(PlanLines.aims(plan, dates));
    announced = new RunProgress(plan, dates);
    progress = null;
    steps.clear();
    remarks.clear();
    run = "";
    title = "The run is starting";
    untouched = false;
    running = true;
    awaited = true;
    finishing = false;
  }

  /** Ends the announced run, even if it never started. */
  void over() {
    synchronized (this) {
      if (running && run.isEmpty()) {
        refused("There was nothing left to do.");
      }
      running &= !finishing;
      finishing = false;
      awaited = false;
    }
    changes.note();
  }

  @Override
  public synchronized void follows(StopSignal signal) {
    stop = signal;
  }

  /** Shows the reason why no run was started. */
  void refused(String sentence) {
    synchronized (this) {
      title = sentence;
      untouched = false;
      running = false;
    }
    changes.note();
  }

  /** Replaces the last run with a sentence, until the next one begins. */
  synchronized void expect(String sentence, List<RunView.Note> notes) {
    if (!running) {
      steps.clear();
      remarks.clear();
      remarks.addAll(notes);
      progress = null;
      run = "";
      refused(sentence);
    }
  }

  /** Replaces that sentence, unless a run has begun. */
  synchronized void conclude(String sentence) {
    if (!running && run.isEmpty()) {
      refused(sentence);
    }
  }

  /** Updates open pages after a job was queued or cancelled. */
  void queueChanged() {
    changes.note();
  }

  /** Adds a sentence about what was done after the run. */
  void remark(String sentence) {
    remark(new RunView.Note(0, "", sentence));
  }

  void remark(RunView.Note note) {
    synchronized (this) {
      remarks.add(note);
    }
    changes.note();
  }

  /** Returns the signal that stops the run in progress; null if there is none. */
  synchronized @Nullable StopSignal stop() {
    return running ? stop : null;
  }

  @Override
  public void on(RunEvent event) {
    if (event instanceof RunEvent.Waiting waiting
        && waiting.step().equals(RunEvent.Waiting.WHOLE_RUN)) {
      // A run that waits for its turn is no step of the one that is shown.
      return;
    }
    synchronized (this) {
      latest = event.at();
      take(event);
    }
    changes.note();
  }

  private void take(RunEvent event) {
    if (event instanceof RunEvent.RunStarted start) {
      started(start);
    }
    RunProgress now = progress;
    if (now == null) {
      return;
    }
    now.on(event);
    switch (event) {
      case RunEvent.RunStarted _ -> {}
      case RunEvent.StepStarted start -> {
        step(start.step()).node = start.node();
        step(start.step()).activity = start.activity();
      }
      case RunEvent.StepLog line -> step(line.step()).line(line.line());
      case RunEvent.Waiting waiting -> step(waiting.step()).detail = waiting.reason();
      case RunEvent.StepProgress far -> {
        if (far.total() > 0) {
          step(far.step()).detail = 100 * far.done() / far.total() + " %";
        }
      }
      case RunEvent.StepEnded end -> ended(end.result());
      case RunEvent.StepSkipped skipped -> ended(skipped.result());
      case RunEvent.RunEnded end -> {
        finishing = running && awaited;
        running = finishing;
        stop = finishing ? stop : null;
        title = now.summary(end).answer();
        untouched = false;
      }
    }
  }

  private void started(RunEvent.RunStarted start) {
    if (announced == null) {
      // The plan of the agent's run is not available here.
      awaited = false;
      operations.clear();
      aims.clear();
      announced = new RunProgress(null, new DateText(ZoneId.systemDefault(), start.at(), false));
    }
    progress = announced;
    announced = null;
    steps.clear();
    remarks.clear();

    commit = null;
    run = start.run();
    ids = new StepIds(start.ids());
    began = start.at();
    running = true;
    finishing = false;
  }

  private TrackedStep step(String id) {
    Operation planned = operations.get(id);
    return steps.computeIfAbsent(
        id,
        _ -> new TrackedStep(latest, planned == null ? ids.of(id).action() : planned.activity()));
  }

  private void ended(StepResult result) {
    TrackedStep trackedStep = step(result.step());
    trackedStep.end = latest;
    trackedStep.result = result;
    trackedStep.detail =
        result.done()
            ? String.format(Locale.ROOT, "%.1f s", result.took().toMillis() / 1000.0)
            : result.message();
  }

  /**
   * Builds the run's state from its events. The result doesn't include details that are only stored
   * in the run's record.
   *
   * @param names the guests' names by VMID
   */
  synchronized RunView view(IntFunction<String> names) {
    List<StepView> all = new ArrayList<>();
    steps.forEach((id, step) -> {
      int vmid = ids.of(id).address().owner();
      StepResult result = step.result;
      all.add(
          new StepView(
              vmid,
              vmid == 0 ? ids.of(id).object() : names.apply(vmid),
              step.activity,
              aims.getOrDefault(vmid, ""),
              step.node,
              result == null ? null : result.status(),
              result == null ? StepOmission.NONE : result.omission(),
              result != null && result.leavesPending(),
              step.detail,
              since(step.begin),
              since(step.end == null ? latest : step.end),
              List.copyOf(step.log)));
    });
    RunProgress now = progress;
    String answer =
        !running || now == null
            ? title
            : finishing ? "The result is being checked" : now.at(latest).answer();
    return new RunView(
        run,
        answer.isEmpty() ? "The run has started" : answer,
        running,
        since(running && !run.isEmpty() ? time.now() : latest),
        List.copyOf(remarks),
        all,
        null,
        List.of());
  }

  /** Returns the objects of the run's steps, including those that haven't started yet. */
  synchronized Set<Address> objects() {
    return Stream.concat(
            operations.values().stream().map(Operation::address),
            steps.keySet().stream().map(id -> ids.of(id).address()))
        .collect(Collectors.toSet());
  }

  /** Returns the guests that the run has changed or tried to change. */
  public synchronized List<Integer> guests() {
    return steps.keySet().stream().map(this::vmid).filter(vmid -> vmid != 0).toList();
  }

  /** Returns the guests for which the run has sent something to Proxmox. */
  public synchronized Set<Integer> started() {
    return steps.entrySet().stream()
        .filter(step -> !step.getValue().node.isEmpty())
        .map(step -> vmid(step.getKey()))
        .collect(Collectors.toSet());
  }

  /** True if a run has begun, and not ended. */
  synchronized boolean isBusy() {
    return running && !run.isEmpty();
  }

  public synchronized boolean isRunning() {
    return running;
  }

  /**
   * Returns the commit that the run applies; empty if there is none, or the run has no record yet.
   */
  public synchronized String commit(ClusterRecords records) {
    if (commit == null && !run.isEmpty()) {
      commit =
          records
              .ask(RunQueries.one(run))
              .map(Run::started)
              .map(start -> Objects.requireNonNullElse(start.commit(), ""))
              .orElse(null);
    }
    return commit == null || run.isEmpty() ? "" : commit;
  }

  private long since(Instant moment) {
    return Math.max(0, Duration.between(began, moment).toMillis());
  }

  private int vmid(String step) {
    return ids.of(step).vmid();
  }
}
