package pivm.gitops.plan;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.install.InstalledTimers;
import pivm.engine.manager.ClusterManager;
import pivm.engine.manager.PlanRecord;
import pivm.engine.manager.PlanRecords;
import pivm.engine.manager.approval.AnswerStore;
import pivm.engine.model.settings.UnitKeys;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.report.PrintableText;
import pivm.engine.report.notice.Notice;
import pivm.engine.report.notice.NoticeSender;
import pivm.engine.store.Store;
import pivm.engine.workspace.Workspace;
import pivm.gitops.cluster.PageAddress;
import pivm.proxmox.TimeSource;

/**
 * The approved plans that are waiting for their scheduled start time ({@link LaterStart}). They are
 * started by the web server or by the {@code pivm-scheduled} timer, whichever gets to them first.
 */
public record ScheduledPlans(Store store) {
  /** A plan that is overdue by more than this isn't started, because people no longer expect it. */
  private static final Duration LATEST = Duration.ofHours(2);

  public static boolean includes(PlanRecord plan) {
    return plan.state() == PlanRecord.State.OPEN
        && plan.approved()
        && LaterStart.of(plan.resolved()) != null;
  }

  /** Returns the plans, the earliest first. */
  public List<PlanRecord> all() {
    return new PlanRecords(store)
        .all().stream()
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
  public List<String> lines(Workspace site) {
    return all().stream()
        .map(plan ->
            "Scheduled: "
                + PlanTopic.words(plan)
                + ", approved by "
                + PrintableText.line(plan.person())
                + (starter(site).isEmpty() ? ", but nothing on this machine will start it" : "")
                + "; to cancel: "
                + site.command("approve --withdraw " + plan.id()))
        .toList();
  }

  /** Cancels a plan; returns false if it isn't scheduled, or has started in the meantime. */
  public boolean cancel(PlanRecord plan, Actor actor) {
    boolean cancelled =
        includes(plan)
            && new PlanRecords(store).expire(plan.id(), actor.displayName() + " has cancelled it.");
    tidy();
    return cancelled;
  }

  private void tidy() {
    new AnswerStore(store).keepReserved(all().stream().map(PlanRecord::id).toList());
  }

  /**
   * Returns the name of the timer or server that starts scheduled plans on this machine; empty if
   * there is none.
   */
  static String starter(Workspace site) {
    var timers = new InstalledTimers(site);
    if (timers.isOn(UnitKeys.SCHEDULED) && ScheduleNotes.timersUse(site)) {
      return PrintableText.line(timers.name(UnitKeys.SCHEDULED));
    }
    return PageAddress.of(site).isEmpty() ? "" : "the web page's server";
  }

  /**
   * If nothing starts scheduled plans yet, returns the timer that a person can enable for that
   * purpose; otherwise returns null.
   */
  public static @Nullable String timerToEnable(Workspace site) {
    return starter(site).isEmpty() && ScheduleNotes.timersUse(site)
        ? new InstalledTimers(site).name(UnitKeys.SCHEDULED)
        : null;
  }

  /** Says whether an approved plan will start. */
  public static String outlook(Workspace site, PlanRecord plan) {
    String starter = starter(site);
    String when = new LaterStart(start(plan)).calendar();
    return starter.isEmpty()
        ? "It is due on "
            + when
            + ", but nothing on this machine will start it. "
            + remedy(site, plan.id())
        : "It starts automatically on " + when + " (within 5 minutes), through " + starter + ".";
  }

  private static String remedy(Workspace site, String id) {
    return ScheduleNotes.timersUse(site)
        ? "To enable its timer, run this on the node: pivm approve " + id
        : "Keep pivm serve running, or run this at that time: "
            + site.command("assistant run-scheduled");
  }

  /** Tells the assistant and the approver what happens after the approval. */
  static List<String> notes(PlanDraft draft, LaterStart start) {
    Workspace site = draft.site();
    String how = "Once approved, it starts automatically on " + start.calendar();
    if (starter(site).isEmpty()) {
      how =
          ScheduleNotes.timersUse(site)
              ? how + " if the timer for this is enabled, which pivm approve offers to do."
              : "Nothing on this machine will start it on "
                  + start.calendar()
                  + ". "
                  + remedy(site, "");
    } else {
      how += ", through " + starter(site) + ".";
    }
    return List.of(
        how,
        LaterStart.adapts(draft.resolved())
            ? "It installs the updates available then, and leaves out whatever needs a new approval."
            : "It doesn't start if its effect has changed by then.");
  }

  /**
   * Runs a plan that is due, waits for it to finish, and sends a notification.
   *
   * @return the plan's new state; it is still open if the cluster is busy, so try again later
   */
  public PlanRecord run(ClusterManager manager, PlanRecord plan, String version, TimeSource time)
      throws InterruptedException {
    var records = new PlanRecords(store);
    boolean handled = true;
    if (time.now().isAfter(start(plan).plus(LATEST))) {
      handled =
          records.expire(
              plan.id(),
              "It could not be started within " + LATEST.toHours() + " hours of its time.");
    } else if (manager.changing() != null) {
      return plan;
    } else {
      var answers = new AnswerStore(store);
      List<Answer> reserved = answers.reserved(plan.id());
      answers.answer(reserved, time.now());
      try {
        handled = new ApprovedRun(records, version, time).run(manager.site(), plan);
      } finally {
        // If another process has started the plan, its run needs the approvals.
        if (handled) {
          answers.forget(reserved.stream().map(Answer::question).toList());
        }
      }
    }
    tidy();
    PlanRecord ended = Objects.requireNonNullElse(records.find(plan.id()), plan);
    if (handled) {
      NoticeSender.of(manager.site(), manager.connection().place()).tell(notice(ended), time.now());
    }
    return ended;
  }

  /** Describes how a scheduled plan has ended. */
  public static Notice notice(PlanRecord ended) {
    boolean done = ended.state() == PlanRecord.State.DONE;
    return new Notice(
        done ? Notice.Event.DONE : Notice.Event.FAILED,
        (done ? "Done: " : ended.run().isEmpty() ? "Not started: " : "Only partly done: ")
            + PlanTopic.words(ended),
        ended.told().lines().toList(),
        ended.run().isEmpty() ? "" : "pivm history " + ended.run());
  }
}
