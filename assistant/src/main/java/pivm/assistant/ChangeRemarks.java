package pivm.assistant;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.stream.Collectors;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.NewGuestNotes;
import pivm.engine.model.manifest.edit.GuestLikeness;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Preflight;
import pivm.engine.rails.SpelledNumbers;
import pivm.engine.report.MannerNotes;

/** The remarks below a change in a plan, without text that comes from within guests. */
record ChangeRemarks(PlanningResult planned) {
  private static final int MOST_KEYS = 3;

  /** Returns the remarks, indented. */
  List<String> of(Change change) {
    Integer vmid = change.vmid();
    List<String> remarks = new ArrayList<>();
    if (vmid == null) {
      change.notes().stream().filter(note -> !note.endsWith(": none")).forEach(remarks::add);
    } else {
      List<Step> steps =
          planned.reviewed().plan().steps().stream().filter(step -> step.vmid() == vmid).toList();
      if (change.action() == ChangeAction.CREATE
          || steps.stream().anyMatch(ChangeRemarks::makesGuest)) {
        remarks.addAll(change.notes());
        remarks.addAll(keys(vmid));
      }
      remarks.addAll(MannerNotes.of(change, steps));
      Preflight check = planned.preflights().get(vmid);
      if (steps.stream().anyMatch(step -> step.operation() instanceof Operation.Backup)
          && change.action() == ChangeAction.DESTROY) {
        remarks.add("its current state is backed up first");
      } else if (check != null && change.action() == ChangeAction.DESTROY) {
        remarks.addAll(losses(check));
      }
    }
    return remarks.stream()
        .map(one -> "  " + UntrustedText.sentence(one, planned.inventory()))
        .toList();
  }

  private static boolean makesGuest(Step step) {
    return step.operation() instanceof Operation.Create;
  }

  private List<String> keys(int vmid) {
    DesiredGuest entry = planned.desired().guest(vmid);
    if (entry == null || NewGuestNotes.login(entry) == null) {
      return List.of();
    }
    // One guest for each distinct set of keys.
    SequencedMap<String, Integer> owners = new LinkedHashMap<>();
    planned
        .desired()
        .guests()
        .forEach(one -> owners.putIfAbsent(GuestLikeness.keys(one), one.vmid()));
    owners.remove("");
    String fields =
        owners.values().stream()
            .limit(MOST_KEYS)
            .map(one -> "ssh_keys=from:" + one)
            .collect(Collectors.joining(" or "));
    return owners.isEmpty() ? List.of() : List.of("to copy the keys of other guests: " + fields);
  }

  private List<String> losses(Preflight check) {
    List<String> losses = new ArrayList<>();
    losses.add(
        switch (check.backup()) {
          case Preflight.Reading.Unreadable(String reason) -> "backups are not known: " + reason;
          case Preflight.Reading.Known(var all) ->
              all.stream()
                  .max(Comparator.comparing(Preflight.Backup::taken))
                  .map(last ->
                      "its last backup is "
                          + SpelledNumbers.age(Duration.between(last.taken(), check.at()))
                          + " old"
                          + (last.certain() ? "" : ", and may be of an earlier guest"))
                  .orElse("no backup was found: its data is lost for good");
        });
    if (check.dependents() instanceof Preflight.Reading.Known(var all) && !all.isEmpty()) {
      losses.add("needed by " + String.join(", ", all));
    }
    return losses;
  }
}
