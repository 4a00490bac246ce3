package pivm.assistant;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import pivm.engine.answers.records.PlanQueries;
import pivm.engine.answers.records.RunQueries;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Run;
import pivm.engine.model.action.Action;
import pivm.engine.orders.OrderDraft;
import pivm.engine.orders.PlanDraft;
import pivm.engine.orders.PlanRuns;
import pivm.engine.orders.assistant.ApprovalNeed;
import pivm.engine.orders.assistant.AssistantPolicy;
import pivm.engine.orders.edit.FileTexts;
import pivm.engine.orders.records.StoredPlans;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.plan.stored.Fulfilment;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecord.Needs;
import pivm.engine.plan.stored.PlanRecord.State;
import pivm.engine.plan.stored.ScheduleOutlook;
import pivm.engine.report.PrintableText;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;

/** Reports the state of stored plans for all tools that create or apply plans. */
final class PlanStatus {
  // These take the place of "done".
  static final String UNMET = "not all of it is in effect";
  static final String UNCHECKED = "its effect isn't verified";

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final int SHORTEST_RUN = 4;
  private static final int MOST_CHANGES = 25;

  private final ToolContext context;
  private final ManagerCaller caller;
  private final PlanRuns runs;
  private final TimeSource time;

  private final GitPlans git;
  private final CallerRights callerRights;
  private final Instant end;

  /**
   * @param end when an answer is due
   */
  PlanStatus(
      ToolContext context,
      ManagerCaller caller,
      PlanRuns runs,
      TimeSource time,
      CallerRights callerRights,
      Instant end) {
    this.end = end;
    this.callerRights = callerRights;
    this.context = context;
    this.caller = caller;
    this.runs = runs;
    this.time = time;

    this.git = new GitPlans(context, caller, time);
  }

  /** {@code show_plan}. */
  ToolAnswer show(String id, boolean wait) throws InterruptedException {
    PlanRecord storedPlan = context.plan(id);
    while (wait
        && storedPlan != null
        && time.now().isBefore(end)
        && ((storedPlan.state() == State.OPEN && !storedPlan.approved())
            || runs.status(storedPlan.id()) != null)) {
      time.sleep(POLL_INTERVAL);
      storedPlan = context.plan(id);
    }
    if (storedPlan == null) {
      return run(id);
    }
    String head = "Plan " + storedPlan.id() + ": ";
    return switch (storedPlan.state()) {
      case OPEN -> open(storedPlan, head);
      case RUNNING -> running(storedPlan, head);
      case DONE -> done(storedPlan, head);
      case FAILED ->
          ToolAnswer.error(
                  head
                      + (storedPlan.run().isEmpty()
                          ? "needs: retry, it wasn't applied\n"
                          : "needs: retry, it was only partly applied\n")
                      + UntrustedText.sentence(storedPlan.resultText(), context.seen())
                          .replace("↵", "\n")
                      + (storedPlan.run().isEmpty()
                          ? ""
                          : "\nTask output: read_untrusted output " + storedPlan.id()))
              .with(data(storedPlan, Needs.RETRY));
      case STALE ->
          ToolAnswer.error(
                  head
                      + "needs: retry\n"
                      + storedPlan.resultText()
                      + "\nThis plan can no longer be applied. If it is still wanted, plan"
                      + " again.")
              .with(data(storedPlan, Needs.RETRY));
      case PROPOSED -> git.show(storedPlan, wait);
      case DECLINED ->
          ToolAnswer.of(
                  head
                      + "declined\n"
                      + storedPlan.resultText()
                      + " Nothing was done. Ask the user what they want instead.")
              .with(PlanData.of(storedPlan, Needs.PERSON, ""));
    };
  }

  /** Timers are compared now, since a person may have enabled them after the run. */
  private ToolAnswer done(PlanRecord storedPlan, String head) throws InterruptedException {
    List<String> timers =
        storedPlan.orders().stream()
            .flatMap(order -> context.schedules().unmet(order).stream())
            .toList();
    Fulfilment found = storedPlan.progress().fulfilment().and(Fulfilment.UNMET.ifAny(timers));
    List<String> lines = new ArrayList<>();
    lines.add(
        head
            + switch (found) {
              case MET, STORED -> "done";
              case UNCHECKED -> "ran, but " + UNCHECKED;
              case UNMET -> "saved, but " + UNMET;
            });
    lines.add(storedPlan.resultText());
    lines.addAll(timers);
    lines.addAll(new NextSteps(context).done(storedPlan.orders()));
    if (storedPlan.orders().stream().anyMatch(order -> order.is(Action.EXEC))) {
      lines.add("Its output: read_untrusted output " + storedPlan.id());
    }
    if (canUndo(storedPlan)) {
      lines.add("Undo: plan_task undo " + storedPlan.id());
    }
    return ToolAnswer.of(lines).with(PlanData.inEffect(data(storedPlan, Needs.NOTHING), found));
  }

