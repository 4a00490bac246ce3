package pivm.engine.observe;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.plan.KindPlanner;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.plan.Step;

/**
 * Reports that the resources of one kind could not be read, and plans no changes for them. Other
 * kinds are not affected.
 */
public record UnreadableKind(ObjectKind kind, String reason, boolean onlyByRoot)
    implements KindPlanner {
  public UnreadableKind(ObjectKind kind, String reason) {
    this(kind, reason, false);
  }

  /** The exact number of resources is unknown, but at least one is declared. */
  @Override
  public int declares(DesiredState desired, Inventory inventory) {
    return 1;
  }

  @Override
  public SortedSet<Integer> managed(DesiredState desired) {
    return new TreeSet<>();
  }

  @Override
  public Fragment plan(DesiredState desired, Inventory inventory, PlanOptions options) {
    return new Fragment(
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        List.of(new UnreadPart(Subject.plain(kind.word()), reason, false, onlyByRoot)),
        new TreeMap<>(),
        List.of());
  }

  @Override
  public PlanningNeeds needs(DesiredState desired, Inventory inventory, List<Step> draft) {
    return PlanningNeeds.nothing();
  }
}
