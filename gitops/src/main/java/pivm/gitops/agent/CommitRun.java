package pivm.gitops.agent;

import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.kinds.guest.EntryErrors;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.orders.Decision;
import pivm.engine.orders.KeepSnapshots;
import pivm.engine.orders.Manager;
import pivm.engine.orders.Resumption;
import pivm.engine.orders.RunObserver;
import pivm.engine.orders.ScheduledPlans;
import pivm.engine.orders.apply.CausingCommit;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.books.ClusterZone;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.rails.Actor;
import pivm.engine.rails.MaintenanceTime;
import pivm.engine.rails.Question;
import pivm.engine.rails.WindowState;
import pivm.engine.report.DateText;
import pivm.engine.request.Request;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.progress.RunEventListener;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.workers.network.NetworkConfirmation;
import pivm.engine.store.Store;
import pivm.gitops.git.Commit;
import pivm.gitops.git.GitException;
import pivm.gitops.git.RepositoryMirror;
import pivm.gitops.reason.GuestReasons;
import pivm.gitops.reason.ReasonFinder;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;

/**
 * Applies commits, or parts of them, within the maintenance window.
 *
 * @param settings the agent's settings
 * @param store the cluster's store
 * @param version PIVM's version, for the record
 * @param events receives the events of runs
 * @param atOnce true if a person asked not to wait for the window
 * @param lastCheck gives the check that precedes a run for a commit
 */
