package pivm.engine.procedures.power;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PowerOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.procedures.maintenance.NeededGuest;
import pivm.engine.procedures.node.CephCluster;
import pivm.engine.procedures.power.ClusterSwitches.Arming;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CallOptions;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.engine.store.Store;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;

/** Executes the steps that shut down or start a cluster. Every step can safely be repeated. */
final class PowerWorker implements OperationWorker {
  static final Duration HA = Duration.ofMinutes(2);

  /**
   * This is long enough for four cycles of the HA manager. If the manager's node has failed,
   * another node needs minutes to take over.
   */
  private static final Duration HA_IN_A_HURRY = Duration.ofSeconds(40);

  private static final Duration CEPH = Duration.ofMinutes(10);
  private static final Duration STORAGE = Duration.ofMinutes(5);

  private final Store store;
  private final NodeShell shell;
  private final boolean urgent;
  private final Set<Integer> started = ConcurrentHashMap.newKeySet();

  /**
   * @param urgent true if the run continues without its lock
   */
  PowerWorker(Store store, NodeShell shell, boolean urgent) {
    this.urgent = urgent;
    this.store = store;
    this.shell = shell;
  }

  @Override
  public WorkEnd work(Step step, WorkContext context) {
    if (!(step.operation() instanceof PowerOperation operation)) {
      return WorkEnd.failed("not a shutdown or start of the cluster");
    }
    try {
      return switch (operation) {
        case PowerOperation.BeginShutdown begin -> begin(begin, context);
        case PowerOperation.GuestOff off -> shutDown(off, context);
        case PowerOperation.NodesOff off -> new NodesPowerOff(off, context, shell, urgent).run();
        case PowerOperation.AwaitCeph _ -> awaitCeph(context);
        case PowerOperation.GuestOn on -> start(on, context);
        case PowerOperation.EndStart end -> end(end, context);
      };
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return WorkEnd.unsettled("interrupted; to undo the shutdown: pivm cluster start");
    }
  }

  /** Waits until a problem is resolved; returns the problem on timeout. */
  static @Nullable String await(
      WorkContext context,
      Duration limit,
      WorkContext.Probe<@Nullable String, RuntimeException> check) {
    return context.awaitDespiteErrors(Wait.upTo(limit).unlessStopped(), check);
  }

  private WorkEnd begin(PowerOperation.BeginShutdown begin, WorkContext context)
      throws InterruptedException {
    ShutdownRecord.add(store, begin);
    if (!begin.disarm()) {
      return WorkEnd.done("the list of running guests is saved");
    }
    var switches = new ClusterSwitches(context.proxmox());
    String problem;
    try {
      switches.disarm();
      problem =
          await(
              context,
              begin.unattended() ? HA_IN_A_HURRY : HA,
              () -> switches.arming().isHaInactive() ? null : "HA is still armed");
    } catch (ProxmoxException refused) {
      problem = "HA could not be disarmed (" + String.valueOf(refused.getMessage()).strip() + ")";
    }
    if (problem == null) {
      return WorkEnd.done("HA is disarmed");
    }
    if (begin.unattended()) {
      context.remark(problem + "; the shutdown continues");
      return WorkEnd.done("the list of running guests is saved");
    }
    return WorkEnd.failed(
        "nothing was shut down: " + problem + "; to cancel the request: pivm cluster start");
  }

  /**
   * This step never reports a failure, since too many failures would abort the run and leave the
   * nodes powered on.
   */
  private static WorkEnd shutDown(PowerOperation.GuestOff off, WorkContext context)
      throws InterruptedException {
    String name = off.type().manifestName() + " " + off.guest();
    String problem;
    try {
      ObservedGuest guest = context.observer().guest(off.guest());
      if (guest == null || guest.power() == PowerState.STOPPED) {
        return WorkEnd.done(name + " is already stopped");
      }
      problem = shutDown(guest, off.timeoutSeconds(), context);
    } catch (ProxmoxException refused) {
      problem = refused.getMessage();
    }
    return problem == null
        ? WorkEnd.done(name + " is shut down")
        : WorkEnd.skipped(name + " will be stopped when its node shuts down: " + problem);
  }

  /**
   * HA remembers a request to stop a guest. If HA were disarmed after such a request, it would stop
   * the guest again as soon as it was rearmed at the next cluster start.
   */
  private static @Nullable String shutDown(ObservedGuest guest, int seconds, WorkContext context)
      throws InterruptedException {
    Arming arming =
        guest.byHa() ? new ClusterSwitches(context.proxmox()).arming() : Arming.DISARMED;
    if (arming == Arming.ARMED || arming == Arming.FROZEN) {
      return "HA isn't disarmed";
    }
    return problem(
        context.run(
            new Operation.Shutdown(guest.type(), guest.vmid(), seconds),
            guest.node(),
            CallOptions.with("forceStop").inAHurry(HA_IN_A_HURRY.plusSeconds(seconds))));
  }

