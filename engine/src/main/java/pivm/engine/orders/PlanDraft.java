package pivm.engine.orders;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.Query;
import pivm.engine.connect.OwnLogin;
import pivm.engine.manifests.Workspace;
import pivm.engine.migration.FormerPlans;
import pivm.engine.model.action.Action;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.manifest.ObjectSecret;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.plan.Step;
import pivm.engine.orders.assistant.ApprovalNeed;
import pivm.engine.orders.assistant.AssistantPolicy;
import pivm.engine.orders.assistant.UserRights;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.PlanApprovals;
import pivm.engine.plan.books.AnswerStore;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.plan.stored.Order;
import pivm.engine.plan.stored.OrderForm;
import pivm.engine.plan.stored.PlanEffect;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecord.Grant;
import pivm.engine.plan.stored.PlanRecords;
import pivm.engine.plan.stored.Task;
import pivm.engine.plan.stored.WindowRestarts;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Question;
import pivm.engine.report.NameList;
import pivm.engine.report.PrintableText;
import pivm.engine.run.history.History;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.engine.store.Store;

/** Shows what the remaining orders of a plan would do right now. Nothing is changed yet. */
public final class PlanDraft implements AutoCloseable {

  private static final int DIGITS = 6;
  private static final int MOST_NAMED = 8;

  private final ManagerCaller caller;
  private final List<OrderDraft> orders = new ArrayList<>();

  private final Map<ObjectSecret, SecretReference> typed;

  private PlanDraft(ManagerCaller caller, Map<ObjectSecret, SecretReference> typed) {
    this.typed = typed;
    this.caller = caller;
  }

  /**
   * Plans new orders.
   *
   * @throws PivmException if one can't be declared or planned
   */
  public static PlanDraft of(Workspace workspace, List<Order> orders, ManagerCaller caller)
      throws InterruptedException {
    return new PlanDraft(caller, Map.of()).planned(workspace, orders, 0, null);
  }

  /**
   * Plans a stored plan again. This is done on behalf of whoever requested it, because the safety
   * rails are stricter for assistants than for a person's own plans.
   *
   * @throws PivmException if it can't be declared or planned
   */
  public static Query<PlanDraft> of(PlanRecord plan) {
    return (cluster, _) -> of(cluster, plan, null, Map.of());
  }

  /**
   * @param login counts if it is the approver's
   * @param typed the encrypted values of the plan's open secrets
   */
  static PlanDraft of(
      ClusterSession manager,
      PlanRecord plan,
      @Nullable OwnLogin login,
      Map<ObjectSecret, SecretReference> typed)
      throws InterruptedException {
    boolean present = login != null && login.person().user().equals(plan.approver());
    // The later orders of an approved plan are checked when their turn comes.
    int end = plan.approved() ? plan.progress().done() + 1 : plan.orders().size();
    return of(
        manager,
        plan,
        end,
        answers(manager.context().store(), plan).stream()
            .map(one -> present && !one.inWindow() ? one.inPerson() : one)
            .toList(),
        typed);
  }

  /** Plans all remaining orders of a stored plan, so that a person can review them. */
  public static PlanDraft toApprove(ClusterSession manager, PlanRecord plan)
      throws InterruptedException {
    return of(manager, plan, plan.orders().size(), List.of(), Map.of());
  }

  /**
   * Plans a stored plan again with the secrets that its approver has typed. This is the draft to
   * approve; the caller closes it.
   *
   * @param typed their encrypted values
   * @throws PivmException if the plan is no longer the one that this draft has shown
   */
  public PlanDraft withSecrets(
      Manager given, PlanRecord plan, Map<ObjectSecret, SecretReference> typed)
      throws InterruptedException {
    ClusterManager manager = ClusterManager.of(given);
    PlanDraft filled = of(manager, plan, plan.orders().size(), List.of(), typed);
    boolean same = false;
    // The secrets change the fingerprints, so those are compared without them.
    try (PlanDraft again = toApprove(manager, plan)) {
      same =
          again.id(plan.user()).equals(id(plan.user()))
              && again.questions().equals(questions())
              && filled.next().secrets().equals(next().secrets());
    } finally {
      if (!same) {
        filled.close();
      }
    }
    if (!same) {
      throw new PivmException(
          ExitCode.FAILED,
          "Plan " + plan.id() + " has changed since it was shown. Nothing was approved.");
    }
    return filled;
  }

