package pivm.assistant;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.guest.restore.BackupDate;
import pivm.engine.manager.GitSource;
import pivm.engine.manager.ManagerCaller;
import pivm.engine.manager.PlanRecord;
import pivm.engine.manager.PlanRecord.Needs;
import pivm.engine.manager.PlanRecord.State;
import pivm.engine.manager.PlanRecords;
import pivm.engine.manager.assistant.AssistantPolicy;
import pivm.engine.manager.order.LaterStart;
import pivm.engine.manager.order.PlanDraft;
import pivm.engine.manager.order.PlanRuns;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.run.history.History;
import pivm.engine.run.history.Run;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;

/** The tools for planning. */
final class PlanTools {
  /** Some clients time out after a minute. */
  private static final Duration TIMEOUT = Duration.ofSeconds(45);

  private static final DateTimeFormatter MINUTE =
      DateTimeFormatter.ofPattern("yyyyMMdd_HHmm").withZone(ZoneOffset.UTC);

  private final ToolContext context;
  private final ManagerCaller caller;
  private final TimeSource time;
  private final PlanRecords records;
  private final GitPlans git;
  private final CallerRights callerRights;

  private final PlanStatus status;
  private final PlanExecution execution;

  /**
   * @param begun when the client started to wait
   */
  PlanTools(
      ToolContext context,
      ManagerCaller caller,
      PlanRuns runs,
      TimeSource time,
      CallerRights callerRights,
      Instant begun) {
    Instant end = begun.plus(TIMEOUT);
    this.callerRights = callerRights;
    this.context = context;
    this.caller = caller;
    this.time = time;
    this.records = new PlanRecords(context.store());
    this.git = new GitPlans(context, caller, records, time);
    this.status = new PlanStatus(context, caller, runs, time, callerRights, end);
    this.execution = new PlanExecution(context, caller, runs, time, callerRights, status, end);
  }

  /** {@code apply_plan}. */
  ToolAnswer apply(String id) throws InterruptedException {
    return execution.apply(id);
  }

  /** {@code show_plan}. */
  ToolAnswer show(String id, boolean wait) throws InterruptedException {
    return status.show(id, wait);
  }

  private String by() {
    return caller.actor().label();
  }

  ToolAnswer change(Json.Obj arguments) throws InterruptedException {
    PlanRecord same = same(arguments);
    GitSource source = context.manager().source();
    if (source != null && source.pauseAt(now()) == null) {
      if (arguments.flag("one_by_one")) {
        throw RequestCompletion.refused(
            "This cluster follows git, which applies a whole commit at once. Plan one"
                + " change per guest, and wait until it is applied before you plan the next.");
      }
      ToolAnswer refusal = refusal();
      return same != null
          ? status.show(same.id(), false)
          : refusal != null ? refusal : git.propose(arguments, planned(), callerRights.user());
    }
    var completion = new RequestCompletion(context, planned());
    return plan(
        arguments,
        same == null ? completion.withFileSystems(completion.changes(arguments)) : same.resolved());
  }

  /**
   * Returns the VMIDs that other plans use, and the VMIDs of guests that assistants have removed. A
   * removed guest's VMID isn't reused, because the new guest could be mistaken for the removed one.
   */
  private Set<Integer> planned() {
    var planned = new TreeSet<Integer>();
    for (PlanRecord one : records.assistantPlans()) {
      one.resolved().get("changes").objects().stream()
          .filter(change -> change.text("action", "").equals("remove"))
          .flatMap(change -> Stream.of(change.text("id", "").split(",")))
          .forEach(id -> planned.add((int) number(id)));
      if (isOpen(one)) {
        one.resolved().get("changes").objects().stream()
            .filter(change -> change.text("kind", "").equals("guest"))
            .filter(change -> change.text("action", "").equals("create"))
            .forEach(change -> planned.add((int) number(change.text("id", ""))));
      }
    }
    return planned;
  }

  private static boolean isOpen(PlanRecord one) {
    return one.state() == State.OPEN || one.state() == State.PROPOSED;
  }

  private static long number(String text) {
    return text.matches("\\d{1,9}") ? Long.parseLong(text) : 0;
  }

  /**
   * Finds an open plan for the same request. On a cluster that follows git, the plan may belong to
   * another client.
   */
  private @Nullable PlanRecord same(Json.Obj arguments) {
    return records.assistantPlans().stream()
        .filter(one ->
            one.state() == State.PROPOSED || (one.state() == State.OPEN && status.isOwn(one)))
        .filter(one -> one.asked().equals(arguments))
        .findFirst()
        .orElse(null);
  }

  /** Closes this client's plans when they are no longer needed. */
  private ToolAnswer withdraw(Json.Obj arguments) {
    List<String> lines = new ArrayList<>();
    for (Json target : arguments.list("targets")) {
      String id = String.valueOf(target.asText());
      PlanRecord storedPlan = records.findAssistantPlan(id);
      if (storedPlan == null) {
        return PlanStatus.unknown(id);
      }
      if (storedPlan.state() == State.STALE) {
        lines.add("Plan " + storedPlan.id() + " has already ended. " + storedPlan.resultText());
        continue;
      }
      boolean done =
          status.isOwn(storedPlan)
              && records.expire(storedPlan.id(), "The assistant has withdrawn it.");
      lines.add(
          "Plan "
              + storedPlan.id()
              + (done
                  ? ": withdrawn"
                  : storedPlan.state() == State.PROPOSED
                      ? " is a proposal in git; a person has to close it there: "
                          + storedPlan.resultText()
                      : " can't be withdrawn: you can only withdraw your own plans that"
                          + " haven't started"));
    }
    return ToolAnswer.of(String.join("\n", lines)).with(PlanData.needs(Needs.NOTHING));
  }

