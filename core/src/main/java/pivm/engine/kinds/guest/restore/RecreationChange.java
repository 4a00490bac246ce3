package pivm.engine.kinds.guest.restore;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.change.GuestRemoval;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.OperationCalls;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.prediction.PredictedState;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.config.GuestConfig;

/** Describes to the user what the steps of a re-creation do to the guest. */
record RecreationChange(int vmid, List<Step> steps, Inventory inventory) {

  Change of(
      DesiredGuest entry,
      List<Change> creationChanges,
      @Nullable ObservedGuest old,
      Map<String, DiskSetting.Attach> dataDisks,
      List<String> furtherNotes) {
    List<FieldChange> fields = new ArrayList<>();
    if (old != null) {
      for (FieldChange disk : GuestRemoval.disks(old)) {
        if (!dataDisks.containsKey(disk.path())) {
          fields.add(disk);
        }
      }
    }
    List<String> notes = new ArrayList<>();
    dataDisks.forEach(
        (key, disk) -> notes.add(key + " (" + disk.volume() + ") is kept with its data"));

    notes.addAll(LostSettings.unusedDisks(fields));
    if (old != null
        && entry.pool() != null
        && !entry.pool().isEmpty()
        && !entry.pool().equals(old.pool())) {
      notes.add("it joins the pool " + entry.pool());
    }
    if (old != null) {
      notes.addAll(joinsHa(old));
    }
    if (old != null && old.running() && entry.power() == DesiredGuest.Power.STOPPED) {
      notes.add("it is left stopped, as its entry says");
    }
    if (old != null && !old.running() && entry.power() == DesiredGuest.Power.RUNNING) {
      notes.add("it is started, as its entry says");
    }
    notes.addAll(furtherNotes);

    Set<String> shown = Set.copyOf(dataDisks.keySet());
    creationChanges.forEach(change ->
        change.fields().stream()
            .filter(field -> !shown.contains(field.path()))
            .forEach(fields::add));
    return new Change(
        ObjectKind.GUESTS,
        old == null ? entry.asSubject() : old.asSubject(),
        creationChanges.getFirst().node(),
        old == null ? ChangeAction.CREATE : ChangeAction.DESTROY,
        "asked",
        fields,
        notes);
  }

  /** Names what the new guest lacks or gains. Only a clone gets raw lines: those of its source. */
  List<String> losses(DesiredGuest entry, @Nullable ObservedGuest old, FormerTies ties) {
    GuestConfig config = PredictedState.after(inventory, steps, Instant.EPOCH).config(vmid);
    if (old == null || config == null) {
      return List.of();
    }
    var settings = new LostSettings(old, config);
    List<String> raw = ties.rawLines().apply(old);
    ObservedGuest source =
        entry.origin() instanceof Origin.Clone clone ? inventory.guest(clone.source()) : null;
    if (source == null) {
      return settings.byRecreation(entry, raw);
    }
    List<String> inherited = ties.rawLines().apply(source);
    return Stream.concat(
            settings
                .byRecreation(
                    entry, raw.stream().filter(line -> !inherited.contains(line)).toList())
                .stream(),
            settings.fromSource(entry, source, raw, inherited).stream())
        .toList();
  }

  /** Names the parts of HA that the old guest doesn't belong to. */
  private List<String> joinsHa(ObservedGuest old) {
    Set<String> rules = inventory.cluster().haRulesOf(OperationCalls.serviceId(old.type(), vmid));
    var joined = new LinkedHashSet<String>();
    for (Step step : steps) {
      if (step.operation() instanceof Operation.SetHa && old.ha() == null) {
        joined.add("HA");
      } else if (step.operation() instanceof Operation.JoinHaRule join
          && !rules.contains(join.rule())) {
        joined.add("the HA rule " + join.rule());
      }
    }
    return joined.isEmpty()
        ? List.of()
        : List.of("it joins " + SpelledNumbers.list(List.copyOf(joined)));
  }
}
