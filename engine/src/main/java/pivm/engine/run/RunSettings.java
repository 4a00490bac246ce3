package pivm.engine.run;

import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.Actor;
import pivm.engine.run.follow.WaitLimits;

/**
 * The actor of a run and the rules that apply to it.
 *
 * @param version PIVM's version, for the journal
 * @param fromGit true if the manifests are those of a commit, whoever applies them
 */
public record RunSettings(
    Actor actor, String version, RailPolicy policy, WaitLimits limits, boolean fromGit) {
  public RunSettings(Actor actor, String version, RailPolicy policy, WaitLimits limits) {
    this(actor, version, policy, limits, false);
  }

  public RunSettings withLimits(WaitLimits other) {
    return new RunSettings(actor, version, policy, other, fromGit);
  }
}
