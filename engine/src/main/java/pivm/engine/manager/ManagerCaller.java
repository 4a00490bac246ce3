package pivm.engine.manager;

import pivm.engine.kinds.network.live.NetworkConfirmation;
import pivm.engine.rails.Actor;

/**
 * The user or program that calls a manager.
 *
 * @param version PIVM's version, which is recorded in the journal
 * @param attendant confirms or reverts network changes
 */
public record ManagerCaller(Actor actor, String version, NetworkConfirmation attendant) {}
