package pivm.engine.manager.order;

import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FieldSelection;
import pivm.proxmox.config.GuestConfig;

/**
 * The values that a run set out to replace. A later plan that finds another value in such a field
 * has run into somebody else's change.
 *
 * @param hashes one for each key that the run changes, and one for each old value
 */
public record FoundValues(SortedSet<String> hashes) {

  static FoundValues of(PlanningResult planned) {
    var hashes = new TreeSet<String>();
    for (Change change : planned.plan().changes()) {
      for (FieldChange field : replaced(change)) {
        hashes.add(key(change, field));
        hashes.addAll(values(planned, change, field));
      }
    }
    return new FoundValues(hashes);
  }

  /** Returns the fields of a later plan's change that no longer have the value that was found. */
  List<FieldChange> changedSince(PlanningResult planned, Change change) {
    return replaced(change).stream()
        .filter(field -> hashes.contains(key(change, field)))
        .filter(field -> !hashes.containsAll(values(planned, change, field)))
        .toList();
  }

  FoundValues without(Change change, List<FieldChange> fields) {
    var rest = new TreeSet<>(hashes);
    fields.forEach(field -> rest.remove(key(change, field)));
    return new FoundValues(rest);
  }

  /** A run's own steps take a guest's power and a new disk's size through other values. */
  private static List<FieldChange> replaced(Change change) {
    boolean object =
        change.vmid() != null || ClusterCollections.ofEntry(change.kind().entry()) != null;
    return !object || change.action() == ChangeAction.CREATE
        ? List.of()
        : change.fields().stream()
            .filter(field -> field.effect() != ChangeEffect.REPORTED)
            .filter(field -> !field.path().equals("power") && !field.path().endsWith(".size"))
            .toList();
  }

  private static String key(Change change, FieldChange field) {
    return about(change).add(FieldSelection.key(field.path())).hex(4);
  }

  /** A field shows its present value, but setting it also replaces a pending one. */
  private static List<String> values(PlanningResult planned, Change change, FieldChange field) {
    String present = about(change).add(field.path()).add(Objects.toString(field.from(), "")).hex(4);
    String key = FieldSelection.key(field.path());
    Integer vmid = change.vmid();
    ObservedGuest guest = vmid == null ? null : planned.inventory().guest(vmid);
    GuestConfig config = guest == null ? null : guest.config();
    if (config == null
        || !config.pending().containsKey(key)
        || planned.plan().steps().stream()
            .noneMatch(step ->
                step.operation() instanceof Operation.Configure call
                    && Objects.equals(vmid, call.vmid())
                    && (call.set().containsKey(key) || call.delete().contains(key)))) {
      return List.of(present);
    }
    return List.of(
        present,
        about(change).add("pending " + key).add(Objects.toString(config.next(key), "")).hex(4));
  }

  private static TextDigest about(Change change) {
    return new TextDigest().add(change.kind().word()).add(change.about().address().id());
  }
}
