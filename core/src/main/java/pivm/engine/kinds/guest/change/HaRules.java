package pivm.engine.kinds.guest.change;

import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.StepChain;
import pivm.engine.model.inventory.HaRule;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.HighAvailability;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.OperationCalls;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Obstacle;

/** Adds a guest to the HA rules that its manifest names. */
final class HaRules {
  private HaRules() {}

  static void join(
      DesiredGuest desired,
      HighAvailability wanted,
      Inventory inventory,
      StepChain chain,
      List<FieldChange> fields,
      List<Obstacle> obstacles) {
    String service = OperationCalls.serviceId(desired.type(), desired.vmid());
    for (String name : wanted.rules()) {
      @Nullable HaRule rule = inventory.cluster().haRules().get(name);
      if (rule == null) {
        obstacles.add(
            new Obstacle(
                desired.asSubject(),
                "the HA rule '"
                    + name
                    + "' doesn't exist, or PIVM can't see it; declare it in cluster/ha.json, and run: pivm apply"));
      } else if (!rule.services().contains(service)) {
        SortedSet<String> services = new TreeSet<>(rule.services());
        services.add(service);
        chain.add(
            "ha-rule",
            new Operation.JoinHaRule(
                desired.type(), desired.vmid(), name, rule.type(), List.copyOf(services)),
            ChangeEffect.NONE,
            0,
            // All rules share a file.
            Set.of("ha"));
        fields.add(new FieldChange("ha.rules", null, name));
      }
    }
  }
}
