package pivm.engine.procedures.maintenance;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.DrainOperation;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.procedures.node.HostScript;
import pivm.engine.procedures.node.NodeRestart;
import pivm.engine.procedures.node.NodeSession;
import pivm.engine.rails.move.GuestRelations;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.GuestType;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;

/**
 * Takes a node out of service, reboots it, and brings it back. Every step can be repeated after an
 * interruption, except for the reboot.
 */
final class MaintenanceWorker implements OperationWorker, NodeDrains.Ends {
  /**
   * Only a migration that is still copying data can take this long; all other operations have
   * shorter time limits.
   */
  private static final Duration LIMIT = Duration.ofHours(24);

  /** The time limit for a node whose reboot an earlier run has requested. */
  private static final int REBOOT_MINUTES = 30;

  private final NodeShell shell;
  private final FreeMemory room;
  private final Supplier<GuestRelations> declared;
  private final String actor;
  private final NodeMaintenance.@Nullable OwnNode own;
  private final NodeDrains drains = new NodeDrains();

  /** By node, the step that has prepared its reboot. The record may be that of an earlier run. */
  private final Map<String, WorkContext> prepared = new ConcurrentHashMap<>();

  MaintenanceWorker(
      NodeShell shell,
      RailPolicy policy,
      Supplier<GuestRelations> declared,
      String actor,
      NodeMaintenance.@Nullable OwnNode own) {
    this.declared = declared;
    this.shell = shell;
    this.room = new FreeMemory(policy);
    this.actor = actor;
    this.own = own;
  }

  @Override
  public WorkEnd work(Step step, WorkContext context) throws InterruptedException {
    var node = new NodeSession(new HostScript(shell), context, step.node());
    try {
      return switch (step.operation()) {
        case MaintenanceOperation.Empty empty -> empty(node, empty);
        case MaintenanceOperation.BringBack back -> bringBack(node, back);
        case MaintenanceOperation.PrepareReboot prepare -> prepare(node, prepare);
        case MaintenanceOperation.Reboot reboot -> reboot(node, reboot);
        case DrainOperation part -> drains.work(node, part, this);
        default -> WorkEnd.failed("not a maintenance");
      };
    } catch (IOException failed) {
      return WorkEnd.failed(failed.getMessage() + ". " + again(node, step.operation()));
    }
  }

  private static MaintenancePools pools(NodeSession node) {
    return new MaintenancePools(node.context().proxmox());
  }

  private static MaintenanceRecord known(NodeSession node) {
    return pools(node).all().getOrDefault(node.name(), MaintenancePools.BLANK);
  }

  private WorkEnd empty(NodeSession node, MaintenanceOperation.Empty empty)
      throws IOException, InterruptedException {
    Instant now = node.context().now();
    pools(node)
        .change(
            node.name(),
            known ->
                new MaintenanceRecord(
                    Objects.requireNonNullElse(known.since(), now.truncatedTo(ChronoUnit.SECONDS)),
                    known.by().isEmpty() ? actor : known.by(),
                    empty.reason().isEmpty() ? known.reason() : empty.reason(),
                    empty.shutDown(),
                    empty.stay(),
                    empty.ceph(),
                    false,
                    known.drain(),
                    known.forReboot(),
                    null));
    DrainLog drainLog = pools(node).drainLog(node.name());
    if (empty.ceph()) {
      new CephNode(node).preventRebalancing(drainLog);
    }
    WorkContext reboot = prepared.get(node.name());
    var parameters =
        new NodeDrain.Parameters(
            empty.shutDown()::contains,
            // A guest that was started after the plan was made is not moved without approval.
            guest ->
                empty.targets().containsKey(Integer.toString(guest.vmid()))
                    && (guest.type() == GuestType.QEMU
                        || !guest.running()
                        || empty.restarts().contains(guest.vmid())),
            empty.targets(),
            empty.stay(),
            true,
            reboot != null
                && reboot.isInSameRun(node.context())
                && OnlyNode.isRemote(node.nodes(), own == null ? null : own.name()));
    drains.open(
        node.name(), new NodeDrain(node, drainLog, settings(empty), parameters, now.plus(LIMIT)));
    return WorkEnd.done(node.name() + " takes no more guests");
  }