  /** Shows a run, identified by the last part of its id as printed by {@code list_changes}. */
  private ToolAnswer run(String id) throws InterruptedException {
    Run run =
        id.length() < SHORTEST_RUN
            ? null
            : context.manager().ask(RunQueries.one(id), reader()).orElse(null);
    JournalRecord.RunStarted start = run == null ? null : run.started();
    if (run == null || start == null) {
      return unknown(id);
    }

    List<String> lines = new ArrayList<>();
    lines.add(
        "Run "
            + run.id()
            + " by "
            + UntrustedText.value(start.actor())
            + ", "
            + context.dates().moment(start.at())
            + ": "
            + run.state().word());
    start.changes().stream()
        .limit(MOST_CHANGES)
        .forEach(change -> lines.add(UntrustedText.change(change, context.seen())));
    if (start.changes().size() > MOST_CHANGES) {
      lines.add("and " + (start.changes().size() - MOST_CHANGES) + " more: list_changes");
    }
    if (canUndo(run)) {
      lines.add("Undo: plan_task undo " + run.id());
    }
    return ToolAnswer.of(lines).with(PlanData.needs(Needs.NOTHING).with("run", Json.of(run.id())));
  }

  private Visibility reader() {
    return new Visibility(callerRights.user().rights());
  }

  private boolean canUndo(PlanRecord storedPlan) {
    // Undoing a snapshot would delete it instead of rolling back to it.
    return storedPlan.progress().runs().size() == 1
        && !storedPlan.order().is(Action.SNAPSHOT)
        && !storedPlan.order().is(Action.EXEC)
        && !storedPlan.order().is(Action.RESTORE_PATH)
        && !storedPlan.order().isOnlyScripts()
        && context.manager().ask(RunQueries.one(storedPlan.run())).map(this::canUndo).orElse(false);
  }

  private boolean canUndo(Run run) {
    return context.manager().ask(RunQueries.Facts.of(run)).undoable();
  }

  private ToolAnswer running(PlanRecord storedPlan, String head) throws InterruptedException {
    PlanRuns.Status status = runs.status(storedPlan.id());
    Integer done = status == null ? null : status.done();
    int total = status == null ? 0 : status.total();
    // The run may have ended since the record was read.
    PlanRecord latest = done == null ? context.plan(storedPlan.id()) : null;
    if (latest != null && latest.state() != State.RUNNING) {
      return show(storedPlan.id(), false);
    }
    if (done == null
        && storedPlan.order().start() != null
        && context.manager().ask(RunQueries.inProgress()).isPresent()) {
      return ToolAnswer.of(head + "running as scheduled").with(data(storedPlan, Needs.NOTHING));
    }
    if (done == null && context.manager().ask(RunQueries.turn()).contains(storedPlan.id())) {
      return ToolAnswer.of(
              head + "running in another process\nDon't plan it again; for the result: show_plan.")
          .with(data(storedPlan, Needs.NOTHING));
    }
    if (done == null
        && storedPlan.order().is(Action.UPDATE)
        && !storedPlan.resultText().isEmpty()) {
      return ToolAnswer.of(head + "running\n" + storedPlan.resultText())
          .with(data(storedPlan, Needs.NOTHING));
    }
    return done == null
        ? ToolAnswer.error(
                head
                    + "needs: retry\n"
                    + "It was started by a process that has ended or runs elsewhere. Check what was"
                    + " done (list_changes), then plan again.")
            .with(data(storedPlan, Needs.RETRY))
        : ToolAnswer.of(
                head
                    + "running, "
                    + done
                    + (total == 0 ? "" : " of " + total)
                    + " steps done\n"
                    + "It continues without you. Tell the user; for the result: show_plan with"
                    + " wait.")
            .with(data(storedPlan, Needs.NOTHING).with("steps_done", Json.of(done)));
  }

  private ToolAnswer open(PlanRecord storedPlan, String head) throws InterruptedException {
    PlanRuns.Status queued = runs.status(storedPlan.id());
    if (queued != null) {
      return ToolAnswer.of(
              head
                  + "queued"
                  + (queued.waitsFor().isEmpty()
                      ? ""
                      : ", it waits " + PrintableText.line(queued.waitsFor()))
                  + "\nIt continues without you. Tell the user; for the result: show_plan with wait.")
          .with(PlanData.of(storedPlan, "running", Needs.NOTHING, ""));
    }
    // The run may have ended since the record was read.
    if (!context
        .manager()
        .ask(PlanQueries.current(storedPlan))
        .progress()
        .equals(storedPlan.progress())) {
      return show(storedPlan.id(), false);
    }
    String failure = runs.failure(storedPlan.id());
    if (failure != null) {
      return ToolAnswer.error(
              head
                  + "needs: retry\n"
                  + PrintableText.line(failure)
                  + "\nThe plan is still open; call apply_plan again.")
          .with(data(storedPlan, Needs.RETRY));
    }
    if (waitsForItsTime(storedPlan)) {
      return scheduled(storedPlan);
    }
    try (PlanDraft draft = context.manager().ask(PlanDraft.of(storedPlan))) {
      String changed = draft.whyChanged(storedPlan);
      return changed == null ? shown(draft, storedPlan) : stale(storedPlan, changed);
    }
  }

