package pivm.assistant;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.ClusterCopies;
import pivm.engine.answers.FollowsGit;
import pivm.engine.answers.UndoRights;
import pivm.engine.answers.kind.ObjectName;
import pivm.engine.answers.records.PlanQueries;
import pivm.engine.answers.records.RunQueries;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.guest.RollbackTarget;
import pivm.engine.kinds.guest.restore.BackupDate;
import pivm.engine.memory.observed.ObservedChange;
import pivm.engine.model.action.Action;
import pivm.engine.model.action.Parameter;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.orders.PlanDraft;
import pivm.engine.orders.PlanRuns;
import pivm.engine.orders.assistant.AssistantPolicy;
import pivm.engine.orders.edit.OpenSecret;
import pivm.engine.orders.edit.SecretEdits;
import pivm.engine.orders.inside.PathReturn;
import pivm.engine.orders.inside.PathSearch;
import pivm.engine.orders.records.StoredPlans;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.stored.Edit;
import pivm.engine.plan.stored.LaterStart;
import pivm.engine.plan.stored.Order;
import pivm.engine.plan.stored.OrderForm;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecord.Needs;
import pivm.engine.plan.stored.PlanRecord.State;
import pivm.engine.plan.stored.Task;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.SnapshotTree;
import pivm.engine.rails.backup.SafetyCopy;
import pivm.proxmox.TimeSource;
import pivm.proxmox.command.NodeCommand;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.json.Json;

/** The tools for planning. */
final class PlanTools {
  /** Some clients time out after a minute. */
  private static final Duration TIMEOUT = Duration.ofSeconds(45);

  private static final DateTimeFormatter MINUTE =
      DateTimeFormatter.ofPattern("yyyyMMdd_HHmm").withZone(ZoneOffset.UTC);

  private static final int MOST_ORDERS = 10;

  private final ToolContext context;
  private final ManagerCaller caller;
  private final TimeSource time;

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

    this.git = new GitPlans(context, caller, time);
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

  ToolAnswer change(Json.Obj arguments) throws InterruptedException {
    List<Order> before = before(arguments);
    Order asked = withOpenSecrets(OrderForm.read(arguments), before);
    PlanRecord same = same(before, asked);
    if (context.manager().ask(FollowsGit.NOW)) {
      List<String> resets =
          asked.edits().stream()
              .filter(edit -> edit.verb() == Edit.Verb.RESET_TO_GIT)
              .map(edit ->
                  NodeCommand.quoted(
                      edit.isOfGuests() ? edit.id() : ObjectName.of(edit).toString()))
              .toList();
      if (!resets.isEmpty()) {
        return right(
            "A reset has nothing to propose in git, and overwrites somebody's change. Ask the user to choose \"Reset to git\" on PIVM's page, or to run: pivm gitops reset "
                + String.join(" ", resets));
      }
      if (!before.isEmpty()) {
        throw Order.refused(
            "This cluster follows git, where a change is a proposal of its own. Leave out after.");
      }
      if (asked.options().oneByOne()) {
        throw Order.refused(
            "This cluster follows git, which applies a whole commit at once. Plan one"
                + " change per guest, and wait until it is applied before you plan the next.");
      }
      ToolAnswer refusal = refusal();
      return same != null
          ? status.show(same.id(), false)
          : refusal != null ? refusal : git.propose(asked, planned(), callerRights.user());
    }
    var completion = new RequestCompletion(context, planned());
    return plan(
        before,
        asked,
        same == null
            ? completion.withFileSystems(completion.changes(asked, before))
            : same.orders().getLast());
  }

  /**
   * Drops the values of secret fields from a call, before anything can quote or record them. With a
   * reference, an assistant could send one of the user's secrets to an address of its choice.
   */
  static Json.Obj withoutSecrets(Json.Obj arguments) {
    List<Json> changes = arguments.list("changes");
    return changes.isEmpty()
        ? arguments
        : arguments.with("changes", Json.array(changes, PlanTools::changeWithoutSecrets));
  }