  @Override
  public WorkEnd emptied(NodeSession node, NodeDrain drain) {
    List<String> problems = drain.finish(node);
    drain.holdAutostart(node);
    if (!problems.isEmpty() && known(node).forReboot()) {
      return WorkEnd.failed(
          node.name()
              + " was not restarted, because it isn't empty: "
              + String.join("; ", problems)
              + ". To try again: pivm node reboot "
              + node.name());
    }
    if (!problems.isEmpty()) {
      return WorkEnd.failed(
          node.name()
              + " is out of service, but not empty: "
              + String.join("; ", problems)
              + ". "
              + again(node, false));
    }
    pools(node).change(node.name(), known -> known.withEmptied(true));
    return WorkEnd.done(node.name() + " is out of service");
  }

  private WorkEnd prepare(NodeSession node, MaintenanceOperation.PrepareReboot prepare) {
    String unsafe = new CephNode(node).awaitRecovery(prepare.timeout());
    if (unsafe != null) {
      return WorkEnd.refused(node.name() + " was not restarted: " + unsafe);
    }
    pools(node).change(node.name(), known -> known.withReboot(true, null));
    prepared.put(node.name(), node.context());
    return WorkEnd.done("the cluster can do without " + node.name());
  }

  private WorkEnd reboot(NodeSession node, MaintenanceOperation.Reboot reboot)
      throws IOException, InterruptedException {
    String busy = node.awaitDiskTasks(reboot.timeout());
    String unsafe = busy != null ? busy : new CephNode(node).awaitRecovery(reboot.timeout());
    Set<Integer> running = node.running();
    running.removeAll(drains.leftToNode(node.name()));
    if (unsafe != null || !running.isEmpty()) {
      return WorkEnd.refused(
          node.name()
              + " was not restarted: "
              + (unsafe != null
                  ? unsafe
                  : "these guests have been started on it: " + node.subjects(running)));
    }
    WorkEnd end =
        restart(node, reboot.healthChecks(), reboot.timeout())
            .run(
                own != null && own.name().equals(node.name()) ? own.goOn() : null,
                before -> record(node, before));
    if (end.status() == StepStatus.DONE && !known(node).forReboot()) {
      rebooted(node);
    }
    return end;
  }

  /** The step as a whole can't be repeated, so this write is repeated on its own. */
  private static void record(NodeSession node, NodeRestart.@Nullable Before before) {
    Runnable write =
        () -> pools(node).change(node.name(), known -> known.withReboot(known.forReboot(), before));
    try {
      write.run();
    } catch (ProxmoxException.Unreachable lost) {
      write.run();
    }
  }

  /** Ends the reboot of a node that stays out of service. */
  private void rebooted(NodeSession node) throws IOException, InterruptedException {
    if (known(node).osds()) {
      new CephNode(node).awaitOsds();
    }
    record(node, null);
    stopContinuing(node);
  }

  private void stopContinuing(NodeSession node) throws IOException, InterruptedException {
    if (own != null && own.name().equals(node.name())) {
      node.once(Duration.ofSeconds(60), "offboot");
    }
  }

  private static NodeRestart restart(NodeSession node, List<String> healthChecks, int minutes) {
    return new NodeRestart(
        node,
        healthChecks,
        minutes,
        "once it is healthy, bring its guests back with: pivm node maintenance "
            + node.name()
            + " --end");
  }

