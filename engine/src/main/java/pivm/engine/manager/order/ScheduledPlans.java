package pivm.engine.manager.order;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.install.InstalledTimers;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.ManagerCaller;
import pivm.engine.manager.PlanRecord;
import pivm.engine.manager.PlanRecords;
import pivm.engine.manager.approval.AnswerStore;
import pivm.engine.manager.connection.ClusterName;
import pivm.engine.model.settings.UnitKeys;
import pivm.engine.rails.Actor;
import pivm.engine.report.PrintableText;
import pivm.engine.report.notice.Notice;
import pivm.engine.store.Store;
import pivm.engine.workspace.PageAddress;
import pivm.engine.workspace.Workspace;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;

/**
 * The approved plans that are waiting for their scheduled start time ({@link LaterStart}). They are
 * started by the web server or by the {@code pivm-scheduled} timer, whichever gets to them first.
 */
public record ScheduledPlans(Store store) {
  /** A plan that is overdue by more than this isn't started, because people no longer expect it. */
  private static final Duration LATEST = Duration.ofHours(2);

  /** Explains a plan that has a start time, but isn't {@link LaterStart#isAutomatic automatic}. */
  public static final String NOT_AUTOMATIC =
      "An earlier version of PIVM made this plan, so it only starts if you have set its timer with systemd-run. For an automatic start, ask the assistant to plan it again.";

  public static boolean includes(PlanRecord plan) {
    return plan.state() == PlanRecord.State.OPEN
        && plan.approved()
        && LaterStart.isAutomatic(plan.resolved());
  }

  /** Returns the plans, the earliest first. */
  public List<PlanRecord> all() {
    return new PlanRecords(store)
        .assistantPlans().stream()
            .filter(ScheduledPlans::includes)
            .sorted(Comparator.comparing(ScheduledPlans::start))
            .toList();
  }

  private static Instant start(PlanRecord plan) {
    return Objects.requireNonNull(LaterStart.of(plan.resolved())).at();
  }

  /** Returns the plans whose time has come, the earliest first. */
  public List<PlanRecord> due(Instant now) {
    return all().stream().filter(plan -> !start(plan).isAfter(now)).toList();
  }

  /** Describes each plan, and how to cancel it. */
  public List<String> lines(Workspace workspace) {
    return all().stream()
        .map(plan ->
            "Scheduled: "
                + PlanTopic.words(plan)
                + ", approved by "
                + PrintableText.line(plan.approver())
                + (starter(workspace, plan.resolved()).isEmpty()
                    ? ", but " + noStarter(workspace)
                    : "")
                + "; to cancel: "
                + workspace.command("approve --withdraw " + plan.id()))
        .toList();
  }

  /** Cancels a scheduled plan; returns false if it has started or ended in the meantime. */
  boolean cancel(PlanRecord plan, Actor actor) {
    boolean cancelled =
        new PlanRecords(store).expire(plan.id(), actor.displayName() + " has cancelled it.");
    tidy();
    return cancelled;
  }

  private void tidy() {
    List<String> needed =
        new PlanRecords(store)
            .assistantPlans().stream()
                .filter(plan -> includes(plan) || plan.state() == PlanRecord.State.RUNNING)
                .map(PlanRecord::id)
                .toList();
    new AnswerStore(store).keepReserved(needed);
    new ApprovedGuests(store).keepOnly(needed);
  }

  /** Gives a caller access to the approvals that are reserved for a plan, if it is scheduled. */
  static ManagerCaller caller(ManagerCaller caller, PlanRecord plan) {
    return LaterStart.isAutomatic(plan.resolved())
        ? new ManagerCaller(caller.actor(), caller.version(), caller.confirmation(), plan.id())
        : caller;
  }

  /**
   * True if the web page's server takes care of a plan that is due. Once PIVM is set up, the server
   * runs in a sandbox in which packages can't be upgraded. It then only reports updates that were
   * missed.
   */
  public static boolean isForPage(Workspace workspace, PlanRecord plan, Instant now) {
    return pageRuns(workspace, plan.resolved()) || isMissed(plan, now);
  }

  private static boolean pageRuns(Workspace workspace, Json.Obj resolved) {
    return !LaterStart.adapts(resolved) || !new InstalledTimers(workspace).isSetUp();
  }

  private static boolean isMissed(PlanRecord plan, Instant now) {
    return now.isAfter(start(plan).plus(LATEST));
  }

  /** Returns the name of the timer or server that starts a request; empty if none is known. */
  private static String starter(Workspace workspace, Json.Obj resolved) {
    var timers = new InstalledTimers(workspace);
    if (timers.isOn(UnitKeys.SCHEDULED) && ScheduleNotes.timersUse(workspace)) {
      return PrintableText.line(timers.name(UnitKeys.SCHEDULED));
    }
    return PageAddress.of(workspace).isEmpty() || !pageRuns(workspace, resolved)
        ? ""
        : "the web page's server";
  }

