package pivm.engine.rails.rule;

import java.util.ArrayList;
import java.util.List;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.PendingChange;
import pivm.engine.rails.ProjectedCluster;
import pivm.proxmox.GuestType;

/** Lets the rails treat the guests that HA moves along as if each had a step of its own. */
final class MovedPartners {

  private MovedPartners() {}

  /** Returns the step that would move the partner. It has the ID of the step that causes it. */
  static Step step(Step cause, ObservedGuest partner, String target) {
    boolean running = partner.power() != PowerState.STOPPED;
    ChangeEffect effect =
        !running
            ? ChangeEffect.NONE
            : partner.type() == GuestType.LXC ? ChangeEffect.RESTART : ChangeEffect.LIVE;
    return new Step(
            cause.id(),
            cause.after(),
            new Operation.Migrate(partner.type(), partner.vmid(), target, running),
            partner.node())
        .withEffect(effect);
  }

  /** Returns the restarts of other guests that a step causes, and what those restarts remove. */
  static List<DestructiveAction> actions(Step step, ProjectedCluster before) {
    List<DestructiveAction> actions = new ArrayList<>();
    if (step.operation() instanceof Operation.Migrate move) {
      for (ObservedGuest partner : before.partners(move)) {
        Step along = step(step, partner, move.target());
        if (along.operation().power().beginsDowntime()) {
          actions.add(
              new DestructiveAction(
                      DestructiveAction.Kind.RESTART_PARTNER,
                      "restart " + partner.subject() + ", which HA moves along with it")
                  .about(partner.vmid(), partner.name()));
          for (PendingChange change : PendingRemovals.of(along, before)) {
            DestructiveAction loss = DestructiveActions.pending(change);
            actions.add(
                new DestructiveAction(
                        loss.kind(), loss.words() + " of " + partner.subject(), false, loss.facts())
                    .about(partner.vmid()));
          }
        }
      }
    }
    return actions;
  }
}