  private List<String> questions() {
    return prepared().stream()
        .flatMap(one -> one.planned().questions().stream())
        .map(Question::key)
        .toList();
  }

  private static PlanDraft of(
      ClusterSession manager,
      PlanRecord plan,
      int end,
      List<Answer> answers,
      Map<ObjectSecret, SecretReference> typed)
      throws InterruptedException {
    int done = plan.progress().done();
    List<Order> rest = plan.orders().subList(done, end);
    var caller =
        new ManagerCaller(
            plan.actor(), manager.context().settings().version(), NetworkConfirmation.NOBODY);
    return new PlanDraft(caller.with(answers), typed)
        .planned(plan.workspace(manager.workspace()), rest, done, grant(plan));
  }

  private static List<Answer> answers(Store store, PlanRecord plan) {
    List<Grant> grants = plan.progress().grants();
    return !plan.approved()
        ? List.of()
        : grants.isEmpty()
            ? FormerPlans.answers(store, plan.id()).stream().map(AnswerStore::approval).toList()
            : plan.progress().grant().answers();
  }

  /** Returns what the next order may do; null if only the plan's id says that. */
  private static @Nullable Grant grant(PlanRecord plan) {
    return plan.progress().grants().isEmpty() ? null : plan.progress().grant();
  }

  private PlanDraft planned(Workspace workspace, List<Order> rest, int done, @Nullable Grant grant)
      throws InterruptedException {
    boolean planned = false;
    try {
      // Whatever starts a plan later has no personal token, so the plan mustn't count on it.
      Workspace acting =
          rest.stream().anyMatch(Order::isScheduled) ? workspace.limited() : workspace;
      var created = new TreeSet<Integer>();
      for (Order order : rest) {
        var draft = new OrderDraft(acting, order, done + orders.size() > 0, caller, typed);
        orders.add(draft);
        List<Integer> awaited = awaited(order, created);
        if (awaited.isEmpty()) {
          draft.plan(orders.size() == 1 ? grant : null);
        } else {
          draft.defer(awaited);
        }
        created.addAll(created(draft.prepared()));
      }
      planned = true;
      return this;
    } finally {
      if (!planned) {
        close();
      }
    }
  }

  private static List<Integer> created(@Nullable PreparedPlan prepared) {
    return prepared == null
        ? List.of()
        : prepared.planned().plan().steps().stream()
            .filter(
                step -> step.onGuest() && prepared.planned().inventory().guest(step.vmid()) == null)
            .map(Step::vmid)
            .toList();
  }

  /** Returns an order's targets if earlier orders create them. */
  private static List<Integer> awaited(Order order, SortedSet<Integer> created) {
    Task task = order.task();
    List<String> targets = task != null ? task.targets() : List.of();
    List<Integer> awaited =
        created.stream().filter(vmid -> targets.contains(vmid.toString())).toList();
    if (!awaited.isEmpty()
        && (awaited.size() < targets.size() || !order.is(Action.Trait.SCHEDULABLE))) {
      throw Order.refused(
          "Guest "
              + awaited.getFirst()
              + " doesn't exist yet, so this can't be planned. Plan it once the guest exists.");
    }
    return awaited;
  }

  /** Returns the drafts of the orders, the next one first. */
  public List<OrderDraft> orders() {
    return Collections.unmodifiableList(orders);
  }

  public OrderDraft next() {
    return orders.getFirst();
  }

  /** Returns the plans for the cluster. */
  public List<PreparedPlan> prepared() {
    return orders.stream().map(OrderDraft::prepared).filter(Objects::nonNull).toList();
  }

