package pivm.engine.procedures.rehearsal;

import java.util.List;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;

/** Reports the copies of rehearsals, which plans ignore although they use memory and space. */
public final class LeftoverCopies {
  private LeftoverCopies() {}

  /** Returns a line for each copy. Unless a run is in progress, such a copy is a leftover. */
  public static List<String> lines(Inventory seen) {
    return seen.guests().values().stream()
        .filter(ObservedGuest::rehearsalCopy)
        .map(copy ->
            copy.subject()
                + " on "
                + copy.node()
                + " is a copy left over from an interrupted rehearsal: pivm rehearse --clean")
        .toList();
  }
}
