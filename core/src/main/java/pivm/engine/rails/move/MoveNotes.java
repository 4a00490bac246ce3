package pivm.engine.rails.move;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.text.SpelledNumbers;

/** Shows in a plan which other guests its migrations move, and what could not be checked. */
public final class MoveNotes {

  private MoveNotes() {}

  public static Plan in(Plan plan, Inventory inventory) {
    var checker = new MoveChecker(inventory);
    Map<Integer, MoveCheck> checks = new HashMap<>();
    for (Step step : plan.steps()) {
      ObservedGuest guest = step.onGuest() ? inventory.guest(step.vmid()) : null;
      if (guest != null && step.operation() instanceof Operation.Migrate move) {
        checks.put(move.vmid(), checker.check(guest, move));
      }
    }
    return checks.isEmpty()
        ? plan
        : plan.withChanges(
            plan.changes().stream().map(one -> noted(one, checks.get(one.vmid()))).toList());
  }

  private static Change noted(Change change, @Nullable MoveCheck check) {
    if (check == null) {
      return change;
    }
    Change noted = change;
    if (!check.partners().isEmpty()) {
      noted =
          noted.withMomentary(
              "HA keeps it together with "
                  + SpelledNumbers.list(check.partners(), ObservedGuest::subject)
                  + (check.partners().size() == 1 ? ", which moves too" : ", which move too"));
    }
    for (String doubt : check.possible() ? check.doubts() : List.<String>of()) {
      noted = noted.withMomentary("warning: " + doubt);
    }
    return noted;
  }
}
