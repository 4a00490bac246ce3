package pivm.engine.kinds.guest.change;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.Step;

/**
 * The plan for one declared guest.
 *
 * @param change null if nothing differs
 * @param unknown set if the guest or its power state could not be read
 */
public record GuestPlan(
    @Nullable Change change,
    List<Step> steps,
    List<Obstacle> obstacles,
    @Nullable UnreadPart unknown) {

  public static final GuestPlan NOTHING = new GuestPlan(null, List.of(), List.of(), null);

  public GuestPlan {
    steps = List.copyOf(steps);
    obstacles = List.copyOf(obstacles);
  }

  public static GuestPlan unknown(Subject subject, String reason) {
    return new GuestPlan(null, List.of(), List.of(), new UnreadPart(subject, reason));
  }

  /** Returns the plan for a guest that depends on an offline node. */
  public static GuestPlan offline(Subject subject, String reason) {
    return new GuestPlan(null, List.of(), List.of(), UnreadPart.offline(subject, reason));
  }

  public static GuestPlan obstacle(Subject subject, String message) {
    return new GuestPlan(null, List.of(), List.of(new Obstacle(subject, message)), null);
  }
}
