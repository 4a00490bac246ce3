package pivm.engine.rails.consequence;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.BackupSelection;
import pivm.engine.model.inventory.HaRule;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.outage.HaAffinity;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Step;

/**
 * Tells which guests an HA rule or a mapping is about, so that a plan with many of them needn't try
 * each on every guest.
 */
final class ChangeReach {
  private final Map<Integer, Set<String>> names = new HashMap<>();

  ChangeReach(List<Inventory> states) {
    for (Inventory state : states) {
      var affinity = new HaAffinity(state);
      state
          .cluster()
          .haRules()
          .forEach((id, rule) ->
              rule.services().stream()
                  .flatMap(service -> affinity.together(service).stream())
                  .forEach(service -> of(HaRule.guestOf(service)).add(id)));
      state.guests().forEach((vmid, guest) -> of(vmid).addAll(StartNeeds.mappings(guest.config())));
    }
  }

  private Set<String> of(int vmid) {
    return names.computeIfAbsent(vmid, _ -> new HashSet<>());
  }

  /** Returns the name of the rule or mapping that a step writes; null for other steps. */
  static @Nullable String name(Step step) {
    return step.operation() instanceof ObjectOperation write
        ? (write.isOfHaRule() ? write.id() : write.mapping())
        : null;
  }

  /** Returns the VMIDs of a new backup job that lists its guests; null for other steps. */
  static @Nullable Set<String> listed(Step step) {
    if (step.operation() instanceof ObjectOperation write
        && write.isOfBackupJob()
        && write.action() == ChangeAction.CREATE) {
      Map<String, String> fields = write.fields(Map.of());
      BackupSelection selection = BackupSelection.of(fields::get);
      return selection.all() || selection.pool() != null ? null : selection.listed();
    }
    return null;
  }

  boolean includes(String name, int vmid) {
    return of(vmid).contains(name);
  }
}
