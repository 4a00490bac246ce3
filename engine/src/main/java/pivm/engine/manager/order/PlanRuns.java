package pivm.engine.manager.order;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.manager.ActionFollowUp;
import pivm.engine.manager.ApplyOutcome;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.ManagerCaller;
import pivm.engine.manager.ManifestTexts;
import pivm.engine.manager.PlanRecord;
import pivm.engine.manager.PlanRecord.State;
import pivm.engine.manager.PlanRecords;
import pivm.engine.manager.PreparedPlan;
import pivm.engine.manager.Request;
import pivm.engine.manager.assistant.AssistantPolicy;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;

/**
 * Runs plans. A run continues even if the assistant that started it has stopped waiting for the
 * result.
 */
public final class PlanRuns implements AutoCloseable {
  private final TimeSource time;
  private final Map<String, ActiveRun> running = new ConcurrentHashMap<>();

  private record ActiveRun(Thread thread, WatchedRun watchedRun) {}

  public PlanRuns(TimeSource time) {
    this.time = time;
  }

  /**
   * Starts a run, unless another caller has started it.
   *
   * @param planRecord the record as it was checked
   * @param draft closed at the end of the run
   * @return true if it was started
   */
  public boolean begin(
      PlanDraft draft,
      PlanRecord planRecord,
      PlanRecords records,
      ManagerCaller caller,
      RunObserver observer) {
    int most = AssistantPolicy.of(records.store()).limits().perHour();
    if (!records.begin(planRecord, most, time.now())) {
      return false;
    }
    PreparedPlan prepared = draft.prepared();
    String approvedPlanId = prepared == null ? null : prepared.planned().plan().id();
    var watchedRun =
        new WatchedRun(
            approvedPlanId, LaterStart.adapts(draft.resolved()), records.store(), time, observer);
    Thread thread =
        Thread.ofPlatform()
            .name("run " + planRecord.id())
            .unstarted(() -> {
              try (draft) {
                run(draft, planRecord, records, caller, watchedRun);
              } finally {
                running.remove(planRecord.id());
              }
            });
    running.put(planRecord.id(), new ActiveRun(thread, watchedRun));
    thread.start();
    return true;
  }

  private static void run(
      PlanDraft draft,
      PlanRecord planRecord,
      PlanRecords records,
      ManagerCaller caller,
      WatchedRun watchedRun) {
    Runnable back = () -> {};
    RunWords words;
    try {
      back = draft.declare();
      words = carryOut(draft, caller, watchedRun);
    } catch (PivmException | ProxmoxException | IOException | UncheckedIOException refused) {
      String why = String.valueOf(refused.getMessage()).lines().findFirst().orElse("");
      words = RunWords.failed(why, watchedRun);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      words = new RunWords(State.FAILED, watchedRun.run(), "It was interrupted.", false);
    }
    if (words.untouched()) {
      back.run();
    }
    records.end(planRecord, words.state(), words.run(), words.told());
  }

  private static RunWords carryOut(PlanDraft draft, ManagerCaller caller, WatchedRun watchedRun)
      throws IOException, InterruptedException {
    Request request = draft.request();
    if (request == null) {
      return new RunWords(State.DONE, "", "The manifests are updated.", false);
    }
    try (ClusterManager manager = ClusterManager.open(draft.workspace(), caller)) {
      Instant began = manager.context().time().now();
      ApplyOutcome outcome = manager.apply(request, List.of(), watchedRun);
      if (LaterStart.adapts(draft.resolved())
          && InterruptedPlans.rebootsThisNode(outcome, manager)) {
        return new RunWords(
            State.RUNNING,
            watchedRun.run(),
            "The update continues after PIVM's node has restarted.",
            false);
      }
      RunWords words = RunWords.of(outcome, watchedRun);
      if (words.state() == State.DONE && draft.removes() && request instanceof Request.Act act) {
        ManifestTexts.write(
            draft.workspace(), List.of(new ManifestChange.RemoveGuests(act.vmids())));
      }
      if (request instanceof Request.Act act && manager.source() == null) {
        declare(act, outcome, manager);
      }
      return request instanceof Request.Rehearse rehearsal
          ? words.withRehearsals(rehearsal, manager.context().store(), began)
          : words.with(UpdateWords.of(outcome, manager, began));
    }
  }

  /**
   * Updates the manifest entries of guests that were started, stopped or moved, so that the next
   * apply doesn't undo the change.
   */
  private static void declare(Request.Act act, ApplyOutcome outcome, ClusterManager manager)
      throws IOException {
    SortedSet<Integer> done = outcome.wellDone(act.vmids());
    List<ManifestChange> changes = new ArrayList<>();
    if (!done.isEmpty()) {
      ActionFollowUp.fields(manager.declared().guests().only(done), act.action())
          .forEach((vmid, fields) -> changes.add(new ManifestChange.SetFields(vmid, fields)));
    }
    if (!changes.isEmpty()) {
      ManifestTexts.write(manager.workspace(), changes);
    }
  }

  /** Returns the number of finished steps; null if this process isn't running the plan. */
  public @Nullable Integer done(String id) {
    ActiveRun one = running.get(id);
    return one == null ? null : one.watchedRun().done();
  }

  /** Returns the number of steps in a plan; 0 if this process hasn't started running the plan. */
  public int total(String id) {
    ActiveRun one = running.get(id);
    return one == null ? 0 : one.watchedRun().total();
  }

  /**
   * Waits for a run.
   *
   * @param most the longest time to wait
   */
  public void await(String id, Duration most) throws InterruptedException {
    ActiveRun one = running.get(id);
    if (one != null) {
      one.thread().join(most);
    }
  }

  /** Waits for all runs, so that every run that has started can finish. */
  @Override
  public void close() {
    for (ActiveRun one : List.copyOf(running.values())) {
      try {
        one.thread().join();
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
