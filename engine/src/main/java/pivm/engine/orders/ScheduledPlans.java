package pivm.engine.orders;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.ClusterName;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.action.Action;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.model.settings.UnitKeys;
import pivm.engine.orders.assistant.AssistantPolicy;
import pivm.engine.plan.stored.LaterStart;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecords;
import pivm.engine.plan.stored.ScheduleOutlook;
import pivm.engine.plan.stored.ScheduledMaintenance;
import pivm.engine.plan.stored.WindowRestarts;
import pivm.engine.procedures.install.InstalledTimers;
import pivm.engine.report.PrintableText;
import pivm.engine.request.Request;
import pivm.engine.run.notice.Notice;
import pivm.engine.store.Store;
import pivm.proxmox.TimeSource;

/**
 * The approved plans that are waiting for their scheduled start time ({@link LaterStart}). They are
 * started by whichever process gets to them first: the web server, the git agent or a timer.
 *
 * <p>A plan that was set up with {@code systemd-run} only starts through that timer. On an
 * installed machine, updates are left to {@code pivm-scheduled}, because the other sandboxes don't
 * allow package upgrades. Stopping the process lets running steps finish; a plan whose process was
 * killed is reported as failed after about 20 minutes.
 */
public record ScheduledPlans(Store store) {
  /** A plan that is overdue by more than this isn't started, because people no longer expect it. */
  private static final Duration LATEST = Duration.ofHours(2);

  private static final Duration REPORTED = Duration.ofDays(3);

  /** The result outlasts the manager, so a server can look for due plans without the cluster. */
  public static ScheduledPlans of(Manager given) {
    ClusterManager manager = ClusterManager.of(given);
    return new ScheduledPlans(manager.context().store());
  }

  /** Returns the plans, the earliest first. */
  public List<PlanRecord> all() {
    return new PlanRecords(store)
        .all().stream()
            .filter(PlanRecord::isScheduled)
            .filter(plan -> !approvalIds(plan).isEmpty())
            .sorted(Comparator.comparing(ScheduledPlans::start))
            .toList();
  }

  /** Returns the ids by which a plan is cancelled; empty if no approval is left. */
  private List<String> approvalIds(PlanRecord plan) {
    return WindowRestarts.includes(plan)
        ? new WindowRestarts(store)
            .approvals(plan).stream().map(one -> one.question().id()).toList()
        : List.of(plan.id());
  }

  private static Instant start(PlanRecord plan) {
    return Objects.requireNonNull(plan.order().start()).at();
  }

  /** Returns the plans whose time has come, the earliest first. */
  public List<PlanRecord> due(Instant now) {
    return all().stream().filter(plan -> !start(plan).isAfter(now)).toList();
  }

  /** Describes each plan, and how to cancel it. */
  public List<String> lines(Workspace workspace) {
    return all().stream()
        .filter(plan -> ScheduledMaintenance.of(plan) == null)
        .map(plan ->
            "Scheduled: "
                + plan.words()
                + ", approved by "
                + PrintableText.line(plan.approver())
                + (ScheduleOutlook.starter(workspace, plan.order()).isEmpty()
                    ? ", but " + ScheduleOutlook.noStarter(workspace)
                    : "")
                + "; to cancel: "
                + approvalIds(plan).stream()
                    .map(id -> workspace.command("approve --withdraw " + id))
                    .collect(Collectors.joining("; ")))
        .toList();
  }

  /**
   * True if any process may take care of a plan that is due. Once PIVM is set up, its services run
   * in sandboxes in which packages can't be upgraded. They then leave updates to the timer {@code
   * pivm-scheduled}, and only report those that were missed.
   */
  public static boolean isForAnyProcess(Manager given, PlanRecord plan, Instant now) {
    ClusterManager manager = ClusterManager.of(given);
    return plan.orders().stream()
            .skip(plan.progress().done())
            .filter(order -> !order.startOr(now).isAfter(now))
            .allMatch(order ->
                ScheduleOutlook.pageRuns(manager.workspace(), order)
                    && !plan.isElsewhere(manager.workspace()))
        || missed(manager, plan, now) != null;
  }

