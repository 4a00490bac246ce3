package pivm.engine.plan.pipeline;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.lockout.ClusterTraffic;
import pivm.engine.model.lockout.ConnectionUses;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.manifest.Promises;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.FirewallReader;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.TrafficReader;
import pivm.engine.observe.VersionReading;
import pivm.engine.rails.consequence.ConnectionComparison;
import pivm.engine.rails.prediction.PredictedState;

/** Reads the firewall if a plan can change who reaches what, or break a promise about that. */
final class ConnectionFacts {
  private ConnectionFacts() {}

  static Inventory completed(
      PipelineContext context, List<Step> steps, Inventory inventory, Promises promises) {
    Inventory read = inventory;
    List<Step> changing =
        steps.stream()
            .filter(step -> ConnectionComparison.changesPackets(step, inventory))
            .toList();
    if (changing.isEmpty() && promises.connections().isEmpty()) {
      if (steps.stream().noneMatch(ConnectionComparison::movesGuests)) {
        return inventory;
      }
      read = FirewallReader.completed(context.proxmox(), context.observer(), read, _ -> false);
      FirewallState shared = Objects.requireNonNull(read.firewall());
      if (!shared.sdn().layout().hasNat()
          && inventory.nodes().keySet().stream().map(shared::usesNftables).distinct().count() < 2) {
        return read;
      }
    }
    if (changing.stream().anyMatch(ConnectionFacts::setsBackend)) {
      read = VersionReading.completed(context.proxmox(), context.observer(), read);
    }
    boolean writes =
        changing.stream()
            .anyMatch(step ->
                step.operation() instanceof FirewallOperation write
                    && write.scope().equals(FirewallScope.CLUSTER));
    read =
        writes
            ? FirewallReader.completedEvenIfOff(
                context.proxmox(), context.observer(), read, _ -> true)
            : FirewallReader.completed(context.proxmox(), context.observer(), read, _ -> true);
    return !writes && Objects.requireNonNull(read.firewall()).isOff()
        ? read
        : FirewallReader.whole(
            context.proxmox(),
            context.observer(),
            FirewallReader.withLeftOver(
                context.proxmox(), context.observer(), read, newlyFiltered(changing, inventory)),
            owners(changing, inventory));
  }

  /** Which rules nftables can load depends on a node's version. */
  private static boolean setsBackend(Step step) {
    return step.operation() instanceof FirewallOperation write
        && write.edits().stream().anyMatch(edit -> edit.options().containsKey("nftables"));
  }

  private static List<GuestLocation> newlyFiltered(List<Step> changing, Inventory inventory) {
    List<GuestLocation> all = new ArrayList<>();
    for (Step step : changing) {
      if (step.operation() instanceof Operation.Create create
          && !create.restores()
          && inventory.guest(step.vmid()) == null
          && NetworkCard.of(create.type(), Setting.values(create.parameters())).stream()
              .anyMatch(NetworkCard::firewall)) {
        all.add(new GuestLocation(create.type(), step.vmid(), step.node()));
      }
    }
    return all;
  }

  /** A change may turn on rules that don't count today, and a clone gets those of its source. */
  private static List<FirewallScope> owners(List<Step> changing, Inventory inventory) {
    return changing.stream()
        .map(step ->
            step.operation() instanceof Operation.Clone clone ? clone.source() : step.vmid())
        .filter(vmid -> inventory.guest(vmid) != null)
        .map(FirewallScope::guest)
        .toList();
  }

  /** Reads who depends on which connections; null if the steps can't close any. */
  static @Nullable ConnectionUses uses(
      PipelineContext context, List<Step> steps, Inventory inventory, DesiredState entries) {
    List<Step> changing =
        steps.stream()
            .filter(step -> ConnectionComparison.changesPackets(step, inventory))
            .filter(step -> step.vmid() == 0 || inventory.guest(step.vmid()) != null)
            .toList();
    if (changing.isEmpty() || inventory.firewall() == null) {
      return null;
    }
    Inventory after = PredictedState.after(inventory, steps, context.time().now());
    FirewallState firewall = Objects.requireNonNull(after.firewall());
    if (firewall.isOff() || firewall.unread().containsKey(FirewallScope.CLUSTER)) {
      return null;
    }
    return context
        .uses()
        .read(
            inventory.withStorages(after.storages()),
            changing.stream().anyMatch(step -> step.vmid() == 0)
                ? TrafficReader.read(context.proxmox(), context.observer(), inventory)
                : ClusterTraffic.NONE,
            entries);
  }
}
