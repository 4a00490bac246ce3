package pivm.engine.procedures.power;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.PowerOperation;
import pivm.engine.procedures.node.CephCluster;
import pivm.engine.procedures.power.ClusterSwitches.Arming;
import pivm.engine.run.lock.WorkThreads;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;

/**
 * Powers off the nodes. A UPS cuts the power soon after the node that controls it has halted, so
 * the last node waits until the others have left the cluster.
 *
 * <p>Waiting without quorum needs {@code --unattended} and a disarmed HA. Nothing waits if a guest
 * still runs on a Ceph monitor's node or on the last node.
 *
 * @param urgent true if the run continues when it can no longer renew its lock
 */
record NodesPowerOff(
    PowerOperation.NodesOff off, WorkContext context, NodeShell shell, boolean urgent) {
  static final String MARK = "powering off the nodes";

  /** The time that a node without guests gets to halt. */
  static final Duration HALTING = Duration.ofMinutes(2);

  /** The guests are down by now, so there is no reason to keep the nodes on. */
  WorkEnd run() throws InterruptedException {
    var switches = new ClusterSwitches(context.proxmox());
    Queue<String> problems = new ConcurrentLinkedQueue<>();
    WorkContext.Probe<@Nullable String, RuntimeException> disarming =
        () -> switches.arming() != Arming.DISARMING ? null : "HA's watchdogs are still active";
    if (off.ha() && PowerWorker.await(context, PowerWorker.HA, disarming) != null) {
      problems.add("HA has not released its watchdogs, so they may reset the nodes");
    }
    if (context.stopping()) {
      return WorkEnd.skipped("the nodes stay on; to undo the shutdown: pivm cluster start");
    }
    String unset = off.noout() ? new CephCluster(context.proxmox(), shell).noout(true) : null;
    if (unset != null) {
      problems.add("Ceph's noout could not be set: " + unset);
    }
    context.mark(MARK);
    List<String> others = off.last().subList(0, off.last().size() - 1);
    boolean monitorsWait = mayWait(off.last().size());
    boolean lastWaits = mayWait(1);
    powerOff(off.first(), monitorsWait && !others.isEmpty(), problems);
    powerOff(others, false, problems);
    if (lastWaits) {
      var all = new ArrayList<>(off.first());
      all.addAll(others);
      awaitOffline(all);
    }
    powerOff(List.of(off.last().getLast()), false, problems);
    return problems.isEmpty()
        ? WorkEnd.done("all nodes were told to power off")
        : WorkEnd.failed(String.join("; ", problems));
  }

  /**
   * Returns true if the remaining nodes can safely outlive the others. A guest that still runs on
   * them, such as PIVM's own, may have its disks on the others. Without quorum, an ordinary run
   * loses its lock, and an armed HA resets the node.
   */
  private boolean mayWait(int remaining) {
    try {
      Inventory now = context.observer().outline();
      if (PowerPlan.running(now).stream().anyMatch(this::runsOnLastNodes)) {
        return false;
      }
      return remaining * 2 > now.nodes().size()
          || (urgent
              && (!off.ha() || new ClusterSwitches(context.proxmox()).arming() == Arming.DISARMED));
    } catch (ProxmoxException unknown) {
      return false;
    }
  }

  /** The list of guests lags behind, so the guest's own state decides. */
  private boolean runsOnLastNodes(ObservedGuest listed) {
    ObservedGuest guest =
        off.last().contains(listed.node()) ? context.observer().guest(listed.vmid()) : null;
    return guest != null && guest.running();
  }

  private void powerOff(List<String> nodes, boolean waits, Queue<String> problems)
      throws InterruptedException {
    List<Thread> calls =
        nodes.stream()
            .map(node -> WorkThreads.start(node, () -> powerOff(node, problems)))
            .toList();
    for (Thread call : calls) {
      call.join();
    }
    if (waits) {
      awaitOffline(nodes);
    }
  }

  private void powerOff(String node, Queue<String> problems) {
    ApiCall call = ApiCall.post("/nodes/" + node + "/status").with("command", "shutdown");
    PowerWorker.attempt(
        node + " has not confirmed that it is powering off",
        problems,
        () -> context.proxmox().call(call));
  }

  private void awaitOffline(List<String> nodes) throws InterruptedException {
    WorkContext.Probe<@Nullable String, RuntimeException> stillOn =
        () -> {
          var on = new TreeSet<>(new ClusterSwitches(context.proxmox()).otherNodesOnline());
          on.retainAll(nodes);
          return on.isEmpty() ? null : "for " + SpelledNumbers.list(on) + " to power off";
        };
    String problem = nodes.isEmpty() ? null : PowerWorker.await(context, HALTING, stillOn);
    if (problem != null) {
      context.remark("PIVM has stopped waiting " + problem);
    }
  }
}