  /** Says why it is too late for a plan; null if it isn't. */
  static @Nullable String missed(ClusterManager manager, PlanRecord plan, Instant now) {
    if (!plan.awaitsOwnStart()) {
      // The plan has started in time, and goes on however long its earlier orders took.
      return null;
    }
    if (WindowRestarts.includes(plan)
        || (plan.order().request() instanceof Request.Maintenance node && node.window())) {
      RailPolicy.MaintenanceWindow window = manager.context().policy().maintenanceWindow();
      return window != null && now.isBefore(start(plan).plus(window.duration()))
          ? null
          : "Its window has passed.";
    }
    return now.isAfter(start(plan).plus(LATEST))
        ? "It could not be started within " + LATEST.toHours() + " hours of its time."
        : null;
  }

  /** Tells the assistant and the approver what happens after the approval. */
  static List<String> notes(OrderDraft draft, LaterStart start) {
    Workspace workspace = draft.workspace();
    String how = "Once approved, it starts automatically on " + start.calendar();
    String starter = ScheduleOutlook.starter(workspace, draft.order());
    if (starter.isEmpty() && new InstalledTimers(workspace).isUnknown(UnitKeys.SCHEDULED)) {
      how =
          "It is due on "
              + start.calendar()
              + ", but "
              + ScheduleOutlook.noStarter(workspace)
              + ".";
    } else if (starter.isEmpty()) {
      how =
          ScheduleOutlook.timersUse(workspace)
              ? how + " if the timer for this is enabled, which pivm approve offers to do."
              : "Nothing on this machine will start it on "
                  + start.calendar()
                  + ". "
                  + ScheduleOutlook.remedy(workspace, draft.order(), "");
    } else {
      how += ", through " + starter + ".";
    }
    return List.of(
        how,
        draft.order().is(Action.UPDATE)
            ? "It installs the updates available then in these guests and nodes, and leaves out whatever needs a new approval."
            : draft.adapts()
                ? "It does what is left to do then for these guests, and leaves out whatever needs a new approval."
                : "It doesn't start if it needs a new approval by then.");
  }

  /** Names the other scheduled plans for an order's guests, which the order doesn't replace. */
  List<String> others(OrderDraft draft) {
    List<PlanRecord> scheduled = all();
    if (scheduled.isEmpty()) {
      return List.of();
    }
    SortedSet<Integer> guests = draft.effect().guests();
    return scheduled.stream()
        .filter(plan -> !plan.orders().contains(draft.order()))
        .filter(plan ->
            plan.progress().grants().stream()
                .anyMatch(grant -> !Collections.disjoint(grant.effect().guests(), guests)))
        .map(plan ->
            "Plan "
                + plan.id()
                + " for the same guest stays scheduled for "
                + Objects.requireNonNull(plan.order().start()).calendar()
                + ".")
        .toList();
  }

  /**
   * Runs a plan that is due, waits for it to finish, and sends a notification.
   *
   * @return the plan's new state; it is still open if the run was stopped before it began, or if
   *     further orders wait for their time. Null if somebody else has ended it
   */
  public @Nullable PlanRecord run(Manager given, PlanRecord plan, RunObserver observer)
      throws InterruptedException {
    ClusterManager manager = ClusterManager.of(given);
    var records = new PlanRecords(store);
    TimeSource time = manager.time();
    String missed = missed(manager, plan, time.now());
    var run = new PlanRun(manager, observer);
    boolean handled = missed == null ? run.run(plan) : records.miss(plan, missed);
    if (run.failure() != null) {
      manager
          .workspace()
          .remark("warning: plan " + plan.id() + " can't start yet: " + run.failure());
    }
    PlanRecord ended = records.current(plan);
    if (ended.state() == PlanRecord.State.RUNNING || ended.state() == PlanRecord.State.OPEN) {
      return ended;
    }
    if (!handled) {
      return null;
    }
    sendNotice(manager, ended, time.now());
    return ended;
  }

