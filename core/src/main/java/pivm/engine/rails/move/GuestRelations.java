package pivm.engine.rails.move;

import java.util.List;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.GuestSelector;
import pivm.engine.model.manifest.StartOrder;

/**
 * The manifest declarations that define relationships between guests.
 *
 * @param groups selectors, each of which defines a group of guests that stand in for each other
 */
public record GuestRelations(DesiredState entries, List<GuestSelector> groups) {
  public static final GuestRelations NONE =
      new GuestRelations(new DesiredState(List.of()), List.of());

  /** Returns the groups that a cluster's guests form. */
  public GuestGroups groupsIn(Inventory inventory) {
    return new GuestGroups(this, inventory, _ -> true);
  }

  public StartOrder order() {
    return StartOrder.of(entries);
  }

  /** Also counts the storages that guests serve as needs. */
  public StartOrder order(Inventory inventory) {
    return Dependencies.of(inventory).order(order());
  }
}
