package pivm.engine.orders;

import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.OwnLogin;
import pivm.engine.model.inside.UnconfirmedValues;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.ObjectSecret;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.orders.apply.InsideConfirmation;
import pivm.engine.orders.assistant.ApprovalNeed;
import pivm.engine.orders.assistant.AssistantGate;
import pivm.engine.orders.assistant.UserRights;
import pivm.engine.orders.edit.RequestedChanges;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.plan.result.Finished;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.plan.stored.Order;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.plan.stored.PlanRecord.Needs;
import pivm.engine.plan.stored.PlanRecord.State;
import pivm.engine.plan.stored.PlanRecords;
import pivm.engine.report.NameList;
import pivm.engine.report.PrintableText;
import pivm.engine.request.Request;
import pivm.engine.request.RequestParts;
import pivm.engine.store.Store;
import pivm.proxmox.ProxmoxException;

/**
 * Runs a stored plan on behalf of whoever requested it. The plan stays open while it waits for its
 * turn, and is checked once it has the turn, so an approval is only used up by the work itself.
 */
public final class PlanRun {
  private static final int MOST_NAMED = 8;

  private final ClusterManager manager;
  private final PlanRecords records;
  private final RunObserver observer;
  private volatile WatchedRun watched;
  private volatile @Nullable String failure;
  private @Nullable OwnLogin login;
  private Map<ObjectSecret, SecretReference> typed = Map.of();

  /**
   * @param given only provides the workspace and the store
   */
  public PlanRun(Manager given, RunObserver observer) {
    ClusterManager manager = ClusterManager.of(given);
    this.manager = manager;
    this.records = new PlanRecords(manager.context().store());
    this.observer = observer;
    this.watched = new WatchedRun(observer);
  }

  /** Returns the error that kept an order from starting; its plan is still open then. */
  @Nullable String failure() {
    return failure;
  }

  /** Follows the order that is waiting or running. */
  WatchedRun watched() {
    return watched;
  }

  /**
   * Runs the orders whose time has come, and waits for them. If the plan can no longer run, it is
   * marked as expired and the reason is recorded.
   *
   * @return false if another process has started or ended the plan, or this one is being stopped
   * @throws PivmException if Proxmox can't be reached; the plan then stays open
   */
  public boolean run(PlanRecord plan) throws InterruptedException {
    try (Store.Held _ =
        manager.awaitTurn("plan " + plan.id() + " of " + plan.actor().displayName(), watched)) {
      boolean handled = false;
      for (int order = plan.progress().done(); ; order++) {
        PlanRecord now = records.current(plan);
        if (now.state() != State.OPEN
            || now.progress().done() != order
            || now.order().startOr(Instant.EPOCH).isAfter(now())
            || observer.stop().stopping()) {
          return handled;
        }
        watched = new WatchedRun(observer);
        handled |= runOrder(now);
      }
    } catch (PivmException stopped) {
      if (observer.stop().stopping()) {
        return false;
      }
      throw stopped;
    }
  }

  /**
   * Runs a plan that a person has just approved, and sends its changes to access with their login.
   * The approval ends with this run, unless the rest of the plan has a start time.
   *
   * @return the plan afterwards
   * @throws PivmException if the plan wasn't applied in full
   */
  public PlanRecord runInPerson(PlanRecord plan, OwnLogin approver) throws InterruptedException {
    return runInPerson(plan, approver, Map.of());
  }

  /**
   * Does the same with the secrets that the person has typed.
   *
   * @param approver null if no change needs their login
   * @param secrets the encrypted values of the plan's open secrets
   */
  public PlanRecord runInPerson(
      PlanRecord plan, @Nullable OwnLogin approver, Map<ObjectSecret, SecretReference> secrets)
      throws InterruptedException {
    login = approver;
    typed = secrets;
    try {
      run(plan);
    } finally {
      login = null;
      typed = Map.of();
      if (!records.current(plan).isScheduled()) {
        records.withdrawApproval(plan);
      }
    }
    PlanRecord after = records.current(plan);
    if (after.state() != State.DONE && !after.isScheduled()) {
      String why =
          after.state() == State.OPEN
              ? "needs a new approval. " + Objects.toString(failure, "")
              : "was not applied in full. " + after.resultText();
      throw new PivmException(
          ExitCode.FAILED, ("Plan " + plan.id() + " " + why).strip().lines().toList(), null);
    }
    return after;
  }

