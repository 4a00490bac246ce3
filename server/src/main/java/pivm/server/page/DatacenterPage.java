package pivm.server.page;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.server.service.DatacenterView;
import pivm.server.service.DatacenterView.ObjectField;
import pivm.server.service.DatacenterView.ObjectLine;
import pivm.server.service.DatacenterView.ObjectList;
import pivm.server.service.DatacenterView.ObjectState;
import pivm.server.service.DraftView;
import pivm.server.service.EntryEditRequest;

/**
 * The page that lists storages, pools, backup jobs and other datacenter objects, and the form for
 * editing them.
 */
public final class DatacenterPage {
  public static final String PATH = "/datacenter";
  public static final String EDIT = PATH + "/edit";
  private static final int MOST_FIELDS = 5;

  public static Html of(DatacenterView seen) {
    return Html.of(
        """
        <header class="lead"><h1>Datacenter</h1><p>{}</p></header><div class="halves">{}</div>
        """,
        seen.lists().isEmpty()
            ? "You don’t have permission to see any storages, pools or backup jobs."
            : "These objects are declared in the cluster folder, with one file for each kind.",
        Html.all(seen.lists().stream().map(DatacenterPage::list).toList()));
  }

  private static Html list(ObjectList list) {
    return Html.of(
        "<section><h2>{}s <span class=\"soft count\">{}</span></h2>{}<ul class=\"list\">{}</ul>{}</section>",
        list.noun().substring(0, 1).toUpperCase(Locale.ROOT) + list.noun().substring(1),
        list.problem().isEmpty() ? list.objects().size() : "",
        Html.when(!list.problem().isEmpty(), Html.of("<p class=\"soft\">{}</p>", list.problem())),
        Html.all(list.objects().stream().map(one -> line(list, one)).toList()),
        Html.when(
            list.mayAdd(),
            Html.of(
                "<p class=\"slim after\"><a class=\"button\" href=\"{}\">Add a {}</a></p>",
                address(list, ""),
                list.noun())));
  }

  private static String address(ObjectList list, String id) {
    return EDIT + "?kind=" + list.word() + "&id=" + URLEncoder.encode(id, StandardCharsets.UTF_8);
  }

  private static Html line(ObjectList list, ObjectLine object) {
    Map<String, String> values =
        object.state() == ObjectState.TO_CREATE ? object.declared() : object.observed();
    return Html.of(
        "<li class=\"done two\"><div><strong>{}</strong> {}<small class=\"soft\">{}</small></div>{}</li>",
        list.noun().equals("storage") && object.state() != ObjectState.TO_CREATE
            ? Html.of("<a href=\"{}{}\">{}</a>", StoragePage.PATH, object.id(), object.id())
            : Html.of("{}", object.id()),
        switch (object.state()) {
          case IN_SYNC -> new Html("<span class=\"soft\">in sync</span>");
          case UNDECLARED -> new Html("<span class=\"soft\">not declared</span>");
          case UNCHECKED -> new Html("<a href=\"/plan\">not checked</a>");
          case DIFFERS -> new Html("<a href=\"/plan\">differs</a>");
          case TO_CREATE -> new Html("<a href=\"/plan\">to be created</a>");
          case TO_REMOVE -> new Html("<a href=\"/plan\">to be removed</a>");
        },
        list.fields().stream()
            .filter(field -> !field.description().isEmpty() && values.containsKey(field.name()))
            .limit(MOST_FIELDS)
            .map(field ->
                field.name() + " " + values.getOrDefault(field.name(), "").replace(",", ", "))
            .collect(Collectors.joining(" · ")),
        Html.when(
            object.mayChange(),
            Html.of(
                "<div class=\"slim\"><a class=\"button\" href=\"{}\" aria-label=\"Edit {} {}\">Edit</a></div>",
                address(list, object.id()),
                list.noun(),
                object.id())));
  }