  private static Json changeWithoutSecrets(Json given) {
    if (!(given instanceof Json.Obj change) || change.list("set").isEmpty()) {
      return given;
    }
    List<Json> words = new ArrayList<>();
    for (Json word : change.list("set")) {
      String text = Objects.toString(word.asText(), "");
      String left = OpenSecret.withoutValue(change.text("kind", ""), text);
      words.add(left.equals(text) ? word : Json.of(left));
    }
    return change.with("set", Json.array(words));
  }

  /** Leaves an order's secrets to its approver, or says how else a person sets them. */
  private Order withOpenSecrets(Order given, List<Order> before) throws InterruptedException {
    // A proposal is merged in git, where nobody can be asked.
    boolean asks = !context.manager().ask(FollowsGit.AT_ALL);
    Order order =
        asks ? given.with(given.edits().stream().map(OpenSecret::leftOpen).toList()) : given;
    for (Edit edit : order.edits()) {
      for (String word : edit.set()) {
        String way =
            SecretEdits.isSecret(edit.kind(), word) && !(asks && OpenSecret.canBeTyped(edit, word))
                ? SecretEdits.forPerson(edit)
                : null;
        if (way != null) {
          throw Order.refused(
              UntrustedText.value(Edit.field(word))
                  + " is a secret; don't ask for its value. "
                  + way);
        }
      }
    }
    // Earlier parts could delay it, or change where it goes.
    if (!OpenSecret.in(order).isEmpty() && (!before.isEmpty() || order.removesGuests())) {
      throw Order.refused(
          "This needs a secret, which the user types when they approve, so it is applied at once."
              + " Plan it without after, and without removing guests; other parts can follow it.");
    }
    return order;
  }

  /** Returns the orders of the plan that a call extends; empty if it makes a plan of its own. */
  private List<Order> before(Json.Obj arguments) {
    String id = arguments.text("after");
    if (id == null) {
      return List.of();
    }
    PlanRecord earlier = context.plan(id);
    if (earlier == null
        || !status.isOwn(earlier)
        || earlier.state() != State.OPEN
        || earlier.approved()
        || earlier.asked().request() != null) {
      throw Order.refused(
          "after: only an open plan of yours that isn't approved yet can be extended.");
    }
    if (earlier.orders().size() >= MOST_ORDERS) {
      throw Order.refused("after: a plan has at most " + MOST_ORDERS + " parts.");
    }
    return earlier.orders();
  }

  private Set<Integer> planned() throws InterruptedException {
    return context.manager().ask(PlanQueries.reservedVmids());
  }

  /**
   * Finds an open plan for the same request. On a cluster that follows git, the plan may belong to
   * another client.
   */
  private @Nullable PlanRecord same(List<Order> before, Order asked) {
    return context.manager().ask(PlanQueries.ofAssistants()).stream()
        .filter(one ->
            one.state() == State.PROPOSED || (one.state() == State.OPEN && status.isOwn(one)))
        .filter(one -> one.asked().equals(asked) && one.progress().done() == 0)
        .filter(one -> one.orders().subList(0, one.orders().size() - 1).equals(before))
        .findFirst()
        .orElse(null);
  }