  private Instant now() {
    return manager.time().now();
  }

  private boolean runOrder(PlanRecord plan) throws InterruptedException {
    String missed = plan.isScheduled() ? ScheduledPlans.missed(manager, plan, now()) : null;
    if (missed != null) {
      return records.miss(plan, missed);
    }
    SortedMap<Integer, String> offline = offline(plan);

    if (!offline.isEmpty()
        && (!plan.isAtLastOrder()
            || offline.size() == plan.progress().grant().effect().objects().size())) {
      return delay(plan, sentence(offline));
    }
    PlanDraft draft;
    try {
      draft = PlanDraft.of(manager, plan, login, typed);
    } catch (PivmException impossible) {
      if (impossible.exit() == ExitCode.UNREACHABLE) {
        throw impossible;
      }
      return records.expire(plan, PrintableText.line(impossible.lines().getFirst()));
    }
    try (draft) {
      String changed = draft.whyChanged(plan);
      String lost =
          changed != null
              ? changed
              : UserRights.lost(plan, draft::forbidden, manager.connection().proxmox(), now());
      if (lost != null) {
        return records.expire(plan, PrintableText.line(lost));
      }
      ApprovalNeed need = draft.need(plan);
      if (need.needs() != Needs.NOTHING) {
        String why = PrintableText.line(need.why());
        if (plan.isScheduled()
            && need.needs() == Needs.RETRY
            && plan.awaitsOwnStart()
            && draft.next().mayClearUp()) {
          return delay(plan, why);
        }
        if (login != null || !typed.isEmpty()) {
          failure = why;
        }
        return plan.isScheduled() && records.expire(plan, why);
      }
      if (!AssistantGate.begin(records, plan, draft.grants(plan), now())) {
        return false;
      }
      end(plan, draft.next(), carryOut(draft, plan), offline);
      return true;
    }
  }

  /** Stores an order's result. The approval stays for the guests that were locked or offline. */
  private void end(
      PlanRecord plan, OrderDraft order, RunWords words, SortedMap<Integer, String> offline) {
    boolean locked = !words.locked().isEmpty() && (!plan.isScheduled() || plan.awaitsOwnStart());
    boolean done = words.state() == State.DONE;
    var rest = new TreeSet<>(offline.keySet());
    rest.addAll(words.locked());
    PreparedPlan ran = order.prepared();
    if (locked && words.untouched()) {
      failure = words.told().replace('\n', ' ');
      records.end(plan, State.OPEN, "", plan.progress().done() == 0 ? words.told() : "");
    } else if ((done || locked)
        && plan.isScheduled()
        && plan.isAtLastOrder()
        && !rest.isEmpty()
        && ran != null
        && order.adapts()
        && RequestParts.only(ran.request(), rest) != null) {
      records.reopen(
          plan,
          rest,
          words.run(),
          words.told()
              + "\n"
              + (offline.isEmpty() ? "" : sentence(offline) + " ")
              + "The plan stays scheduled for them.");
    } else {
      boolean unsafe = done && !plan.isAtLastOrder() && order.missesSafeguards();
      records.end(
          plan,
          unsafe ? State.FAILED : words.state(),
          words.run(),
          words.told(),
          words.fulfilment());
    }
  }

  private static String sentence(SortedMap<Integer, String> offline) {
    return "Offline: " + NameList.some(List.copyOf(offline.values()), MOST_NAMED) + ".";
  }

  /** Leaves a scheduled plan open, so that it is tried again until it is too late. */
  private boolean delay(PlanRecord plan, String why) {
    records.recordDelay(plan, why);
    failure = why;
    return false;
  }

