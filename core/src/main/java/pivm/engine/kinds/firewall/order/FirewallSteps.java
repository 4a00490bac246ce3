package pivm.engine.kinds.firewall.order;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Step;
import pivm.proxmox.GuestType;

/**
 * The steps that take firewalls to their targets. The caller makes the first step of a new guest
 * wait for its creation, and its start for the last one.
 *
 * @param steps each comes after the steps that it waits for
 * @param notes for the change of each owner
 */
public record FirewallSteps(List<Step> steps, Map<FirewallScope, List<String>> notes) {
  /**
   * The complete configuration that an owner should have.
   *
   * @param type only counts for a guest
   * @param node a guest's node; for other owners, any node that is online
   * @param fresh true for a guest that the plan creates, clones or restores: whatever firewall it
   *     has by then is replaced
   */
  public record Target(
      FirewallScope scope, FirewallConfig config, GuestType type, String node, boolean fresh) {}

  /**
   * @param inventory its firewall must have been read
   */
  public static FirewallSteps plan(Inventory inventory, List<Target> targets) {
    FirewallState state = Objects.requireNonNull(inventory.firewall());
    List<Step> steps = new ArrayList<>();
    for (Target one : targets) {
      FirewallScope scope = one.scope();
      if (one.fresh() || !state.config(scope).equals(one.config())) {
        var work =
            FirewallOperation.of(
                scope,
                one.type(),
                state.config(scope),
                one.config(),
                scope.vmid() == 0
                    ? FirewallOperation.WayBack.NONE
                    : FirewallOperation.WayBack.NOT_NEEDED);
        var step =
            new Step(
                id(scope),
                new TreeSet<>(),
                work,
                one.node(),
                ChangeEffect.LIVE,
                0,
                new TreeSet<>());
        steps.add(step.onGuest() ? step : step.inTransaction("firewall"));
      }
    }
    return new FirewallSteps(steps, Map.of());
  }

  private static String id(FirewallScope scope) {
    return switch (scope.level()) {
      case CLUSTER -> "firewall/cluster";
      case NODE -> "firewall/node/" + scope.id();
      case GUEST -> scope.id() + "/firewall-rules";
      case VNET -> "firewall/vnet/" + scope.id();
    };
  }
}