  ToolAnswer task(Json.Obj arguments) throws InterruptedException {
    if (arguments.text("task", "").equals("withdraw")) {
      return withdraw(arguments);
    }
    if (arguments.has("as") && !arguments.text("task", "").equals("restore_copy")) {
      throw RequestCompletion.refused("Only restore_copy accepts the \"as\" field.");
    }
    PlanRecord same = arguments.has("at") ? null : same(arguments);
    if (same != null) {
      return plan(arguments, same.resolved());
    }
    Json.Obj resolved =
        switch (arguments.text("task", "")) {
          case "snapshot" ->
              arguments.with(
                  "name", Json.of(arguments.text("to", "assistant_" + MINUTE.format(now()))));
          case "restore", "restore_copy" -> dated(arguments);
          case "roll_back" -> arguments.with("name", Json.of(snapshot(arguments)));
          case "undo" -> arguments.with("targets", Json.array(runs(arguments)));
          default -> arguments;
        };
    return plan(arguments, arguments.has("at") ? LaterStart.resolve(resolved, now()) : resolved);
  }

  /**
   * Resolves the date of a restore, because the meaning of "yesterday" can change while a plan is
   * waiting to be applied.
   */
  private Json.Obj dated(Json.Obj arguments) {
    String date = arguments.text("to", "");
    if (date.matches("(?i)|last|latest|last night")) {
      return arguments;
    }
    if (date.contains(":backup/")) {
      return arguments.with("backup", Json.of(date.strip()));
    }
    try {
      return arguments.with(
          "until", Json.of(BackupDate.end(date, now().atZone(ZoneId.systemDefault())).toString()));
    } catch (IllegalArgumentException wrong) {
      throw RequestCompletion.refused("to: " + wrong.getMessage() + ".");
    }
  }

  /** Returns the given snapshot or, if none is given, the newest snapshot of the first guest. */
  private String snapshot(Json.Obj arguments) throws InterruptedException {
    if (arguments.has("to")) {
      return arguments.text("to", "");
    }
    List<String> targets =
        arguments.list("targets").stream().map(one -> String.valueOf(one.asText())).toList();
    List<Snapshot> all = context.snapshots(context.manager().guests(targets).first());
    return all == null || all.isEmpty() ? OwnSnapshot.NAME : all.getLast().name();
  }

  /**
   * Returns the runs named in the arguments. A run can also be identified by the id of its plan.
   */
  private List<Json> runs(Json.Obj arguments) {
    List<Json> runs = new ArrayList<>();
    for (Json target : arguments.list("targets")) {
      if (target.equals(Json.of("last"))) {
        for (Run run : new History(context.store()).latestFirst()) {
          return List.of(Json.of(run.id()));
        }
        throw new PivmException(
            ExitCode.FAILED, "Nothing to undo: PIVM hasn't changed anything yet.");
      }
      PlanRecord storedPlan = records.findAssistantPlan(String.valueOf(target.asText()));
      runs.add(
          storedPlan == null || storedPlan.run().isEmpty() ? target : Json.of(storedPlan.run()));
    }
    return runs;
  }

  private Instant now() {
    return time.now();
  }

  /** Returns why nothing can be planned now; null if planning is allowed. */
  private @Nullable ToolAnswer refusal() {
    return AssistantPolicy.of(records.store()).mode() == AssistantPolicy.Mode.OBSERVE
        ? right(
            "Assistants only have read access here. A person can change that: pivm assistant allow"
                + " propose")
        : null;
  }

  /** Refuses a request that wouldn't be allowed even with an approval. */
  static ToolAnswer right(String why) {
    return ToolAnswer.of("needs: right\n" + why).with(PlanData.needs(Needs.RIGHT));
  }

  private ToolAnswer plan(Json.Obj asked, Json.Obj resolved) throws InterruptedException {
    ToolAnswer refusal = refusal();
    if (refusal != null) {
      return refusal;
    }
    try (PlanDraft draft = PlanDraft.of(context.workspace(), resolved, caller)) {
      if (draft.isEmpty()) {
        return ToolAnswer.of(ToolPlanText.nothing(draft)).with(PlanData.needs(Needs.NOTHING));
      }
      String outside = status.outside(draft);
      if (!outside.isEmpty()) {
        return right(outside + " Nothing was planned. Tell the user.");
      }
      PlanRecord storedPlan =
          draft.keep(records, context.workspace(), asked, by(), callerRights.user().user(), now());
      return status.shown(draft, storedPlan);
    } catch (PivmException refused) {
      if (refused.exit() == ExitCode.NOT_PERMITTED) {
        return right(UntrustedText.sentence(String.join(" ", refused.lines()), context.seen()));
      }
      throw refused;
    }
  }
}
