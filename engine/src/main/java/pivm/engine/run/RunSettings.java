package pivm.engine.run;

import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.Actor;
import pivm.engine.run.follow.WaitLimits;

/**
 * The actor of a run and the rules that apply to it.
 *
 * @param version PIVM's version, for the journal
 */
public record RunSettings(Actor actor, String version, RailPolicy policy, WaitLimits limits) {
  public RunSettings withLimits(WaitLimits other) {
    return new RunSettings(actor, version, policy, other);
  }
}
