package pivm.engine.orders.apply;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.OwnLogin;
import pivm.engine.model.access.AccessState;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.Step;
import pivm.engine.orders.assistant.AssistantGate;
import pivm.engine.plan.PlanApprovals;
import pivm.engine.plan.books.TakenApprovals;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.plan.pipeline.PlanApplier;
import pivm.engine.plan.request.RequestWords;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.rails.Actor;
import pivm.engine.request.Request;
import pivm.engine.run.RunCause;
import pivm.engine.run.RunResumer;
import pivm.engine.run.follow.StopSignal;
import pivm.engine.run.lock.ClusterLock;
import pivm.engine.run.progress.RunEvent;
import pivm.engine.run.progress.RunResult;
import pivm.engine.store.Store;
import pivm.proxmox.TimeSource;

/**
 * The right to change a cluster. Runs on this machine get it in the order in which they asked, and
 * then wait for managers on other machines. The client is told what a run is waiting for, and can
 * stop it.
 */
public final class Turn implements AutoCloseable {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** Waiting for another manager only ends when that manager finishes or its lock expires. */
  private static final Duration PATIENCE = Duration.ofDays(365);

  private final PipelineContext context;
  private final ApplyClient client;
  private final Request request;
  private final AssistantGate gate;
  private final boolean given;
  private @Nullable PlanApplier applier;
  private volatile boolean started;
  private Runnable release = () -> {};
  private @Nullable Edit edit;
  private @Nullable OwnLogin login;

  /** The cluster's lock, if it was acquired for a run that hasn't begun yet. */
  private ClusterLock.@Nullable Held ahead;

  /** An edit of the manifests, which must only stand while no timer can apply it. */
  public interface Edit {
    void declare() throws InterruptedException;

    void takeBack();
  }

  /**
   * @param given true if the caller already holds the result of {@link #await}
   */
  Turn(
      PipelineContext context,
      ApplyClient client,
      Request request,
      AssistantGate gate,
      boolean given) {
    this.gate = gate;
    this.given = given;
    this.context = context;
    this.client = client;
    this.request = request;
  }

  PlanApplier take() throws InterruptedException {
    if (applier == null) {
      String purpose = RequestWords.kind(request) + " by " + context.actor().displayName();
      // Until the cluster has been started, other runs would find HA disarmed and guests down.
      Store.Held lock =
          given
              ? () -> {}
              : await(context, client, purpose, request instanceof Request.StartCluster);
      applier = new PlanApplier(context.withLock(this::clusterLock), lock);
      if (edit != null) {
        if (!given) {
          awaitOtherMachines(context, client);
        }
        edit.declare();
      }
    }
    return applier;
  }

  /**
   * Waits until no other run on this machine is in progress or has asked earlier.
   *
   * @param first true to go before the runs that are waiting already
   * @throws PivmException if the client doesn't wait, or stops waiting
   */
  static Store.Held await(
      PipelineContext context, ApplyClient client, String purpose, boolean first)
      throws InterruptedException {
    Store store = context.store();
    try (Store.Place place = store.enqueue(first);
        var wait = new Wait(client, context.time())) {
      while (true) {
        int before = place.ahead();
        Store.Busy busy = null;
        try {
          if (before == 0) {
            return store.lock(purpose);
          }
        } catch (Store.Busy held) {
          busy = held;
        }
        String holder = store.holder();
        String reason =
            "for another run"
                + (holder == null ? "" : " (" + holder + ")")
                + (before == 0 ? "" : " and " + CountedNouns.of(before, "waiting run"))
                + " to finish";
        if (!wait.goOn(reason)) {
          String why = busy == null ? "another run is waiting for its turn." : busy.getMessage();
          throw refusal(String.valueOf(why), busy);
        }
        context.time().sleep(POLL_INTERVAL);
      }
    }
  }

  /** Like {@link #await}, but also waits until no manager on another machine is at work. */
  public static Store.Held awaitIdleCluster(
      PipelineContext context, ApplyClient client, String purpose) throws InterruptedException {
    Store.Held lock = await(context, client, purpose, false);
    try {
      awaitOtherMachines(context, client);
      return lock;
    } catch (InterruptedException | RuntimeException failed) {
      lock.close();
      throw failed;
    }
  }

  /** Takes the turn, and declares an edit once no manager on another machine is at work. */
  public void takeFor(Edit own) throws InterruptedException {
    edit = own;
    take();
  }

  /** Lets other runs go ahead while a person is asked. */
  void pause() {
    if (edit != null) {
      edit.takeBack();
    }
    close();
  }

  boolean hasEdit() {
    return edit != null;
  }

  private static void awaitOtherMachines(PipelineContext context, ApplyClient client)
      throws InterruptedException {
    try (var wait = new Wait(client, context.time())) {
      for (String other = context.clusterLock().holder();
          other != null;
          other = context.clusterLock().holder()) {
        if (!wait.goOn("for " + other + " to finish changing this cluster")) {
          throw refusal(other + " is changing this cluster.", null);
        }
        context.time().sleep(Duration.ofSeconds(5));
      }
    }
  }

  /** True once a step may have been sent. */
  public boolean hasStarted() {
    return started;
  }

