package pivm.engine.rails.review;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Clusters;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.plan.Described;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Question;
import pivm.engine.rails.Rail;
import pivm.engine.rails.ReviewRequest;
import pivm.engine.rails.Verdict;

/** Creates checked plans for tests of later stages. */
public final class Reviews {

  private Reviews() {}

  public static ReviewedPlan allowed(Plan plan) {
    return reviewed(plan, Set.of(), List.of());
  }

  public static ReviewedPlan blocking(Plan plan, Set<String> steps) {
    return reviewed(plan, steps, List.of());
  }

  public static ReviewedPlan unconfirmed(Plan plan, String step) {
    var confirmation =
        Described.question(
            "c1",
            "lxc 210",
            "destroy lxc 210",
            new TreeSet<>(Set.of(step)),
            null,
            "",
            Instant.EPOCH,
            Question.Loss.SERVICE);
    return reviewed(plan, Set.of(), List.of(confirmation));
  }

  private static ReviewedPlan reviewed(Plan plan, Set<String> blocked, List<Question> open) {
    List<Verdict> verdicts =
        blocked.stream()
            .map(step -> new Verdict(Rail.RAM, step, Verdict.Result.BLOCKED, "no room"))
            .toList();
    var cluster =
        Clusters.plain(null, "9.2", true, new TreeMap<>(), new TreeMap<>(), new TreeSet<>(), false);
    var inventory =
        new Inventory(
            cluster,
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            AccessRights.all(),
            List.of());
    var request =
        ReviewRequest.of(
            plan,
            inventory,
            new DesiredState(List.of()),
            RailPolicy.defaults(),
            new Actor.Human("root"),
            Instant.EPOCH);
    var unconfirmed = new TreeSet<String>();
    open.forEach(one -> unconfirmed.addAll(one.steps()));
    return new ReviewedPlan(
        request,
        plan,
        verdicts,
        blocked,
        open,
        List.of(),
        List.of(),
        unconfirmed,
        new TreeMap<>(),
        List.of(),
        plan.steps(),
        "",
        PersonalSteps.NONE);
  }
}
