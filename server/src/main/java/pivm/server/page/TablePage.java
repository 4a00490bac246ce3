package pivm.server.page;

import java.util.List;

/** A page whose answer is one table. Its text is escaped, unless it is {@link Html}. */
public final class TablePage {

  /**
   * @param rows each with a cell for each column; the first one names the row
   * @param notes what is missing
   */
  public static Html of(
      String title,
      Object lead,
      List<String> columns,
      List<? extends List<?>> rows,
      List<String> notes) {
    return Html.of(
        "<header class=\"lead\"><h1>{}</h1><p>{}</p></header><section class=\"panel padded slide\" tabindex=\"0\" aria-label=\"{}\">{}{}</section>",
        title,
        lead,
        title,
        rows.isEmpty()
            ? new Html("<p>None was found.</p>")
            : Html.of(
                "<table class=\"listing\"><thead><tr>{}</tr></thead><tbody>{}</tbody></table>",
                Html.repeat("<th scope=\"col\">{}</th>", columns),
                Html.each(rows, TablePage::row)),
        notes(notes));
  }

  private static Html row(List<?> cells) {
    return Html.of(
        "<tr><th scope=\"row\">{}</th>{}</tr>",
        cells.getFirst(),
        Html.all(cells.stream().skip(1).map(one -> Html.of("<td>{}</td>", one)).toList()));
  }

  static Html notes(List<String> notes) {
    return Html.repeat("<p class=\"small soft\">{}</p>", notes);
  }

  private TablePage() {}
}
