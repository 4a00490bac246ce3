package pivm.server.page;

import java.util.List;
import pivm.engine.model.action.Action;
import pivm.server.service.ObjectView;
import pivm.server.service.PageRequest;

/** The page that explains a storage, an interface or any other object but a guest. */
public final class ObjectPage {
  private static final Html IGNORE =
      new Html(
"""
<li><button formaction="/propose" name="what" value="ignore-object">Ignore</button><small>Stops comparing these fields.</small></li>
""");

  private ObjectPage() {}

  public static Html of(ObjectView seen, PageFrame frame) {
    boolean differs = !seen.differences().isEmpty();
    return Html.of(
        "<header class=\"lead\"><h1>The {}{}</h1>{}</header>{}{}",
        seen.title(),
        differs ? " differs from its entry" : "",
        Html.repeat("<p>An apply would {}</p>", seen.differences()),
        Html.when(differs && seen.answers(), answers(seen, frame)),
        ReasonTables.of(List.of(seen.reasons())));
  }

  private static Html answers(ObjectView seen, PageFrame frame) {
    return Html.of(
"""
<section class="panel padded object-answers"><form method="post" action="/propose">{}<input type="hidden" name="of" value="{}"><ul class="answers tall"><li><a class="button" href="{}">{}</a><small>Shows the plan first.</small></li>{}{}</ul></form></section>
""",
        frame.field(),
        seen.name(),
        new PageRequest(Action.APPLY, seen.name(), "").address(),
        seen.followed() ? "Reset to git" : "Apply its entry",
        Html.of(
            "<li><button formaction=\"/propose\" name=\"what\" value=\"keep-object\">Update {}</button><small>Writes its current state to its entry.</small></li>",
            seen.followed() ? "git" : "the manifest"),
        Html.when(seen.ignorable(), IGNORE));
  }
}