  private static @Nullable String problem(TaskEnd end) {
    return end.ok() ? null : end.exitStatus();
  }

  static void attempt(String failure, Queue<String> problems, Runnable call) {
    try {
      call.run();
    } catch (ProxmoxException refused) {
      problems.add(failure + ": " + String.valueOf(refused.getMessage()).strip());
    }
  }

  private WorkEnd awaitCeph(WorkContext context) throws InterruptedException {
    String problem = await(context, CEPH, new CephCluster(context.proxmox(), shell)::inactive);
    return problem == null
        ? WorkEnd.done("Ceph is available")
        : WorkEnd.failed("Ceph isn't ready (" + problem + "); starting guests anyway");
  }

  private WorkEnd start(PowerOperation.GuestOn on, WorkContext context)
      throws InterruptedException {
    String name = on.type().manifestName() + " " + on.guest();
    ObservedGuest guest = context.observer().guest(on.guest());
    if (guest == null) {
      return WorkEnd.refused(name + " is gone");
    }
    if (!guest.running()) {
      await(context, STORAGE, () -> offlineStorage(guest, context));
      String problem;
      try {
        problem =
            problem(context.run(new Operation.Start(guest.type(), guest.vmid()), guest.node()));
      } catch (ProxmoxException refused) {
        problem = refused.getMessage();
      }
      // The node may have started the guest at the same moment, because of onboot.
      ObservedGuest now = problem == null ? null : context.observer().guest(on.guest());
      if (problem != null && (now == null || !now.running())) {
        return WorkEnd.failed(
            name + " could not be started: " + problem + "; to retry: pivm cluster start");
      }

      context.pause(Duration.ofSeconds(on.delay()));
    }
    started.add(on.guest());
    GuestHealth health = on.health();
    if (health != null) {
      new NeededGuest(context, shell).await(guest, health);
    }
    return WorkEnd.done(name + (guest.running() ? " is already running" : " is started"));
  }

  /** After a power cut, the server of a network storage may still be booting. */
  private static @Nullable String offlineStorage(ObservedGuest guest, WorkContext context) {
    Inventory inventory = context.observer().outline();
    for (String id : Dependencies.storagesAtStart(guest)) {
      Storage storage = inventory.storage(id);
      if (storage != null
          && storage.onNode(guest.node())
          && !Dependencies.of(inventory).hostsOf(storage).isEmpty()) {
        ApiCall status = ApiCall.get("/nodes/" + guest.node() + "/storage/" + id + "/status");
        if (!context.proxmox().call(status).asObject().flag("active")) {
          return "for the storage " + id;
        }
      }
    }
    return null;
  }

  private WorkEnd end(PowerOperation.EndStart end, WorkContext context)
      throws InterruptedException {
    var switches = new ClusterSwitches(context.proxmox());
    Queue<String> armed = new ArrayDeque<>();
    Queue<String> unset = new ArrayDeque<>();
    String stillSet = end.noout() ? new CephCluster(context.proxmox(), shell).noout(false) : null;
    if (stillSet != null) {
      unset.add("Ceph's noout could not be unset: " + stillSet);
    }
    if (end.arm()) {
      attempt("HA could not be armed", armed, switches::arm);
      String problem =
          armed.isEmpty()
              ? await(
                  context,
                  HA,
                  () -> switches.arming() == Arming.ARMED ? null : "HA is still disarmed")
              : null;
      Optional.ofNullable(problem).ifPresent(armed::add);
    }
    var open = new TreeSet<>(end.open());
    open.removeAll(started);
    started.clear();
    boolean noout = ShutdownRecord.read(store).noout() && (!end.noout() || !unset.isEmpty());
    ShutdownRecord.keep(store, open, !armed.isEmpty(), noout);
    ShutdownRecord left = ShutdownRecord.read(store);
    armed.addAll(unset);
    if (!armed.isEmpty()) {
      return WorkEnd.failed(String.join("; ", armed) + "; to retry: pivm cluster start");
    }
    if (!left.isEmpty()) {
      context.remark(
          "the startup is incomplete, which leaves "
              + left.words()
              + "; run pivm cluster start again, or run it with --forget");
    }
    return WorkEnd.done(left.isEmpty() ? "the shutdown was undone" : "a part is left");
  }

  @Override
  public CallSettlement settle(CutOff cutOff, WorkContext context) {
    return cutOff.marks().contains(NodesPowerOff.MARK)
        ? new CallSettlement.Unclear(
            "PIVM can't tell which nodes received the request to power off")
        : new CallSettlement.NotDone(
            "the remaining steps will be carried out the next time the cluster is shut down or started");
  }
}