  /**
   * Returns an id that stays the same as long as the plan makes the same changes for the same
   * client.
   */
  public String id(String user) {
    var hash = new TextDigest().add(caller.actor().label()).add(user);
    orders.forEach(
        one -> hash.add(OrderForm.text(one.order())).add(one.effect().objects().toString()));
    return hash.hex(DIGITS);
  }

  /**
   * Stores the plan under its id.
   *
   * @param asked the last order as it was given
   * @param user the user whose rights an assistant has; empty for PIVM's own
   */
  public PlanRecord keep(Workspace workspace, Order asked, String user) {
    List<Order> all = orders.stream().map(OrderDraft::order).toList();
    return records()
        .keep(PlanRecord.of(id(user), asked, all, workspace, caller.actor(), user, now()));
  }

  private PipelineContext context() {
    return next().manager().context();
  }

  private PlanRecords records() {
    return new PlanRecords(context().store());
  }

  private Instant now() {
    return context().time().now();
  }

  /** Explains why a stored plan can no longer be applied; null if it still can. */
  public @Nullable String whyChanged(PlanRecord plan) {
    if (plan.isExpired(now())) {
      return "It is older than " + Answer.VALID.toDays() + " days.";
    }
    PreparedPlan prepared = next().prepared();
    if (prepared != null && !next().adapts()) {
      for (Question asked : prepared.planned().reviewed().openConfirmations()) {
        if (caller.approvals().stream().anyMatch(one -> one.isForEarlierGuest(asked))) {
          return "Since the approval, " + asked.subject() + " has been re-created or restored.";
        }
      }
    }
    // An approval covers the typed secrets, which only the approver's own run has.
    Grant grant = next().lacksSecrets() ? null : grant(plan);
    if (next().lacksSecrets() && orders.size() < plan.orders().size()) {
      return null;
    }
    SortedSet<String> beyond = grant == null ? null : next().effect().beyond(grant.effect());
    if (beyond == null ? hasId(plan) : beyond.isEmpty()) {
      return null;
    }
    if (prepared == null) {
      return "The manifest has been edited since the plan was made.";
    }
    return beyond != null
            && next().depth() == PlanEffect.Depth.IDENTITY
            && !WindowRestarts.includes(plan)
        ? "It would now affect guests or nodes that weren't in the approved plan, or have been replaced since: "
            + NameList.some(List.copyOf(beyond), MOST_NAMED)
            + "."
        : PlanChanges.since(plan.at(), prepared.planned().plan(), new History(context().store()));
  }

  private boolean hasId(PlanRecord plan) {
    if (plan.asked().request() != null) {
      return plan.trackedId(prepared().getFirst().planned().plan().id()).equals(plan.id())
          || (plan.asked().isScheduled() && id(plan.user()).equals(plan.id()));
    }
    return id(plan.user()).equals(plan.id())
        || FormerPlans.hasId(
            context().store(), plan.id(), plan.by() + "\n" + plan.user(), this::formerEffects);
  }

  private List<String> formerEffects() {
    PreparedPlan next = next().prepared();
    return next == null
        ? List.of("\n" + String.join("\n", next().editedBefore().values()))
        : FormerPlans.effects(
            next().order()::is, next.planned().plan(), next.planned().inventory());
  }

  /** Returns what the plan needs before it can be applied. */
  public ApprovalNeed need(PlanRecord plan) {
    List<Question> implied = implied(plan);
    List<ApprovalNeed> needs = new ArrayList<>();
    for (OrderDraft order : orders) {
      PreparedPlan prepared = order.prepared();
      boolean asks =
          prepared != null
              && !order.adapts()
              && !implied.containsAll(prepared.planned().reviewed().openConfirmations());
      // An earlier order may remove what blocks a later one.
      boolean next = needs.isEmpty();
      ApprovalNeed need =
          ApprovalNeed.of(order.order(), prepared, plan, asks, next, records(), now());
      boolean invites =
          need.needs() == PlanRecord.Needs.PERSON || need.needs() == PlanRecord.Needs.NOTHING;
      if (invites
          && next
          && prepared != null
          && !plan.approved()
          && plan.actor() instanceof Actor.Assistant) {
        // An approval would write entries to git that can't take effect.
        List<String> impossible = new UnmetChanges(order.order(), prepared.planned()).impossible();
        if (!impossible.isEmpty()) {
          need =
              new ApprovalNeed(
                  PlanRecord.Needs.RETRY,
                  String.join(". ", impossible) + ".",
                  ApprovalNeed.Cause.IN_PLAN);
        }
      }
      if (order.lacksSecrets()) {
        need = need.withOpenSecrets(order.order(), plan, records());
      }
      String edited =
          need.needs() == PlanRecord.Needs.NOTHING && !plan.approved()
              ? order.fieldForPerson()
              : null;
      needs.add(
          edited == null
              ? need
              : new ApprovalNeed(
                  PlanRecord.Needs.PERSON,
                  "What git declares as " + edited + " needs a person's decision."));
    }
    return ApprovalNeed.ofAll(needs);
  }