  /**
   * @param sent the submitted fields by name; only the id when the form is first shown
   * @param request null when the form is first shown
   * @param draft the preview of the proposal; null if nothing can be proposed
   */
  public static Html form(
      ObjectList list,
      Map<String, String> sent,
      boolean followed,
      @Nullable EntryEditRequest request,
      @Nullable DraftView draft,
      PageFrame frame) {
    String id = sent.getOrDefault("id", "").strip();
    ObjectLine object =
        list.objects().stream().filter(one -> one.id().equals(id)).findFirst().orElse(null);
    List<Html> common = new ArrayList<>();
    List<Html> advanced = new ArrayList<>();
    if (object == null) {
      common.add(
          Html.of(
              "<p><label for=\"id\">id</label><input id=\"id\" name=\"id\" value=\"{}\" required></p>",
              id));
    } else {
      common.add(Html.of("<input type=\"hidden\" name=\"id\" value=\"{}\">", id));
    }
    for (ObjectField field : list.fields()) {
      String declared = object == null ? "" : object.declared().getOrDefault(field.name(), "");
      String observed = object == null ? "" : object.observed().getOrDefault(field.name(), "");
      (field.description().isEmpty() && declared.isEmpty() ? advanced : common)
          .add(field(field, declared, observed, sent));
    }
    if (object != null) {
      common.add(
          field(
              new ObjectField(
                  "state",
                  "choose absent to remove the object; removal needs approval",
                  List.of("present", "absent")),
              object.state() == ObjectState.TO_REMOVE ? "absent" : "present",
              "",
              sent));
    }
    return Html.of(
        """
        <header class="lead"><h1>{}</h1><p>This form edits the object’s entry in <code>{}</code>. PIVM doesn’t compare empty fields with Proxmox. If you clear a declared field, its value is unset. <a href="{}">Back to the list</a></p></header>
        <form class="halves" method="post" action="{}">{}<input type="hidden" name="what" value="object"><input type="hidden" name="kind" value="{}">
        <div class="form">{}{}
        <p class="wide-field"><label for="title">Reason</label><input id="title" name="title" value="{}" maxlength="100"><small>used as the title of the proposal</small></p>
        <p class="row wide-field"><button>Preview</button><small>Checks the values and the safety rails.</small></p></div>
        <div>{}</div></form>
        """,
        object == null ? "Add a " + list.noun() : "Change " + list.noun() + " " + id,
        list.manifest(),
        PATH,
        EDIT,
        frame.field(),
        list.word(),
        Html.all(common),
        Html.when(
            !advanced.isEmpty(),
            Html.of(
                "<details class=\"wide-field\"><summary>{} more</summary><div class=\"form after\">{}</div></details>",
                advanced.size(),
                Html.all(advanced))),
        sent.getOrDefault("title", ""),
        new DraftPreview(request, draft).shown(followed));
  }

  private static Html field(
      ObjectField field, String declared, String observed, Map<String, String> sent) {
    String name = field.name();
    String value = sent.getOrDefault(EditPage.NEW + name, declared);
    List<String> choices =
        Stream.concat(
                Stream.of(name.equals("state") ? declared : "", declared), field.choices().stream())
            .distinct()
            .toList();
    return Html.of(
        "<p><label for=\"f-{}\">{}</label>{}<input type=\"hidden\" name=\"{}{}\" value=\"{}\"><small>{}</small></p>",
        name,
        name,
        field.choices().isEmpty()
            ? Html.of(
                "<input id=\"f-{}\" name=\"{}{}\" value=\"{}\">", name, EditPage.NEW, name, value)
            : Html.of(
                "<select id=\"f-{}\" name=\"{}{}\">{}</select>",
                name,
                EditPage.NEW,
                name,
                Html.all(choices.stream().map(one -> EditPage.choice(one, value)).toList())),
        EditPage.OLD,
        name,
        declared,
        observed.isEmpty() || observed.equals(declared)
            ? field.description()
            : (field.description() + " (now " + observed + ")").strip());
  }

  private DatacenterPage() {}
}