  /** Describes what is known about a plan for which no starter was found. */
  private static String noStarter(Workspace workspace) {
    var timers = new InstalledTimers(workspace);
    return timers.isUnknown(UnitKeys.SCHEDULED)
        ? "PIVM can't tell whether "
            + PrintableText.line(timers.name(UnitKeys.SCHEDULED))
            + " will start it, because its unit files can't be read"
        : "nothing on this machine will start it";
  }

  /** Returns the timer that a person can enable if nothing starts a plan yet; otherwise null. */
  public static @Nullable String timerToEnable(Workspace workspace, PlanRecord plan) {
    return starter(workspace, plan.resolved()).isEmpty() && ScheduleNotes.timersUse(workspace)
        ? new InstalledTimers(workspace).name(UnitKeys.SCHEDULED)
        : null;
  }

  /** Says whether an approved plan will start. */
  public static String outlook(Workspace workspace, PlanRecord plan) {
    if (!LaterStart.isAutomatic(plan.resolved())) {
      return NOT_AUTOMATIC;
    }
    String starter = starter(workspace, plan.resolved());
    String when = new LaterStart(start(plan)).calendar();
    return starter.isEmpty()
        ? "It is due on "
            + when
            + ", but "
            + noStarter(workspace)
            + ". "
            + remedy(workspace, plan.resolved(), plan.id())
        : "It starts automatically on " + when + " (within 5 minutes), through " + starter + ".";
  }

  private static String remedy(Workspace workspace, Json.Obj resolved, String id) {
    var timers = new InstalledTimers(workspace);
    if (timers.isUnknown(UnitKeys.SCHEDULED)) {
      return "To check it: systemctl status " + PrintableText.line(timers.name(UnitKeys.SCHEDULED));
    }
    return ScheduleNotes.timersUse(workspace)
        ? "To enable its timer, run this on the node: pivm approve " + id
        : (pageRuns(workspace, resolved) ? "Keep pivm serve running, or run" : "Run")
            + " this at that time: "
            + workspace.command("assistant run-scheduled");
  }

  /** Tells the assistant and the approver what happens after the approval. */
  static List<String> notes(PlanDraft draft, LaterStart start) {
    if (!LaterStart.isAutomatic(draft.resolved())) {
      return List.of(NOT_AUTOMATIC);
    }
    Workspace workspace = draft.workspace();
    String how = "Once approved, it starts automatically on " + start.calendar();
    String starter = starter(workspace, draft.resolved());
    if (starter.isEmpty() && new InstalledTimers(workspace).isUnknown(UnitKeys.SCHEDULED)) {
      how = "It is due on " + start.calendar() + ", but " + noStarter(workspace) + ".";
    } else if (starter.isEmpty()) {
      how =
          ScheduleNotes.timersUse(workspace)
              ? how + " if the timer for this is enabled, which pivm approve offers to do."
              : "Nothing on this machine will start it on "
                  + start.calendar()
                  + ". "
                  + remedy(workspace, draft.resolved(), "");
    } else {
      how += ", through " + starter + ".";
    }
    return List.of(
        how,
        LaterStart.adapts(draft.resolved())
            ? "It installs the updates available then, and leaves out whatever needs a new approval. It doesn't start if it would update other guests."
            : "It doesn't start if its effect has changed by then.");
  }

  /**
   * Runs a plan that is due, waits for it to finish, and sends a notification.
   *
   * @return the plan's new state; it is still open if the cluster is busy, so try again later
   */
  public PlanRecord run(
      ClusterManager manager,
      PlanRecord plan,
      String version,
      TimeSource time,
      RunObserver observer)
      throws InterruptedException {
    var records = new PlanRecords(store);
    boolean handled = true;
    if (isMissed(plan, time.now())) {
      handled =
          records.expire(
              plan.id(),
              "It could not be started within " + LATEST.toHours() + " hours of its time.");
    } else if (manager.changing() != null) {
      return plan;
    } else {
      handled = new ApprovedRun(records, version, time, observer).run(manager.workspace(), plan);
    }
    tidy();
    PlanRecord ended = Objects.requireNonNullElse(records.findAssistantPlan(plan.id()), plan);
    if (handled && ended.state() != PlanRecord.State.RUNNING) {
      sendNotice(manager, ended, time.now());
    }
    return ended;
  }

  /** Returns the plans that have been started, and have no result yet. */
  public List<PlanRecord> running() {
    return new PlanRecords(store)
        .assistantPlans().stream()
            .filter(plan ->
                plan.state() == PlanRecord.State.RUNNING && LaterStart.isAutomatic(plan.resolved()))
            .toList();
  }

  /**
   * Ends the plans whose process is gone, for example after a reboot, and sends a notification for
   * each.
   *
   * @return the plans that were ended
   */
  public List<PlanRecord> settle(ClusterManager manager, Instant now) throws InterruptedException {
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
                    ? "Not started: "
                    : "Failed, and may be partly done: ")
            + PlanTopic.words(ended),
        ended.resultText().lines().toList(),
        ended.run().isEmpty() ? "" : "pivm history " + ended.run());
  }
}