record CommitRun(
    Workspace settings,
    Store store,
    String version,
    TimeSource time,
    RunEventListener events,
    boolean atOnce,
    Function<Commit, UnattendedClient.LastCheck> lastCheck) {

  ManagerCaller caller(Commit commit) {
    return new ManagerCaller(
        new Actor.Commit(commit.shortId(), commit.requested()),
        version,
        NetworkConfirmation.NOBODY);
  }

  private ManagerCaller ownCaller() {
    return new ManagerCaller(new Actor.Timer("git agent"), version, NetworkConfirmation.NOBODY);
  }

  private Request.Reconcile request(RequestedFields fields) {
    return CommitWork.request(fields, settings);
  }

  /**
   * Finds the errors in a commit's manifests that only show up when the manifests are compared with
   * the cluster.
   *
   * @param before the manifests of the applied commit; null for none
   * @return null if the check passed; if the cluster couldn't be read, a state in which the commit
   *     is waiting
   * @throws CommitRefusal if there is an error
   */
  @Nullable AgentState check(
      CommitTree tree, @Nullable DesiredState before, DesiredState now, AgentState state)
      throws CommitRefusal, InterruptedException {
    SortedSet<Integer> possible = EntryErrors.possible(before, now);
    if (possible.isEmpty()) {
      return null;
    }
    try (Manager manager = Manager.open(tree.workspace(), caller(tree.commit()))) {
      tree.check(before, now, manager.ask(InventoryQuery.of(possible)));
      return null;
    } catch (PivmException | ProxmoxException refused) {
      return refused(tree.commit(), state, refused);
    }
  }

  /**
   * @param delta the part to apply
   */
  AgentState apply(
      CommitTree tree, RequestedFields delta, AgentState state, ShutdownSignal shutdown)
      throws InterruptedException {
    Commit commit = tree.commit();
    if (delta.isEmpty()) {
      SyncStatus nothing =
          status(SyncStatus.State.APPLIED, "Commit " + commit.title() + " changes nothing here.");
      return state.untouched(commit.id(), nothing, time.now());
    }
    return mayRun() ? run(tree, delta, state, shutdown) : schedule(tree, delta, state, window());
  }

  /** False if commits have to wait for the maintenance window. */
  boolean mayRun() {
    return atOnce
        || settings.settings().railPolicy().maintenanceWindow() == null
        || window().open();
  }

  private WindowState window() {
    RailPolicy.MaintenanceWindow set = settings.settings().railPolicy().maintenanceWindow();
    return MaintenanceTime.at(set, time.now(), zone());
  }

  /** Each plan renews the known zone, so an idle check needs no connection. */
  private ZoneId zone() {
    ZoneId known = ClusterZone.known(store);
    if (known != null) {
      return known;
    }
    try (Manager manager = Manager.open(settings, ownCaller())) {
      return manager.ask(CommitWork.ZONE);
    } catch (PivmException | ProxmoxException away) {
      // The planning step that follows will report the cause.
      return ZoneId.systemDefault();
    }
  }

  /**
   * Rolls back guests that were left broken when a run was killed, and retries until the rollback
   * succeeds.
   */
  void settle(CommitTree tree, ShutdownSignal shutdown) throws InterruptedException {
    try (Manager manager = Manager.open(tree.workspace(), caller(tree.commit()))) {
      manager.carryOut(Resumption.settling(new UnattendedClient(shutdown, events)));
    } catch (IOException
        | PivmException
        | ProxmoxException later) { // The planning step that follows will report the cause.
    }
  }

  /** Makes a round with the applied commit, and returns false if that has no schedule. */
  boolean keepSnapshots(ShutdownSignal shutdown) throws InterruptedException {
    var stop = new StopSignal();
    shutdown.during(stop);
    try (Manager manager =
        Manager.open(new FollowedManifests(settings, store).applied().workspace(), ownCaller())) {
      return manager.carryOut(new KeepSnapshots(null, true, stop));
    } catch (IOException | PivmException | ProxmoxException later) {
      // The status says why the commit or the cluster can't be read.
      return true;
    } finally {
      shutdown.after();
    }
  }

  /** Runs the scheduled plans that are due. The next check tries again if that fails. */
  void startDue(ShutdownSignal shutdown) throws InterruptedException {
    var stop = new StopSignal();
    shutdown.during(stop);
    try (Manager manager =
        Manager.open(new FollowedManifests(settings, store).shown(), ownCaller())) {
      manager.carryOut(
          ScheduledPlans.runningDue(new RunObserver(stop, events::on, _ -> events.follows(stop))));
    } catch (IOException | PivmException | ProxmoxException later) {
      settings.remark("warning: a scheduled plan can't start yet: " + later.getMessage());
    } finally {
      shutdown.after();
    }
  }

  /** Returns true if the maintenance window was closed at the given time and has opened since. */
  boolean opened(Instant since) {
    RailPolicy.MaintenanceWindow set = settings.settings().railPolicy().maintenanceWindow();
    return set != null
        && !MaintenanceTime.at(set, since, zone()).open()
        && MaintenanceTime.at(set, time.now(), zone()).open();
  }

  /**
   * Waits for the maintenance window. The commit already counts as the active one, so that people
   * can view its plan, approve the plan, or apply it immediately.
   */
  private AgentState schedule(
      CommitTree tree, RequestedFields delta, AgentState state, WindowState window)
      throws InterruptedException {
    Commit commit = tree.commit();
    Instant now = time.now();
    try (Manager manager = Manager.open(tree.workspace(), caller(commit))) {
      PreparedPlan prepared = manager.plan(request(delta));
      CommitResult predicted =
          new CommitResult(
              commit, false, new ApplyOutcome(prepared, null, null), settings, List.of());
      AgentState.Remaining remaining = predicted.left(delta, RequestedFields.NONE);
      if (remaining.isEmpty()
          || predicted.declined().size()
              == remaining.guests().size() + remaining.resources().size()) {
        return state.applied(commit.id(), remaining, predicted.status(remaining, null, now), now);
      }
      manager.carryOut(new Decision.AskLater(prepared));
      String plan = prepared.planned().plan().id();
      return state.applied(commit.id(), remaining, scheduled(commit, predicted, plan, window), now);
    } catch (PivmException | ProxmoxException refused) {
      return refused(commit, state, refused);
    }
  }

  /** The status details list what can be approved before the maintenance window opens. */
  private SyncStatus scheduled(
      Commit commit, CommitResult predicted, String plan, WindowState window) {
    List<String> asked = predicted.questions().stream().map(Question::question).toList();
    // Use an absolute date: a relative one would change the text from day to day, and every new
    // text is reported again.
    var dates = new DateText(ZoneId.systemDefault(), time.now(), false);
    StatusSentence sentence =
        StatusSentence.of(
            "Commit "
                + commit.title()
                + " is waiting for the maintenance window"
                + (window.opens() == null ? "" : ", which opens " + dates.moment(window.opens()))
                + ".");
    if (!asked.isEmpty()) {
      sentence =
          sentence
              .and(
                  " "
                      + CountedNouns.of(asked.size(), "change needs", "changes need")
                      + " approval until then")
              .typed(": " + settings.command("approve " + plan))
              .and(".");
    }
    return SyncStatus.of(
        SyncStatus.State.SCHEDULED,
        sentence.typed(" To apply it now: " + settings.command("gitops run --once --now")),
        Stream.concat(asked.stream(), predicted.declined().stream()).toList(),
        time.now());
  }

  private AgentState run(
      CommitTree tree, RequestedFields delta, AgentState state, ShutdownSignal shutdown)
      throws InterruptedException {
    Commit commit = tree.commit();
    Instant now = time.now();
    try (Manager manager = Manager.open(tree.workspace(), caller(commit))) {
      IntPredicate runs =
          vmid -> {
            DesiredGuest entry =
                delta.guests().contains(vmid) ? manager.declared().guests().guest(vmid) : null;
            return entry != null && entry.power() == DesiredGuest.Power.RUNNING;
          };
      RequestedFields wanted = delta.and(manager.ask(CommitWork.owedStarts(runs)));
      Request request = request(wanted);
      List<Change> approved = approvedFirst(tree, manager, wanted, shutdown);
      ApplyOutcome outcome = apply(tree, manager, wanted, shutdown);
      boolean again = commit.id().equals(state.applied()) && state.left().isEmpty();
      var applied = new CommitResult(commit, again, outcome, settings, approved);
      RunResult run = outcome.run();
      AgentState.Remaining remaining =
          applied.left(
              wanted,
              run == null || run.succeeded()
                  ? RequestedFields.NONE
                  : manager.ask(CommitWork.owedStarts(runs.and(applied::isStopped))));
      String approve =
          applied.questions().isEmpty()
              ? null
              : settings.command("approve " + asked(manager, request, outcome));
      return state.applied(
          commit.id(), remaining, applied.status(remaining, approve, time.now()), now);
    } catch (PivmException | ProxmoxException refused) {
      return refused(commit, state, refused);
    }
  }

  /** Makes one run, in the name of the commit that causes it. */
  private ApplyOutcome apply(
      CommitTree tree, Manager manager, RequestedFields fields, ShutdownSignal shutdown)
      throws InterruptedException {
    Request request = request(fields);
    var client = new UnattendedClient(shutdown, events, lastCheck.apply(tree.commit()));
    Commit cause = cause(tree, manager, fields);
    if (cause.equals(tree.commit())) {
      return manager.apply(request, List.of(), client);
    }
    try (Manager named = Manager.open(tree.workspace(), caller(cause))) {
      named.declared().startFrom(manager.declared());
      return named.apply(request, List.of(), client);
    }
  }

  private Commit cause(CommitTree tree, Manager manager, RequestedFields fields)
      throws InterruptedException {
    List<RequestedFields.CommitPart> parts = fields.commits();
    String id =
        parts.size() == 1
            ? parts.getFirst().commit()
            : parts.isEmpty()
                ? declaring(tree, manager.plan(request(fields)).planned())
                : CausingCommit.of(manager.plan(request(fields)));
    if (id == null || (id.equals(tree.commit().id()) && parts.size() < 2)) {
      return tree.commit();
    }
    try {
      RepositorySettings repository = RepositorySettings.of(settings);
      RepositoryMirror mirror = repository.mirror();
      Commit found = mirror.find(id);
      return found == null ? tree.commit() : repository.proposed().with(mirror, found, null);
    } catch (GitException unreadable) {
      return tree.commit();
    }
  }

  /** Returns the commit that declared the values which a plan restores; null if it isn't known. */
  private static @Nullable String declaring(CommitTree tree, PlanningResult planned)
      throws InterruptedException {
    for (Change change : planned.plan().changes()) {
      DesiredGuest entry = change.vmid() == null ? null : planned.desired().guest(change.vmid());
      if (entry != null) {
        List<String> paths = change.fields().stream().map(FieldChange::path).limit(1).toList();
        return ReasonFinder.commits(tree.workspace(), entry, paths).stream()
            .map(GuestReasons.Origin::id)
            .findFirst()
            .orElse(null);
      }
    }
    return null;
  }

  private AgentState refused(Commit commit, AgentState state, RuntimeException refused) {
    String why = String.valueOf(refused.getMessage()).lines().findFirst().orElse("");
    SyncStatus.State kind =
        refused instanceof ProxmoxException.Unreachable
            ? SyncStatus.State.UNREACHABLE
            : SyncStatus.State.FAILED;
    return state
        .again(time.now())
        .with(status(kind, "Commit " + commit.title() + " is waiting and will be retried: " + why));
  }

  /**
   * Applies approved changes in a separate run. Later changes may mean that the plan as a whole
   * needs a new approval, but that must not delay the changes that are already approved.
   */
  private List<Change> approvedFirst(
      CommitTree tree, Manager manager, RequestedFields delta, ShutdownSignal shutdown)
      throws InterruptedException {
    SortedSet<Integer> approved = manager.ask(CommitWork.APPROVED_GUESTS);
    approved.retainAll(delta.guests());
    if (!approved.isEmpty() && !approved.equals(delta.guests())) {
      ApplyOutcome outcome =
          apply(tree, manager, delta.ofGuests(approved).withCommitsOf(delta), shutdown);
      SortedSet<Integer> done = outcome.wellDone(approved);
      return outcome.plan().changes().stream()
          .filter(one -> one.vmid() != null && done.contains(one.vmid()))
          .toList();
    }
    return List.of();
  }

  /**
   * Stores the rest of the plan under an id, so that a person can answer the plan's open questions.
   */
  private static String asked(Manager manager, Request request, ApplyOutcome outcome)
      throws InterruptedException {
    if (outcome.run() == null) {
      return outcome.plan().id();
    }
    var rest = manager.plan(request);
    manager.carryOut(new Decision.AskLater(rest));
    return rest.planned().plan().id();
  }

  private SyncStatus status(SyncStatus.State state, String sentence) {
    return SyncStatus.of(state, sentence, time.now());
  }
}
