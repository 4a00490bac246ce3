package pivm.engine.procedures.maintenance;

import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import pivm.engine.model.plan.MaintenanceOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.procedures.node.HostScript;
import pivm.engine.procedures.node.NodeUpdate;
import pivm.engine.rails.move.GuestRelations;
import pivm.engine.run.progress.CallSettlement;
import pivm.engine.run.work.CutOff;
import pivm.engine.run.work.OperationWorker;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.command.NodeShell;

/**
 * Takes a node out of service, and brings it back. Both operations can be repeated after an
 * interruption.
 */
final class MaintenanceWorker implements OperationWorker {
  /**
   * Only a migration that is still copying data can take this long; all other operations have
   * shorter time limits.
   */
  private static final Duration LIMIT = Duration.ofHours(24);

  private final NodeShell shell;
  private final FreeMemory room;
  private final Supplier<GuestRelations> declared;
  private final String actor;

  MaintenanceWorker(
      NodeShell shell, RailPolicy policy, Supplier<GuestRelations> declared, String actor) {
    this.declared = declared;
    this.shell = shell;
    this.room = new FreeMemory(policy);
    this.actor = actor;
  }

  @Override
  public WorkEnd work(Step step, WorkContext context) {
    if (!(step.operation() instanceof MaintenanceOperation operation)) {
      return WorkEnd.failed("not a maintenance");
    }
    var node = new NodeUpdate(new HostScript(shell), context, operation.node());
    try {
      return switch (operation) {
        case MaintenanceOperation.Empty empty -> empty(node, empty);
        case MaintenanceOperation.BringBack back -> bringBack(node, back);
      };
    } catch (IOException failed) {
      return WorkEnd.failed(failed.getMessage() + ". " + again(operation));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return WorkEnd.unsettled("interrupted. " + again(operation));
    }
  }

  private WorkEnd empty(NodeUpdate node, MaintenanceOperation.Empty empty)
      throws IOException, InterruptedException {
    WorkContext context = node.context();
    var pools = new MaintenancePools(context.proxmox());
    pools.change(
        node.name(),
        known ->
            new MaintenanceRecord(
                Objects.requireNonNullElse(
                    known.since(), context.now().truncatedTo(ChronoUnit.SECONDS)),
                known.by().isEmpty() ? actor : known.by(),
                empty.reason().isEmpty() ? known.reason() : empty.reason(),
                empty.shutDown(),
                empty.stay(),
                empty.ceph(),
                false,
                known.drain()));
    DrainLog drainLog = pools.drainLog(node.name());
    if (empty.ceph()) {
      new CephNode(node).preventRebalancing(drainLog);
    }
    var drain =
        new NodeDrain(
            node,
            drainLog,
            settings(empty.parallel()).losing(empty.loses()),
            context.now().plus(LIMIT));
    List<String> problems =
        drain.drain(
            new NodeDrain.Parameters(
                empty.shutDown()::contains,
                // A guest that was started after the plan was made is not moved without approval.
                guest ->
                    empty.targets().containsKey(Integer.toString(guest.vmid()))
                        && (guest.vm()
                            || !guest.active()
                            || empty.restarts().contains(guest.vmid())),
                empty.targets(),
                empty.stay(),
                empty.ha(),
                true));
    drain.holdAutostart().forEach(context::remark);
    if (!problems.isEmpty()) {
      return WorkEnd.failed(
          node.name()
              + " is out of service, but not empty: "
              + String.join("; ", problems)
              + ". "
              + again(empty));
    }
    pools.change(node.name(), known -> known.withEmptied(true));
    return WorkEnd.done(node.name() + " is out of service");
  }

  private WorkEnd bringBack(NodeUpdate node, MaintenanceOperation.BringBack back)
      throws IOException, InterruptedException {
    var pools = new MaintenancePools(node.context().proxmox());
    if (!pools.all().containsKey(node.name())) {
      return WorkEnd.done(node.name() + " is already in service");
    }
    pools.change(node.name(), known -> known.withEmptied(false));
    DrainLog drainLog = pools.drainLog(node.name());
    if (!node.exists()) {
      new CephNode(node).allowRebalancing(drainLog);
      pools.remove(node.name());
      return WorkEnd.done(node.name() + " has left the cluster; its guests stay where they are");
    }
    if (back.ceph()) {
      new CephNode(node).awaitOsds();
    }
    List<Integer> returning = back.sources().keySet().stream().map(Integer::valueOf).toList();
    pools.reclaim(node.name(), returning);
    List<String> problems =
        new NodeReturn(
                node,
                drainLog,
                settings(back.parallel()).losing(back.loses()),
                node.context().now().plus(LIMIT))
            .revert(returning::contains, back.restarts()::contains);
    if (!problems.isEmpty()) {
      return WorkEnd.failed(
          node.name()
              + " is still out of service: "
              + String.join("; ", problems)
              + ". "
              + again(back));
    }
    pools.remove(node.name());
    return WorkEnd.done(node.name() + " is back in service");
  }

  private DrainSettings settings(int parallel) {
    return new DrainSettings(room, declared.get(), parallel, List.of());
  }

  private static String again(MaintenanceOperation operation) {
    String command = "pivm node maintenance " + operation.node();
    return switch (operation) {
      case MaintenanceOperation.Empty _ ->
          "To continue: " + command + "; to bring its guests back, add --end";
      case MaintenanceOperation.BringBack _ ->
          "To continue: " + command + " --end; to leave a guest where it is, add --stay GUEST";
    };
  }

  @Override
  public CallSettlement settle(CutOff cutOff, WorkContext context) {
    if (!(cutOff.work() instanceof MaintenanceOperation operation)) {
      return new CallSettlement.Unclear("not a maintenance");
    }
    MaintenanceRecord known = new MaintenancePools(context.proxmox()).all().get(operation.node());
    boolean done =
        operation instanceof MaintenanceOperation.Empty
            ? known != null && known.emptied()
            : known == null;
    return done
        ? new CallSettlement.Done("it had finished", List.of())
        : new CallSettlement.NotDone("its progress was recorded. " + again(operation));
  }
}
