package pivm.server.page;

import java.util.ArrayList;
import java.util.List;
import pivm.engine.rails.Rail;
import pivm.engine.rails.review.RailCheck;

/** The safety rails below a plan. Those that pass are folded away. */
final class RailList {
  static Html of(List<RailCheck> rails) {
    List<Html> open = new ArrayList<>();
    List<Html> passed = new ArrayList<>();
    rails.forEach(one -> (one.state() == RailCheck.State.PASSED ? passed : open).add(rail(one)));
    return Html.onlyIf(
        !rails.isEmpty(),
        "<section class=\"panel padded rails\"><h2>Safety rails</h2>{}{}</section>",
        Html.ifAny("<ul>{}</ul>", Html.all(open)),
        Html.onlyIf(
            !passed.isEmpty(),
            "<details><summary>{} passed</summary><ul>{}</ul></details>",
            NumberText.of(passed.size(), "rail"),
            Html.all(passed)));
  }

  private static Html rail(RailCheck check) {
    Html sign =
        switch (check.state()) {
          case FORBIDS -> Icons.icon("no", "loss");
          case ASKS -> Icons.icon("wait", "stir");
          case WAITS -> Icons.icon("wait");
          case OPEN -> Icons.icon("ne", "stir");
          case PASSED -> Icons.icon("ok", "good");
        };
    return Html.of(
        "<li>{}<p><strong>{}</strong> <span class=\"hide\">{}: </span>{}</p></li>",
        sign,
        // This rail also asks about restarts, which destroy nothing.
        check.rail() == Rail.DESTRUCTIVE ? "downtime or loss" : check.rail().word(),
        check.state().word(),
        MessageText.of(check.text()));
  }

  private RailList() {}
}