  private WorkEnd bringBack(NodeSession node, MaintenanceOperation.BringBack back)
      throws IOException, InterruptedException {
    drains.open(node.name(), null);
    drains.openReturn(node.name(), null);
    MaintenancePools pools = pools(node);
    MaintenanceRecord known = pools.all().get(node.name());
    if (known == null) {
      return WorkEnd.done(node.name() + " is already in service");
    }
    DrainLog drainLog = pools.drainLog(node.name());
    if (!node.exists()) {
      new CephNode(node).allowRebalancing(drainLog);
      pools.remove(node.name());
      return WorkEnd.done(node.name() + " has left the cluster; its guests stay where they are");
    }
    NodeRestart.Before before = known.restart();
    NodeRestart restart = restart(node, List.of(), REBOOT_MINUTES);
    if (before != null && restart.isGoingDown(before)) {
      WorkEnd up =
          node.context().unmet().isEmpty()
              ? restart.back(before)
              : WorkEnd.skipped("its guests stay away until it is back. " + again(node, true));
      if (up.status() != StepStatus.DONE) {
        return up;
      }
    }
    pools.change(node.name(), record -> record.withEmptied(false));
    if (back.ceph()) {
      new CephNode(node).awaitOsds();
    }
    List<Integer> returning = back.sources().keySet().stream().map(Integer::valueOf).toList();
    pools.reclaim(node.name(), returning);
    List<Integer> stayOff = back.stayOff();
    if (stayOff != null) {
      drainLog.remove(DrainRecord.GuestList.STOPPED, stayOff);
    }
    drains.openReturn(
        node.name(),
        new NodeReturn(
            node, drainLog, settings(back), returning::contains, node.context().now().plus(LIMIT)));
    return WorkEnd.done(node.name() + " is ready for its guests");
  }

  @Override
  public WorkEnd returned(NodeSession node, NodeReturn back)
      throws IOException, InterruptedException {
    MaintenanceRecord known = pools(node).all().get(node.name());
    // If the answer to the removal was lost, a further change would bring the record back.
    if (known != null) {
      List<String> problems = back.finish(node, false);
      if (!problems.isEmpty()) {
        return WorkEnd.failed(
            node.name()
                + " is still out of service: "
                + String.join("; ", problems)
                + ". "
                + again(node, true));
      }
      if (known.restart() != null) {
        stopContinuing(node);
      }
      pools(node).remove(node.name());
    }
    return WorkEnd.done(node.name() + " is back in service");
  }

  private DrainSettings settings(MaintenanceOperation operation) {
    return new DrainSettings(room, declared.get(), List.of()).losing(operation.loses());
  }

  private static String again(NodeSession node, Operation operation) {
    return again(
        node,
        switch (operation) {
          case DrainOperation.OfGuest one -> !one.action().empties();
          case DrainOperation.OfNode one -> one.stage() == DrainOperation.Stage.RETURNED;
          default -> operation instanceof MaintenanceOperation.BringBack;
        });
  }

  private static String again(NodeSession node, boolean returns) {
    String command = "To continue: pivm node maintenance " + node.name();
    return returns
        ? command + " --end; to leave a guest where it is, add --stay GUEST"
        : command + "; to bring its guests back, add --end";
  }

  @Override
  public CallSettlement settle(CutOff cutOff, WorkContext context) {
    var node = new NodeSession(new HostScript(shell), context, cutOff.node());
    MaintenanceRecord known = pools(node).all().get(node.name());
    String again =
        known != null && known.forReboot()
            ? "To continue: pivm resume"
            : again(node, cutOff.work());
    // In the journals of earlier releases, Empty and BringBack stand for all of their steps.
    boolean done =
        switch (cutOff.work()) {
          case MaintenanceOperation.Empty _ -> known != null && known.emptied();
          case MaintenanceOperation.BringBack _ -> known == null;
          case DrainOperation.OfNode one ->
              one.stage() == DrainOperation.Stage.RETURNED
                  ? known == null
                  : known != null && known.emptied();
          default -> false;
        };
    if (done) {
      return new CallSettlement.Done("it had finished", List.of());
    }
    return switch (cutOff.work()) {
      case DrainOperation part -> NodeDrains.settle(part, context, again);
      case MaintenanceOperation.Reboot reboot -> {
        NodeRestart.Before before = known == null ? null : known.restart();
        yield restart(node, reboot.healthChecks(), reboot.timeout())
            .settle(before, () -> record(node, null));
      }
      default -> new CallSettlement.NotDone("its progress was recorded. " + again);
    };
  }
}
