package pivm.cli.laws;

import java.util.ArrayList;
import java.util.List;
import pivm.engine.model.action.Action;
import pivm.engine.report.plan.PlanGroup.Category;
import pivm.server.service.AccessRefused;
import pivm.server.service.PageRequest;
import pivm.server.service.PlanView;

/** Law 4: other routes to the same state are blocked alike, and name the same consequences. */
final class OneVerdict {
  private final Scene scene;
  private final ShownPlan plan;
  private final List<Breach> breaches = new ArrayList<>();

  private OneVerdict(Scene scene, ShownPlan plan) {
    this.scene = scene;
    this.plan = plan;
  }

  /** Plans the order's other routes, and leaves manifests and stored data as they were. */
  static List<Breach> judge(Scene scene, Order order, ShownPlan plan) {
    var judge = new OneVerdict(scene, plan);
    // Whose privileges count differs between the routes.
    if (plan.lacksPrivileges()
        || !plan.exists()
        || (!plan.hasSteps() && !plan.isBlocked())
        || scene.followsGit()) {
      return List.of();
    }
    SavedFiles files = scene.save();
    for (String edit : scene.inSync ? order.all("same") : List.<String>of()) {
      judge.edit(edit);
      files.restore();
      scene.inSync = true;
    }
    for (String line : order.all("ask")) {
      List<String> words = Words.split(scene.fill(line));
      Action action = Action.valueOf(words.getFirst());
      String object = words.size() > 1 ? words.get(1) : "";
      List<String> values = words.subList(Math.min(2, words.size()), words.size());
      if (!action.task().isEmpty()) {
        judge.tool(action, object, values);
      }
      if (!action.title().isEmpty() && scene.testbed instanceof SimulatedTestbed) {
        judge.form(OtherFrontEnds.form(action, object, values));
      }
      files.restore();
    }
    return judge.breaches;
  }

  private void edit(String line) {
    // Under HA, an entry declares the power in "ha" instead.
    boolean byHa = !scene.dump().guest(scene.vmid(), "ha").isEmpty();
    if ((byHa && line.matches(".* state=(running|stopped)"))
        || !scene.type("pivm " + line).isEmpty()) {
      return;
    }
    ShownPlan other = ShownPlan.in(scene.pivm(List.of("apply", "--json")));
    if (other.hasSteps() || other.isBlocked()) {
      compare(
          "edit", other.isBlocked(), other.worse().equals(plan.worse()), other.worse().toString());
    }
  }

  private void tool(Action action, String object, List<String> values) {
    String answer =
        OtherFrontEnds.tool(scene, "plan_task", OtherFrontEnds.task(action, object, values));
    boolean blocked =
        !answer.matches("(?s).*needs: (nothing|person|a person).*")
            || answer.matches("(?sm).*^(blocked|can't): .*");
    compare("tool", blocked, plan.worse().isEmpty() || answer.contains("(worse)"), "none");
  }

  private void form(PageRequest request) {
    PlanView view;
    try {
      view = OtherFrontEnds.page(scene, (page, root) -> page.plans().plan(root, request));
    } catch (AccessRefused refused) {
      compare("form", true, true, "");
      return;
    }
    boolean blocked =
        view.parts().stream()
            .anyMatch(
                part -> part.kind() == PlanView.Kind.BLOCKED || part.category() == Category.HELD);
    boolean worse =
        view.consequences().stream().anyMatch(one -> one.direction().word().equals("worse"));
    compare("form", blocked, worse == !plan.worse().isEmpty(), view.consequences().toString());
  }

  private void compare(
      String route, boolean blocked, boolean sameConsequences, String consequences) {
    if (blocked != plan.isBlocked()) {
      breaches.add(
          Law.ONE_VERDICT.broken(
              blocked
                  ? "only the " + route + " is blocked"
                  : "the "
                      + route
                      + " isn't blocked by "
                      + plan.blocks().stream().map(one -> one.text("message")).toList()));
    } else if (!blocked && !sameConsequences) {
      breaches.add(
          Law.ONE_VERDICT.broken(
              "the "
                  + route
                  + " has other consequences: "
                  + consequences
                  + " instead of "
                  + plan.worse()));
    }
  }
}