  /**
   * Takes the turn, and waits for managers on other machines.
   *
   * @return true if another manager was changing the cluster
   */
  boolean lockCluster() throws InterruptedException {
    take();
    try (var wait = new Wait(client, context.time())) {
      if (ahead == null) {
        ahead = awaitCluster(wait);
      }
      return wait.listener != null;
    }
  }

  private ClusterLock.Held clusterLock(Duration usual, ClusterLock.WaitListener listener)
      throws InterruptedException {
    ClusterLock.Held held = ahead;
    ahead = null;
    return held == null ? awaitCluster(listener) : held;
  }

  private ClusterLock.Held awaitCluster(ClusterLock.WaitListener listener)
      throws InterruptedException {
    try {
      return context.clusterLock().take(client.waits() ? PATIENCE : Duration.ZERO, listener);
    } catch (ClusterLock.Busy busy) {
      throw refusal(String.valueOf(busy.getMessage()), busy);
    }
  }

  private static PivmException refusal(String why, @Nullable Exception cause) {
    return new PivmException(ExitCode.FAILED, cause, "Nothing was changed: " + why);
  }

  /** Determines the outcome of everything that was in progress when a run was killed. */
  List<RunResumer.Report> settle() throws InterruptedException {
    PlanApplier held = take();
    var stop = new StopSignal();
    try (ApplyClient.ProgressListener listener = client.follow(stop)) {
      List<RunResumer.Report> reports = held.settle(stop, listener::on);
      new TakenApprovals(context.store()).settle();
      return reports;
    }
  }

  RunResult run(PreparedPlan approved, PlanApprovals answers, RunCause cause)
      throws InterruptedException {
    boolean yields = request.commanding() != null;
    PlanApplier held =
        yields ? new PlanApplier(context.withLock((_, _) -> new Yielding()), () -> {}) : take();
    Set<String> commands = approved.planned().plan().ofSteps(Step::isCommand, Step::id);
    var stop = new StopSignal();
    Set<String> done = ConcurrentHashMap.newKeySet();
    Consumer<Actor.Human> refusal =
        person -> answers.stopped(approved.planned().reviewed(), done, person);
    client.begins(approved);
    try (ApplyClient.ProgressListener listener = client.follow(stop);
        Store.Held _ = gate.watch(stop)) {
      RunResult result =
          held.run(
              approved.planned(),
              stop,
              event -> {
                if (event instanceof RunEvent.StepStarted step) {
                  started = true;
                  if (commands.contains(step.step())) {
                    answers.useUp();
                    close();
                  }
                } else if (event instanceof RunEvent.StepEnded end && end.result().done()) {
                  done.add(end.result().step());
                }
                listener.on(event);
              },
              planned -> {
                if (applier != null) {
                  answers.use(planned);
                }
                if (!yields) {
                  context.books().applied().add(request, planned.reviewed(), planned.inventory());
                  stop.onRefusal(refusal);
                }
                return approved.renewal().renew(planned);
              },
              cause,
              login);
      stop.onRefusal(_ -> {});
      answers.ended(result);
      approved.renewal().ended(result);
      return result;
    } finally {
      if (!started) {
        answers.ended(new RunResult("", List.of(), true, false));
      }
    }
  }

  /** Sets the login that sends the changes to access; null for none. */
  void sendAccessWith(@Nullable OwnLogin person) {
    login = person;
  }

  /** Sets what is done once the request is {@link #finished}. */
  void whenFinished(Runnable action) {
    release = action;
  }

  /** Says that the manifests agree with the run. Otherwise, that is left to a resume. */
  public void finished() {
    release.run();
  }

  /** Lets the next run begin. The turn can be taken again. */
  @Override
  public void close() {
    try (ClusterLock.Held _ = ahead;
        PlanApplier _ = applier) {
      ahead = null;
      applier = null;
    }
  }

  /**
   * The lock of a run that gives up its turn whenever a command begins, since a command may run for
   * days. The turn is taken again before the next call that changes something.
   */
  private final class Yielding implements ClusterLock.Held {
    private volatile boolean lost;

    @Override
    public synchronized boolean valid() {
      try {
        if (!lost) {
          lockCluster();
          lost = !Objects.requireNonNull(ahead).valid();
        }
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        lost = true;
      } catch (PivmException notWaiting) {
        lost = true;
      }
      return !lost;
    }

    @Override
    public boolean lost() {
      return lost;
    }

    @Override
    public void close() {}
  }

  /** Tells the client about each new reason to wait. */
  private static final class Wait implements ClusterLock.WaitListener, AutoCloseable {
    private final ApplyClient client;
    private final TimeSource time;
    private final StopSignal stop = new StopSignal();
    private ApplyClient.@Nullable ProgressListener listener;
    private String told = "";

    Wait(ApplyClient client, TimeSource time) {
      this.client = client;
      this.time = time;
    }

    @Override
    public boolean goOn(String reason) {
      if (!client.waits()) {
        return false;
      }
      if (listener == null) {
        listener = client.follow(stop);
      }
      if (!reason.equals(told)) {
        told = reason;
        listener.on(new RunEvent.Waiting(time.now(), RunEvent.Waiting.WHOLE_RUN, reason));
      }
      return !stop.stopping();
    }

    @Override
    public void close() {
      if (listener != null) {
        listener.close();
      }
    }
  }

  boolean hasRootLogin() {
    return login != null && login.account().equals(AccessState.ROOT);
  }
}