  /**
   * Names the guests of a scheduled plan whose nodes don't answer, and for which it waits. Orders
   * that follow at once don't wait: they may have to start what the first has stopped.
   */
  private SortedMap<Integer, String> offline(PlanRecord plan) {
    var offline = new TreeMap<Integer, String>();
    if (plan.isScheduled() && plan.awaitsOwnStart() && !plan.progress().grants().isEmpty()) {
      SortedSet<Integer> guests = plan.progress().grant().effect().guests();
      Inventory seen = manager.connection().observer().observe(guests);
      for (int vmid : guests) {
        ObservedGuest guest = seen.guest(vmid);
        if (guest != null && (!seen.online(guest.node()) || guest.config() == null)) {
          offline.put(vmid, vmid + " on " + guest.node());
        }
      }
    }
    return offline;
  }

  private RunWords carryOut(PlanDraft draft, PlanRecord plan) {

    RunWords words;
    try {

      words = apply(plan, draft.next(), draft.runner(plan));
    } catch (PivmException | ProxmoxException | UncheckedIOException refused) {
      String why = String.valueOf(refused.getMessage()).lines().findFirst().orElse("");
      words = RunWords.failed(why, watched);
      if (words.run().isEmpty()) {
        failure = why;
        words = new RunWords(State.OPEN, "", "", true);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      words = RunWords.failed("it was interrupted.", watched);
    }

    return words;
  }

  /** Compares an earlier order with the cluster, and then with the inside of its guests. */
  private static RunWords compared(
      RunWords words, Order earlier, ApplyOutcome last, ClusterManager own)
      throws InterruptedException {
    List<String> unmet = UnmetChanges.now(earlier, own);
    if (!unmet.isEmpty()) {
      return words.comparing(unmet);
    }
    UnconfirmedValues inside;
    try {
      inside =
          new InsideConfirmation(own.context())
              .ofEarlier(RequestedChanges.fields(earlier.edits(), RequestedFields.NONE), last);
    } catch (ProxmoxException unread) {
      // The run itself has succeeded.
      return words.comparing(List.of(UnmetChanges.UNKNOWN + "the guests couldn't be read again."));
    }
    return words
        .storing(inside)
        .comparing(inside.lacking().stream().map(one -> UnmetChanges.MARK + one).toList());
  }

  private RunWords apply(PlanRecord plan, OrderDraft draft, ManagerCaller caller)
      throws InterruptedException {
    PreparedPlan prepared = draft.prepared();
    EditRun edit = draft.edit();
    if (prepared == null) {
      Optional.ofNullable(edit).ifPresent(EditRun::declare);
      return new RunWords(State.DONE, "", RunWords.ONLY_MANIFESTS, false);
    }
    Request request = prepared.request();
    watched.restrictTo(draft, plan, login);
    try (ClusterManager own = ClusterManager.open(draft.manifests(), caller)) {
      Instant began = now();
      ApplyOutcome outcome = own.apply(edit, request, List.of(), watched);
      if (draft.order().isScheduled() && InterruptedPlans.rebootsThisNode(outcome, own)) {
        return new RunWords(
            State.RUNNING,
            watched.run(),
            "The run continues after PIVM's node has restarted.",
            false);
      }
      ApplyOutcome.requireWritten(outcome.finished());
      int done = plan.progress().done();
      RunWords words =
          RunWords.of(
                  draft.order(), outcome, watched, own.declared(), plan.comparedAfter(done) > done)
              .with(
                  outcome.finished().stream()
                      .filter(one -> !(one instanceof Finished.Written))
                      .map(one -> PrintableText.line(one.sentence()))
                      .toList())
              .leavingOut(draft.leftOut())
              .lacking(UnmetChanges.rawLines(outcome.prepared(), own));
      for (int earlier = 0; earlier < done && words.state() == State.DONE; earlier++) {
        if (plan.comparedAfter(earlier) == done) {
          words = compared(words, plan.orders().get(earlier), outcome, own);
        }
      }
      return request instanceof Request.Rehearse rehearsal
          ? words.withRehearsals(rehearsal, own.context().store(), began)
          : words.with(UpdateWords.of(outcome, own, began));
    }
  }
}