  /** Closes this client's plans when they are no longer needed. */
  private ToolAnswer withdraw(Json.Obj arguments) {
    List<String> lines = new ArrayList<>();
    for (Json target : arguments.list("targets")) {
      String id = String.valueOf(target.asText());
      PlanRecord storedPlan = context.plan(id);
      if (storedPlan == null) {
        return PlanStatus.unknown(id);
      }
      if (storedPlan.state() == State.STALE) {
        lines.add("Plan " + storedPlan.id() + " has already ended. " + storedPlan.resultText());
        continue;
      }
      boolean done =
          status.isOwn(storedPlan)
              && context
                  .manager()
                  .carryOut(StoredPlans.end(storedPlan, "The assistant has withdrawn it."));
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
    Order asked = OrderForm.read(arguments);
    Task task = Objects.requireNonNull(asked.task());
    // "to" was always ignored where it meant nothing.
    for (Parameter parameter : Parameter.values()) {
      String field = parameter.field();
      if (arguments.has(field) && !field.equals("to") && !TaskSchema.takes(task.action(), field)) {
        throw Order.refused(
            "Only " + TaskSchema.tasksWith(field) + " accepts the \"" + field + "\" field.");
      }
    }
    List<Order> before = before(arguments);
    if (task.action() == Action.RESTART
        && before.stream()
            .flatMap(one -> one.edits().stream())
            .anyMatch(edit ->
                edit.verb() == Edit.Verb.CHANGE && edit.fields().contains(GuestConfig.RAW))) {
      throw Order.refused(
          "after: this restart wouldn't write the raw lines. Apply that plan first, then plan the restart.");
    }
    String at = arguments.text("at");
    if (at != null) {
      asked = LaterStart.schedule(asked, at, now());
    }
    PlanRecord same = same(before, asked);
    return plan(
        before, asked, same == null ? asked.with(completed(task)) : same.orders().getLast());
  }

  /** Returns the safety copy that a rollback goes to, unless a user's snapshot is newer. */
  private String newestWayBack(int vmid) throws InterruptedException {
    SafetyCopy copy =
        context.manager().ask(ClusterCopies.of(new TreeSet<>(List.of(vmid)))).wayBack(vmid);
    return SnapshotTree.latestFirst(Objects.requireNonNullElse(context.snapshots(vmid), List.of()))
        .stream()
        .takeWhile(one ->
            copy == null
                || (copy.form() == SafetyCopy.Form.BACKUP
                    ? copy.isBefore(one.taken())
                    : !copy.id().equals(one.name())))
        .filter(one -> !OwnSnapshot.isOrScheduled(vmid, one))
        .map(Snapshot::name)
        .findFirst()
        .orElse(copy == null ? OwnSnapshot.NAME : copy.id());
  }

  /** Fills in what may mean something else later, such as "yesterday" or the newest snapshot. */
  private Task completed(Task task) throws InterruptedException {
    String detail = task.detail();
    if (task.action() == Action.SNAPSHOT && detail.isEmpty()) {
      return task.with(Parameter.NEW_SNAPSHOT, "assistant_" + MINUTE.format(now()));
    }
    if (task.action() == Action.ROLL_BACK && detail.isEmpty()) {
      return task.with(
          Parameter.ROLLBACK_TARGET,
          newestWayBack(context.manager().guests(task.targets()).first()));
    }
    if (task.action() == Action.ROLL_BACK) {
      return withTarget(task);
    }
    String source = task.values().get(Parameter.SOURCE);
    if (source != null && !detail.isEmpty() && task.targets().size() == 1) {
      // Even whether a path exists is only for a user who may read it.
      var search =
          new PathSearch(
              context.manager().guest(task.targets().getFirst()), detail, source, null, _ -> {});
      var viewer = new Visibility(callerRights.user().rights());
      return task.with(
          Parameter.SOURCE,
          context.manager().ask(new PathReturn(search, true), viewer).source().name());
    }
    if (task.values().containsKey(Parameter.BACKUP) && !detail.contains(":backup/")) {
      try {
        return task.with(
            Parameter.BACKUP_TIME,
            BackupDate.end(detail, now().atZone(ZoneId.systemDefault())).toString());
      } catch (IllegalArgumentException wrong) {
        throw Order.refused("to: " + wrong.getMessage() + ".");
      }
    }
    return task.action() == Action.UNDO
        ? task.on(task.targets().stream().map(this::run).toList())
        : task;
  }

  /** Replaces a rollback's time with the snapshot that it means now. */
  private Task withTarget(Task task) throws InterruptedException {
    SortedSet<Integer> vmids = context.manager().guests(task.targets());
    if (vmids.isEmpty()) {
      return task;
    }
    int vmid = vmids.first();
    RollbackTarget target;
    try {
      target =
          context
              .manager()
              .ask(ClusterCopies.of(new TreeSet<>(List.of(vmid))))
              .target(vmid, task.detail(), context.dates());
    } catch (IllegalArgumentException wrong) {
      throw Order.refused("to: " + wrong.getMessage() + ".");
    }
    if (target.asked() == null) {
      return task;
    }
    if (vmids.size() > 1) {
      throw Order.refused(
          "to: a time means another snapshot for each guest; roll them back one by one.");
    }
    return task.with(Parameter.ROLLBACK_TARGET, target.id())
        .with(Parameter.BACKUP_TIME, target.asked().toString());
  }

  /** Returns the run that a target names. A run can also be identified by the id of its plan. */
  private String run(String target) {
    if (ObservedChange.isId(target)
        && !context
            .manager()
            .records()
            .ask(RunQueries.mayUndo(target), new Visibility(callerRights.user().rights()))) {
      throw Order.refused(UndoRights.REFUSAL);
    }
    if (target.equals("last")) {
      return context.manager().ask(RunQueries.names(1)).stream()
          .findFirst()
          .orElseThrow(() ->
              new PivmException(
                  ExitCode.FAILED, "Nothing to undo: PIVM hasn't changed anything yet."));
    }
    PlanRecord storedPlan = context.plan(target);
    List<String> runs = storedPlan == null ? List.of() : storedPlan.progress().runs();
    if (storedPlan != null && runs.isEmpty()) {
      throw Order.refused("That plan has made no run, so there is nothing to undo.");
    }
    if (runs.size() > 1 && !runs.contains(target)) {
      throw Order.refused(
          "That plan had several runs. Undo them one by one: "
              + String.join(", ", runs.reversed())
              + ".");
    }
    return runs.size() == 1 ? runs.getFirst() : target;
  }

  private Instant now() {
    return time.now();
  }

  /** Returns why nothing can be planned now; null if planning is allowed. */
  private @Nullable ToolAnswer refusal() {
    return context.manager().ask(AssistantPolicy.STORED).mode() == AssistantPolicy.Mode.OBSERVE
        ? right(
            "Assistants only have read access here. A person can change that: pivm assistant allow"
                + " propose")
        : null;
  }

  /** Refuses a request that wouldn't be allowed even with an approval. */
  static ToolAnswer right(String why) {
    return ToolAnswer.of("needs: right\n" + why).with(PlanData.needs(Needs.RIGHT));
  }

  private ToolAnswer plan(List<Order> before, Order asked, Order order)
      throws InterruptedException {
    ToolAnswer refusal = refusal();
    if (refusal != null) {
      return refusal;
    }
    List<Order> orders = new ArrayList<>(before);
    orders.add(before.isEmpty() ? order : order.after(before.getLast()));
    try (PlanDraft draft = PlanDraft.of(context.workspace(), orders, caller)) {
      if (draft.orders().getLast().isEmpty()) {
        return ToolAnswer.of(ToolPlanText.nothing(draft.orders().getLast()))
            .with(PlanData.needs(Needs.NOTHING));
      }
      String outside = draft.outside(callerRights.user());
      if (!outside.isEmpty()) {
        return right(outside + " Nothing was planned. Tell the user.");
      }
      PlanRecord storedPlan = draft.keep(context.workspace(), asked, callerRights.user().user());
      return status.shown(draft, storedPlan);
    } catch (PivmException refused) {
      if (refused.exit() == ExitCode.NOT_PERMITTED) {
        return right(UntrustedText.sentence(String.join(" ", refused.lines()), context.seen()));
      }
      throw refused;
    }
  }
}
