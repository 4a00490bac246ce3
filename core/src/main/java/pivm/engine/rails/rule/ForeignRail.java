package pivm.engine.rails.rule;

import java.util.List;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.ProjectedGuest;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.Verdict;
import pivm.engine.text.SpelledNumbers;

/** Reports guests that aren't in any manifest. PIVM never changes these guests. */
public final class ForeignRail implements RailRule {

  @Override
  public List<Verdict> check(ProjectedCluster start) {
    List<Subject> foreign = start.plan().foreign();
    if (foreign.isEmpty()) {
      return List.of();
    }
    String message =
        CountedNouns.of(foreign.size(), "guest")
            + (foreign.size() == 1 ? " is" : " are")
            + " not in any manifest and won't be changed: "
            + some(foreign);
    String advice = "pivm import adopts " + (foreign.size() == 1 ? "it" : "them");
    return switch (start.request().policy().foreign()) {
      case IGNORE -> List.of();
      case WARN -> List.of(Rail.FOREIGN.allows(null, message).advising(advice));
      case BLOCK ->
          start.plan().steps().isEmpty()
              ? List.of(Rail.FOREIGN.allows(null, message).advising(advice))
              : List.of(
                  Rail.FOREIGN
                      .blocks(null, message)
                      .advising(advice + ", as rails.foreign: block requires"));
    };
  }

  private static String some(List<Subject> foreign) {
    return SpelledNumbers.first(5, foreign.stream().map(Subject::text).toList());
  }

  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    ReviewRequest request = before.request();
    ProjectedGuest guest = before.guest(step.vmid());
    if (guest == null
        || guest.ours()
        || request.entry(step.vmid()) != null
        || request.named().contains(step.vmid())) {
      return List.of();
    }
    return List.of(
        Rail.FOREIGN
            .blocks(step, guest.subject(), "is not in any manifest, so it is left unchanged")
            .advising(Advice.command("import it first", "pivm import " + step.vmid())));
  }
}
