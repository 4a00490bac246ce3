package pivm.server.page;

import java.util.List;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.model.plan.CountedNouns;
import pivm.server.service.EditView;
import pivm.server.service.ObjectView;

/** The form that edits the entry of a storage, pool or other datacenter object. */
public final class ObjectForm {
  /**
   * @param type that of a new object; may be empty
   */
  public static Html of(String kind, String type, EditView seen, DraftPreview preview) {
    ClusterCollection row = ClusterCollections.get(kind);
    boolean adds = seen.name().isEmpty();
    Html fields =
        Html.all(
            FieldInputs.hidden("what", "object"),
            FieldInputs.hidden("kind", kind),
            FieldInputs.hidden("verb", adds ? "add" : "set"),
            FieldInputs.hidden("id", seen.name()),
            Html.when(
                adds && !type.isEmpty() && row.typeNames().contains(type),
                FieldInputs.hidden(FieldInputs.NEW + "type", type)),
            new FieldInputs(preview.sent()).of(seen));
    return Html.of(
"""
<header class="lead"><h1>{}</h1><p>What you change is written to <code>{}</code>. <a href="{}">Back to the list</a>{}</p></header>{}
""",
        adds
            ? "Add "
                + CountedNouns.withArticle(row.kind().noun())
                + (type.isEmpty() ? "" : ": " + type)
            : "Change " + row.subject(seen.name()),
        row.manifest(),
        DatacenterPage.address(row.family().word()),
        Html.onlyIf(
            !adds,
            " · <a href=\"{}\">Who set its values?</a>",
            ObjectView.address(kind + "/" + seen.name())),
        seen.types().isEmpty() || preview.request() != null
            ? preview.beside(DatacenterPage.EDIT, fields)
            : types(kind, seen.types()));
  }

  private static Html types(String kind, List<String> types) {
    return Html.of(
        "<section class=\"part\"><h2>Which type?</h2><p class=\"row\">{}</p></section>",
        Html.each(
            types,
            one ->
                Html.of(
                    "<a class=\"button\" href=\"{}?kind={}&amp;type={}\">{}</a>",
                    DatacenterPage.EDIT,
                    kind,
                    one,
                    one)));
  }

  private ObjectForm() {}
}
