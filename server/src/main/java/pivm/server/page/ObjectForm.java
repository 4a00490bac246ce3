package pivm.server.page;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.model.plan.CountedNouns;
import pivm.server.service.DatacenterView.ObjectField;
import pivm.server.service.DatacenterView.ObjectLine;
import pivm.server.service.DatacenterView.ObjectList;
import pivm.server.service.DatacenterView.ObjectState;
import pivm.server.service.DraftView;
import pivm.server.service.EntryEditRequest;
import pivm.server.service.ObjectView;

/** The form that edits the entry of a storage, pool or other datacenter object. */
public final class ObjectForm {

  /**
   * @param sent the submitted fields by name; only the id when the form is first shown
   * @param request null when the form is first shown
   * @param draft the preview of the proposal; null if nothing can be proposed
   */
  public static Html of(
      ObjectList list,
      Map<String, String> sent,
      boolean followed,
      @Nullable EntryEditRequest request,
      @Nullable DraftView draft,
      PageFrame frame) {
    String id = sent.getOrDefault("id", "").strip();
    ObjectLine object =
        "add".equals(sent.get("verb"))
            ? null
            : list.objects().stream().filter(one -> one.id().equals(id)).findFirst().orElse(null);
    ClusterCollection row = ClusterCollections.get(list.word());
    List<Html> common = new ArrayList<>();
    List<Html> advanced = new ArrayList<>();
    common.add(
        Html.of(
            "<input type=\"hidden\" name=\"verb\" value=\"{}\">", object == null ? "add" : "set"));
    if (object == null) {
      common.add(
          Html.of(
              "<p><label for=\"id\">id</label><input id=\"id\" name=\"id\" value=\"{}\" required><small>{}</small></p>",
              id,
              row.idsInWords()));
    } else {
      common.add(Html.of("<input type=\"hidden\" name=\"id\" value=\"{}\">", id));
    }
    for (ObjectField field : list.fields()) {
      String declared = object == null ? "" : object.declared().getOrDefault(field.name(), "");
      String observed = object == null ? "" : object.observed().getOrDefault(field.name(), "");
      (field.description().isEmpty() && declared.isEmpty() ? advanced : common)
          .add(field(field, declared, observed, sent));
    }
    if (object != null && !row.isPermanent()) {
      common.add(
          field(
              new ObjectField(
                  "state",
                  "choose absent to remove the object; removal needs approval",
                  List.of("present", "absent"),
                  List.of()),
              object.state() == ObjectState.TO_REMOVE ? "absent" : "present",
              "",
              sent));
    }
    return Html.of(
        """
        <header class="lead"><h1>{}</h1><p>This form edits the object’s entry in <code>{}</code>. PIVM doesn’t compare empty fields with Proxmox. If you clear a declared field, its value is unset. <a href="{}">Back to the list</a>{}</p></header>
        <form class="halves" method="post" action="{}">{}<input type="hidden" name="what" value="object"><input type="hidden" name="kind" value="{}">
        <div class="form">{}{}
        <p class="wide-field"><label for="title">Reason</label><input id="title" name="title" value="{}" maxlength="100"><small>used as the title of the proposal</small></p>
        <p class="row wide-field"><button>Preview</button><small>Checks the values and the safety rails.</small></p></div>
        <div>{}</div></form>
        """,
        object == null
            ? "Add " + CountedNouns.withArticle(list.noun())
            : "Change " + row.subject(id),
        list.manifest(),
        DatacenterPage.address(row.family().word()),
        Html.when(
            object != null,
            Html.of(
                " · <a href=\"{}\">Who set its values?</a>",
                ObjectView.address(list.word() + "/" + id))),
        DatacenterPage.EDIT,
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
            ? input(field, value)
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

  private static Html input(ObjectField field, String value) {
    String name = field.name();
    boolean suggests = !field.suggestions().isEmpty();
    return Html.of(
        "<input id=\"f-{}\" name=\"{}{}\" value=\"{}\"{}>{}",
        name,
        EditPage.NEW,
        name,
        value,
        Html.when(suggests, Html.of(" list=\"l-{}\"", name)),
        Html.when(
            suggests,
            Html.of(
                "<datalist id=\"l-{}\">{}</datalist>",
                name,
                Html.all(
                    field.suggestions().stream()
                        .map(one -> Html.of("<option value=\"{}\">", one))
                        .toList()))));
  }

  private ObjectForm() {}
}
