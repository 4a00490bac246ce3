package pivm.engine.rails.space;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.Verdict;

/**
 * Blocks a step whose data doesn't fit on its storage after the plan's earlier steps, and warns if
 * it may not. An instance serves one pass over a plan.
 */
public final class SpaceRail implements RailRule {
  /** Space that an earlier step frees. It only counts for the steps that wait for that one. */
  private record Freed(String step, SpaceClaim volume) {}

  private final StorageSpace withFreed;
  private final StorageSpace withoutFreed;
  private final List<Freed> freed = new ArrayList<>();

  public SpaceRail(Inventory inventory) {
    withFreed = new StorageSpace(inventory);
    withoutFreed = new StorageSpace(inventory);
  }

  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    return verdicts(new StepClaims(step, before, before.inventory()), withFreed);
  }

  /**
   * Checks a step right before it runs: it needs what it did in the review, of the space that is
   * free now.
   */
  public static List<Verdict> recheck(Step step, ProjectedCluster now, Inventory reviewed) {
    return verdicts(new StepClaims(step, now, reviewed), new StorageSpace(now.inventory()));
  }

  /**
   * Records what an allowed step takes and frees.
   *
   * @return the ids of the steps that have to make room for it first
   */
  public Set<String> take(Step step, ProjectedCluster before) {
    var claims = new StepClaims(step, before, before.inventory());
    List<SpaceClaim> taken = claims.taken();
    var first = new TreeSet<String>();
    for (SpaceShortage shortage :
        withoutFreed.shortages(
            step.operation() instanceof Operation.TakeSnapshot ? claims.needed() : taken)) {
      String pool = withFreed.pool(shortage.claims().getFirst());
      freed.stream()
          .filter(one -> shortage.blocks() && withFreed.pool(one.volume()).equals(pool))
          .forEach(one -> first.add(one.step()));
    }
    withFreed.take(taken);
    withoutFreed.take(taken);
    for (SpaceClaim volume : claims.freed()) {
      withFreed.release(volume.storage(), volume.node(), volume.size());
      freed.add(new Freed(step.id(), volume));
    }
    return first;
  }

  private static List<Verdict> verdicts(StepClaims claims, StorageSpace space) {
    Step step = claims.step();
    List<Verdict> verdicts = new ArrayList<>();
    for (SpaceShortage one : space.shortages(claims.needed())) {
      String subject = claims.before().subject(step);
      if (one.blocks()) {
        verdicts.add(rail(step).blocks(step, subject, one.finding()).advising(remedy(step, one)));
      } else if (!(step.operation() instanceof Operation.TakeSnapshot)) {
        // A snapshot's need is certain, so any doubt is an earlier step's.
        verdicts.add(rail(step).warns(step, subject, one.warning()));
      }
    }
    return verdicts;
  }

  private static String remedy(Step step, SpaceShortage shortage) {
    return switch (step.operation()) {
      case Operation.Migrate _ -> shortage.remedy("node");
      case Operation.TakeSnapshot take ->
          OwnSnapshot.is(take.name(), take.description())
              ? "free space there, or apply this change on its own"
              : "free space there, or make a backup instead: pivm guest backup " + step.vmid();
      case Operation.Create _ when shortage.swells() ->
          "leave out --live, or free space there, or choose another storage";
      default -> shortage.remedy("storage");
    };
  }

  /** Returns the rail under which a step's lack of space is reported. */
  public static Rail rail(Step step) {
    return switch (step.operation()) {
      case Operation.Migrate _ -> Rail.MOVE;
      case Operation.Backup _, Operation.TakeSnapshot _ -> Rail.SNAPSHOT;
      default -> Rail.SPACE;
    };
  }
}
