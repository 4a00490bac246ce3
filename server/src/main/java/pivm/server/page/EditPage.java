package pivm.server.page;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.server.service.DraftView;
import pivm.server.service.EditView;
import pivm.server.service.EditView.Field;
import pivm.server.service.EntryEditRequest;

/** The form that edits a guest's manifest entry and proposes the result. */
public final class EditPage {
  private static final Map<String, String> TITLES =
      Map.ofEntries(
          Map.entry("hostname", "Name"),
          Map.entry("state", "Power"),
          Map.entry("memory", "Memory, MiB"),
          Map.entry("swap", "Swap, MiB"),
          Map.entry("cores", "Cores"),
          Map.entry("sockets", "Sockets"),
          Map.entry("storage", "Disk: storage:GiB"),
          Map.entry("net0", "Network card"),
          Map.entry("options.onboot", "Start at boot: 1 or 0"),
          Map.entry("options.tags", "Tags"),
          Map.entry("backup_job", "Backup job"));

  /**
   * The name prefixes of the form fields that hold the new value and the originally displayed
   * value.
   */
  public static final String NEW = "f.";

  public static final String OLD = "was.";

  /**
   * @param sent submitted form fields by name; empty when the form is first shown
   * @param request the resulting request; null when the form is first shown
   * @param draft the preview of the proposal; null if nothing can be proposed
   */
  public static Html of(
      EditView seen,
      Map<String, String> sent,
      @Nullable EntryEditRequest request,
      @Nullable DraftView draft,
      PageFrame frame) {
    String name = seen.guest().name();
    List<Html> fields =
        seen.fields().stream()
            .map(field -> field(field, sent.getOrDefault(NEW + field.name(), field.value())))
            .toList();
    return Html.of(
        """
        <header class="lead"><h1>Change {}</h1><p>{} <a href="/guests/{}">Back to {}</a></p></header>
        <form class="halves" method="post" action="/guests/{}/edit">{}<input type="hidden" name="what" value="set"><input type="hidden" name="of" value="{}">
        <div class="form">{}
        <p class="wide-field"><label for="title">Reason</label><input id="title" name="title" value="{}" maxlength="100"><small>used as the title of the proposal</small></p>
        <p class="row wide-field"><button>Preview</button><small>Checks the values and the safety rails.</small></p></div>
        <div>{}</div></form>
        """,
        name,
        seen.followed()
            ? "This opens a proposal. The changes are applied when the proposal is merged."
            : "",
        seen.guest().vmid(),
        name,
        seen.guest().vmid(),
        frame.field(),
        seen.guest().vmid(),
        Html.all(fields),
        sent.getOrDefault("title", ""),
        new DraftPreview(request, draft).shown(seen.followed()));
  }

  private static Html field(Field field, String value) {
    Html input =
        field.choices().isEmpty()
            ? Html.of(
                "<input id=\"{}\" name=\"{}{}\" value=\"{}\">",
                field.name(),
                NEW,
                field.name(),
                value)
            : Html.of(
                "<select id=\"{}\" name=\"{}{}\">{}</select>",
                field.name(),
                NEW,
                field.name(),
                Html.all(field.choices().stream().map(one -> choice(one, value)).toList()));
    return Html.of(
        "<p{}><label for=\"{}\">{}</label>{}<input type=\"hidden\" name=\"{}{}\" value=\"{}\"></p>",
        Html.when(field.value().length() > 40, new Html(" class=\"wide-field\"")),
        field.name(),
        TITLES.getOrDefault(field.name(), field.name().replaceFirst("^options\\.", "")),
        input,
        OLD,
        field.name(),
        field.value());
  }

  static Html choice(String choice, String value) {
    return Html.of(
        "<option value=\"{}\"{}>{}</option>",
        choice,
        Html.when(choice.equals(value), new Html(" selected")),
        choice.isEmpty() ? "not declared" : choice);
  }

  private EditPage() {}
}
