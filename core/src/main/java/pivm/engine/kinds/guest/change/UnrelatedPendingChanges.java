package pivm.engine.kinds.guest.change;

import java.util.List;
import java.util.function.Consumer;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.operation.BootDevices;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.MarkedNote;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.PendingChange;
import pivm.proxmox.config.GuestConfig;

/**
 * Reports pending changes in Proxmox that are unrelated to the guest's entry. They matter because
 * the next restart applies them too.
 */
record UnrelatedPendingChanges(DesiredGuest desired, ObservedGuest observed, GuestConfig config) {

  /**
   * Adds the pending changes to the plan.
   *
   * @param steps the planned steps of the guest
   * @param fields the changes reported so far; new ones are added
   */
  void addToPlan(List<Step> steps, List<FieldChange> fields, Consumer<MarkedNote> notes) {
    if (config.pending().isEmpty()) {
      return;
    }
    ChangeEffect active = PendingChange.effectOf(steps, observed);
    boolean restarts =
        active != null || fields.stream().anyMatch(field -> field.effect() == ChangeEffect.PENDING);
    List<PendingChange> reported =
        PendingChange.of(config).stream()
            .filter(change -> restarts || change.losing() != null || isCompared(change.key()))
            .filter(change -> observed.power() != PowerState.STOPPED || active != null)
            .toList();
    List<FieldChange> known = List.copyOf(fields);
    for (PendingChange change : reported) {
      change.fields(active == null ? ChangeEffect.PENDING : active).stream()
          .filter(field -> isNew(field, change.key(), known))
          .forEach(fields::add);
    }
    String warning = PendingChange.warning(desired.vmid(), reported);
    if (active == null && !warning.isEmpty()) {
      notes.accept(MarkedNote.of(warning, MarkedNote.Mark.DEVICE_LOSS));
    }
  }

  /** Proxmox changes an undeclared boot order by itself, along with the devices. */
  private boolean isCompared(String key) {
    return desired.others() != DesiredGuest.Others.IGNORE
        && !desired.ignored().contains(key)
        && (!key.equals(BootDevices.KEY) || desired.settings().containsKey(key));
  }

  private static boolean isNew(FieldChange field, String key, List<FieldChange> known) {
    return known.stream()
        .filter(one -> one.effect() != ChangeEffect.REPORTED)
        .noneMatch(one ->
            one.path().equals(field.path())
                || one.path().equals(key)
                || one.path().startsWith(field.path() + "."));
  }
}