  private static boolean waitsForItsTime(PlanRecord storedPlan) {
    return storedPlan.state() == State.OPEN
        && storedPlan.approved()
        && storedPlan.order().start() != null;
  }

  private ToolAnswer scheduled(PlanRecord storedPlan) {
    return ToolAnswer.of(
            "Plan "
                + storedPlan.id()
                + ": approved and scheduled\n"
                + (storedPlan.progress().done() == 0
                    ? ""
                    : storedPlan.resultText() + "\nNext: " + storedPlan.order().words() + ". ")
                + ScheduleOutlook.outlook(storedPlan.workspace(context.workspace()), storedPlan)
                + (context.manager().ask(AssistantPolicy.STORED).stopped()
                    ? " It won't start while assistants are stopped."
                    : "")
                + "\nAfterwards, show_plan has the result. To cancel: plan_task withdraw.")
        .with(data(storedPlan, Needs.NOTHING));
  }

  ToolAnswer shown(PlanDraft draft, PlanRecord storedPlan) throws InterruptedException {
    if (waitsForItsTime(storedPlan)) {
      return scheduled(storedPlan);
    }
    ApprovalNeed verdict = context.manager().carryOut(StoredPlans.assess(draft, storedPlan));
    var notes = new IdentityHashMap<OrderDraft, List<String>>();
    for (OrderDraft order : draft.orders()) {
      notes.put(order, notes(order, storedPlan, verdict.needs()));
    }
    String earlier =
        storedPlan.progress().done() == 0 ? "" : "Already done: " + storedPlan.resultText() + "\n";
    return new ToolAnswer(
        earlier
            + String.join(
                "\n",
                ToolPlanText.of(
                    draft,
                    reader(),
                    storedPlan.id(),
                    verdict,
                    callerRights.link(storedPlan),
                    order -> notes.getOrDefault(order, List.of()))),
        verdict.needs() == Needs.RETRY,
        PlanData.with(
            data(storedPlan, verdict.needs()),
            draft.prepared().stream().map(PreparedPlan::planned).toList(),
            reader(),
            draft.orders().stream()
                .flatMap(order -> FileTexts.without(order.lines(), order.order()).stream())
                .toList()));
  }

  private List<String> notes(OrderDraft draft, PlanRecord storedPlan, Needs needs)
      throws InterruptedException {
    List<String> notes = new ArrayList<>();
    PreparedPlan prepared = draft.prepared();
    if (prepared != null) {
      notes.addAll(new PlacementWarnings(context).of(prepared.planned()));
      notes.addAll(PeerNotes.of(draft.order(), prepared.planned()));
      if (draft.order().equals(storedPlan.orders().getLast())) {
        notes.addAll(PeerNotes.twins(storedPlan.asked(), draft.order(), prepared.planned()));
      }
    }
    notes.addAll(new NextSteps(context).planned(draft, needs));
    return notes;
  }

  Json.Obj data(PlanRecord storedPlan, Needs needs) {
    return PlanData.of(
        storedPlan, needs, needs == Needs.PERSON ? callerRights.link(storedPlan) : "");
  }

  /** Returns true if this client created the plan. */
  boolean isOwn(PlanRecord storedPlan) {
    return storedPlan.isOf(caller.actor().label(), callerRights.user().user());
  }

  ToolAnswer stale(PlanRecord storedPlan, String why) throws InterruptedException {
    if (!context.manager().carryOut(StoredPlans.end(storedPlan, why))) {
      // The plan was started or declined in the meantime.
      return show(storedPlan.id(), false);
    }
    return ToolAnswer.error(
            "Plan "
                + storedPlan.id()
                + " needs: retry\n"
                + why
                + (storedPlan.progress().done() == 0
                    ? " Nothing was done"
                    : " Only its earlier parts were done")
                + (storedPlan.approved() ? ", and its approval has expired.\n" : ".\n")
                + "Check it, ask the user if it is still wanted, then plan again.")
        .with(PlanData.of(storedPlan, "stale", Needs.RETRY, ""));
  }

  static ToolAnswer unknown(String id) {
    return ToolAnswer.error(
            "There is no plan "
                + UntrustedText.value(id)
                + ". Plans are kept for 7 days; plan again.")
        .with(PlanData.needs(Needs.RETRY));
  }
}