  /** Says why an approval wouldn't let the plan run; null if it would. */
  public @Nullable String whyBlocked(PlanRecord plan) {
    ApprovalNeed need = need(plan);
    return need.needs() == PlanRecord.Needs.RETRY ? PrintableText.line(need.why()) : null;
  }

  private List<Question> implied(PlanRecord plan) {
    Grant grant = grant(plan);
    return grant == null || !plan.approved()
        ? List.of()
        : next().implied(grant, plan.orders().subList(0, plan.progress().done()));
  }

  /** Returns the caller for the run of the next order, with all answers that the approval gives. */
  ManagerCaller runner(PlanRecord plan) {
    var answers = new ArrayList<>(caller.approvals());
    implied(plan)
        .forEach(one -> answers.add(Answer.approval(one, new Actor.Human(plan.approver()), now())));
    return caller.with(answers).inTurn();
  }

  /** Returns what each order of a plan that hasn't changed may do. */
  List<Grant> grants(PlanRecord plan) {
    return plan.progress().grants().isEmpty()
        ? orders.stream().map(one -> new Grant(one.effect(), caller.approvals())).toList()
        : plan.progress().grants();
  }

  /**
   * Approves the plan as it was shown, under the same rules as any other plan.
   *
   * @param plan the record that the draft was made from
   * @param answers the answers, as {@link PlanApprovals#approve} takes them
   * @return false if the plan is no longer open; nothing is stored then
   * @throws IllegalArgumentException if the actor is not a person, or an answer is missing
   */
  public boolean approve(PlanRecord plan, Actor actor, List<Answer> answers) {
    var grants = new ArrayList<>(plan.progress().grants().subList(0, plan.progress().done()));
    for (OrderDraft order : orders) {
      Instant from = order.order().startOr(now());
      PreparedPlan shown = order.prepared();
      grants.add(
          new Grant(
              order.effect(),
              shown != null
                  ? PlanApprovals.approvals(shown.planned().questions(), answers, actor, from)
                  : List.of()));
    }
    if (!records().approve(plan, actor, grants)) {
      return false;
    }
    prepared().forEach(shown -> next().manager().approvals().approveReserved(shown, actor));
    return true;
  }

  @Override
  public void close() {
    orders.forEach(OrderDraft::close);
  }

  /**
   * Says why an assistant's plan would be refused even with an approval, because of a limit or its
   * user's rights; empty if an approval would be enough.
   */
  public String outside(UserRights user) {
    AssistantPolicy policy = AssistantPolicy.of(context().store());
    return orders.stream()
        .map(one ->
            ApprovalNeed.outside(
                policy, one.order(), one.prepared() == null ? null : one.prepared().planned()))
        .filter(Objects::nonNull)
        .findFirst()
        .orElseGet(() -> forbidden(user));
  }

  /** Returns the reason why a user isn't allowed to apply the plan; empty if the user is. */
  public String forbidden(UserRights user) {
    return orders().stream()
        .map(one -> one.forbidden(user))
        .filter(why -> !why.isEmpty())
        .findFirst()
        .orElse("");
  }

  public static Query<PlanDraft> toApprove(PlanRecord plan) {
    return (cluster, _) -> toApprove(cluster, plan);
  }
}
