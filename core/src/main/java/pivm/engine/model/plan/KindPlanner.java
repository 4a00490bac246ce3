package pivm.engine.model.plan;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredState;

/**
 * Plans the changes for one kind of declared objects. {@code docs/adding-a-kind.md} lists all parts
 * of a kind.
 */
public interface KindPlanner {

  ObjectKind kind();

  /**
   * Number of declared objects of this kind, including those that PIVM can't see in the cluster.
   */
  int declares(DesiredState desired, Inventory inventory);

  /** Returns how many of the declared objects must not exist. */
  default int declaresAbsent(DesiredState desired) {
    return 0;
  }

  /** Returns the guests whose configuration is needed. */
  SortedSet<Integer> managed(DesiredState desired);

  /**
   * True if this kind depends on the results of other kinds. If so, this kind is planned after the
   * others, and receives their results through the inventory and the options.
   */
  default boolean buildsOnOthers() {
    return false;
  }

  /**
   * Updates the inventory with the objects that this kind's steps will create, so that dependent
   * kinds can use those objects.
   */
  default Inventory provide(Inventory inventory) {
    return inventory;
  }

  Fragment plan(DesiredState desired, Inventory inventory, PlanOptions options);

  /**
   * Revises this kind's part of the plan once the steps of all other kinds are known. Only kinds
   * whose steps depend on those of other kinds need to do this.
   */
  default Fragment revise(Fragment draft, Inventory inventory, List<Step> others) {
    return draft;
  }

  /** Adds the steps that several kinds share, once all steps and their order are known. */
  default List<Step> arrange(List<Step> all) {
    return all;
  }

  /**
   * Returns what some steps need of the other kinds' {@link Provision}s; nothing unless the steps
   * are of this kind.
   *
   * @param steps all steps of a guest, or one other step
   */
  default List<Provision.Need> needsOf(List<Step> steps, Inventory inventory) {
    return List.of();
  }

  /** True if a step of another kind has to wait for one of this kind's steps. */
  default boolean precedes(Step own, Step other) {
    return false;
  }

  /** Makes a step of another kind wait for those of this kind's steps that precede it. */
  default Step waiting(Step other, List<Step> own) {
    List<String> first = own.stream().filter(one -> precedes(one, other)).map(Step::id).toList();
    if (first.isEmpty()) {
      return other;
    }
    var after = new TreeSet<>(other.after());
    after.addAll(first);
    return other.withAfter(after);
  }

  /**
   * Returns the additional facts that must be read before the plan can be completed and reviewed.
   * The result is empty if nothing differs, so that a plan without changes stays cheap.
   *
   * @param draft the steps planned with the first inventory
   */
  PlanningNeeds needs(DesiredState desired, Inventory inventory, List<Step> draft);

  /**
   * The part of a plan for one kind.
   *
   * @param unknown declared objects that could not be compared
   * @param declared normalized text of the declared entries that have steps, for the plan's id
   * @param incoming images that its steps download, for other kinds
   * @param provisions what its objects give to other kinds, besides their names
   */
  record Fragment(
      List<Change> changes,
      List<Step> steps,
      List<Obstacle> obstacles,
      List<Subject> foreign,
      List<UnreadPart> unknown,
      SortedMap<Integer, PlanBasis> basis,
      List<String> declared,
      IncomingImages incoming,
      Comparison comparison,
      List<Provision> provisions) {

    public Fragment(
        List<Change> changes,
        List<Step> steps,
        List<Obstacle> obstacles,
        List<Subject> foreign,
        List<UnreadPart> unknown,
        SortedMap<Integer, PlanBasis> basis,
        List<String> declared) {
      this(
          changes,
          steps,
          obstacles,
          foreign,
          unknown,
          basis,
          declared,
          IncomingImages.NOTHING,
          Comparison.NONE,
          List.of());
    }

    Fragment withSteps(List<Step> others) {
      return with(others, comparison, provisions);
    }

    public Fragment with(Comparison found) {
      return with(steps, found, provisions);
    }

    public Fragment providing(List<Provision> others) {
      return with(steps, comparison, others);
    }

    private Fragment with(List<Step> all, Comparison found, List<Provision> given) {
      return new Fragment(
          changes, all, obstacles, foreign, unknown, basis, declared, incoming, found, given);
    }

    public Fragment {
      changes = List.copyOf(changes);
      steps = List.copyOf(steps);
      obstacles = List.copyOf(obstacles);
      foreign = List.copyOf(foreign);
      unknown = List.copyOf(unknown);
      basis = Collections.unmodifiableSortedMap(new TreeMap<>(basis));
      declared = List.copyOf(declared);
      provisions = List.copyOf(provisions);
    }
  }
}
