package pivm.engine.kinds.collection;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.plan.Step;

/** Determines how the changes to a family's objects take effect. Free of side effects. */
public interface FamilyCommit {
  /** Each call takes effect at once. */
  FamilyCommit IMMEDIATE = new FamilyCommit() {};

  /** True if a row's objects are written by a shared step instead of their own. */
  default boolean covers(ClusterCollection row) {
    return false;
  }

  /** Returns the notes that a plan shows once for all its covered changes. */
  default List<String> notes() {
    return List.of();
  }

  /** Returns the reasons why no covered object can be changed now. */
  default List<String> obstacles(ObjectReader reader) {
    return List.of();
  }

  /**
   * Returns the objects of a covered row that aren't in effect as they are listed, each with the
   * reason.
   */
  default SortedMap<String, String> ineffective(ClusterCollection row, ObjectReader reader) {
    return new TreeMap<>();
  }

  /** Returns the inventory with what guests can use once the objects in it are in effect. */
  default Inventory provide(Inventory planned, ObjectReader reader) {
    return planned;
  }

  /** Checks the side effects of putting any change of a covered row into effect. */
  default void review(ClusterCollection row, ObjectFacts facts, ObjectReview review) {}

  /** Adds the shared steps to a plan's steps, unless the plan already has them. */
  default List<Step> arrange(Family family, List<Step> steps, ObjectReader reader) {
    return steps;
  }
}
