package pivm.engine.manager;

import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.network.live.NetworkConfirmation;
import pivm.engine.rails.Actor;

/**
 * The user or program that calls a manager.
 *
 * @param version PIVM's version, which is recorded in the journal
 * @param confirmation confirms or reverts network changes
 * @param scheduled the id of the scheduled plan that is being approved or run, whose approvals no
 *     other caller sees; otherwise null
 */
public record ManagerCaller(
    Actor actor, String version, NetworkConfirmation confirmation, @Nullable String scheduled) {
  public ManagerCaller(Actor actor, String version, NetworkConfirmation confirmation) {
    this(actor, version, confirmation, null);
  }
}