  public static Instruction<Boolean> runningDue(RunObserver observer) {
    return manager -> {
      of(manager).runDue(manager, observer);
      return true;
    };
  }

  /** Takes care of the due plans that {@linkplain #isForAnyProcess any process} may run. */
  private void runDue(ClusterManager manager, RunObserver observer) throws InterruptedException {
    TimeSource time = manager.time();
    settle(manager, time.now()).forEach(ended -> manager.workspace().remark(result(ended)));
    for (PlanRecord plan : due(time.now())) {
      if (isForAnyProcess(manager, plan, time.now()) && !observer.stop().stopping()) {
        PlanRecord ended = run(manager, plan, observer);
        if (ended != null
            && ended.state() != PlanRecord.State.OPEN
            && ended.state() != PlanRecord.State.RUNNING) {
          manager.workspace().remark(result(ended));
        }
      }
    }
  }

  /** Describes the scheduled or partly done plans of the last three days that didn't finish. */
  public List<String> unsuccessful(Instant now) {
    return new PlanRecords(store)
        .all().stream()
            .filter(plan ->
                plan.approved()
                    && (plan.order().isScheduled() || plan.progress().done() > 0)
                    && ScheduledMaintenance.of(plan) == null)
            .filter(plan ->
                plan.state() == PlanRecord.State.STALE || plan.state() == PlanRecord.State.FAILED)
            .filter(plan -> {
              Instant due = plan.order().startOr(plan.at());
              return due.isBefore(now) && due.plus(REPORTED).isAfter(now);
            })
            .map(ScheduledPlans::result)
            .toList();
  }

  private static String result(PlanRecord ended) {
    return PrintableText.line(
        notice(ended).title() + ". " + String.join(" ", ended.resultText().lines().toList()));
  }

  /** Returns the plans that have been started, and have no result yet. */
  public List<PlanRecord> running() {
    return new PlanRecords(store)
        .all().stream()
            .filter(plan -> plan.state() == PlanRecord.State.RUNNING && plan.order().isScheduled())
            .toList();
  }

  /**
   * Ends the plans whose process is gone, for example after a reboot, and sends a notification for
   * each.
   *
   * @return the plans that were ended
   */
  public List<PlanRecord> settle(Manager given, Instant now) throws InterruptedException {
    ClusterManager manager = ClusterManager.of(given);
    List<PlanRecord> ended = new InterruptedPlans(manager).end(running(), now);
    for (PlanRecord plan : ended) {
      sendNotice(manager, plan, now);
    }
    return ended;
  }

  private static void sendNotice(ClusterManager manager, PlanRecord ended, Instant now)
      throws InterruptedException {
    ClusterName.notices(manager.workspace()).sendOnce(notice(ended), now);
  }

  /** Describes how a scheduled plan has ended. */
  public static Notice notice(PlanRecord ended) {
    boolean done = ended.state() == PlanRecord.State.DONE;
    return new Notice(
        done ? Notice.Event.DONE : Notice.Event.FAILED,
        (done
                ? "Done: "
                : ended.state() == PlanRecord.State.STALE
                    ? (ended.progress().done() == 0 && ended.run().isEmpty()
                        ? "Not started: "
                        : "Only partly done: ")
                    : "Failed, and may be partly done: ")
            + ended.words(),
        ended.resultText().lines().toList(),
        ended.run().isEmpty() ? "" : "pivm history " + ended.run());
  }

  /** Ends the plans whose time has come during the emergency stop. Call this before lifting it. */
  public List<PlanRecord> expireMissed(Instant now) {
    var records = new PlanRecords(store);
    return AssistantPolicy.of(store).stopped()
        ? due(now).stream()
            .filter(plan ->
                plan.ofAssistant() && records.expire(plan, "Assistants were stopped at its time."))
            .toList()
        : List.of();
  }
}
