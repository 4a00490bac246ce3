package pivm.engine.kinds.firewall.order;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallDraft;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.operation.FirewallOperation;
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
   * @param only unless empty, the parts to replace
   * @param handWritten see {@link FirewallOperation}
   */
  public record Target(
      FirewallScope scope,
      FirewallConfig config,
      GuestType type,
      String node,
      boolean fresh,
      List<String> only,
      @Nullable String handWritten) {}

  /**
   * @param inventory its firewall must have been read
   * @param root true if PIVM has a root shell on the nodes
   */
  public static FirewallSteps plan(Inventory inventory, List<Target> targets, boolean root) {
    FirewallState state = Objects.requireNonNull(inventory.firewall());
    var changing = new HashMap<FirewallScope, Target>();
    var configs = new LinkedHashMap<FirewallScope, FirewallConfig>();
    var fresh = new LinkedHashSet<FirewallScope>();
    for (Target one : targets) {
      if (one.fresh() || !one.config().equals(state.config(one.scope()))) {
        changing.put(one.scope(), one);
        configs.put(one.scope(), FirewallDraft.rewritten(one.config()));
      }
      if (one.fresh()) {
        fresh.add(one.scope());
      }
    }
    return changing.isEmpty()
        ? new FirewallSteps(List.of(), Map.of())
        : new StepWriter(inventory, changing, root)
            .write(MoveBatch.of(SafeOrder.of(inventory, configs, fresh)));
  }
}
