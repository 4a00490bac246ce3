package pivm.server.page;

import java.util.List;
import pivm.server.service.GuestAccess;
import pivm.server.service.ReasonTable;

/** Lists answers about connections and permissions, with what decides them. */
final class ReasonTables {
  private static final int UNFOLDED = 6;

  static Html of(List<ReasonTable> tables) {
    return Html.each(
        tables,
        one ->
            Html.of(
                "<section class=\"panel padded\"><h2>{}</h2>{}{}</section>",
                one.title(),
                FoldedList.of(
                    "list reasons", one.rows().stream().map(ReasonTables::row).toList(), UNFOLDED),
                TablePage.notes(one.notes())));
  }

  static Html ofGuest(GuestAccess access, int vmid) {
    return Html.of(
        "{}<p class=\"soft\">{}<a href=\"{}\">Ask about its connections</a></p>",
        of(access.answers()),
        access.pending() ? "Its connections and permissions haven’t all been read yet. " : "",
        FirewallPage.address(Integer.toString(vmid), ""));
  }

  private static Html row(ReasonTable.Row row) {
    return Html.of(
        "<li><strong>{}</strong> <span>{}</span><div>{}</div></li>",
        row.who(),
        row.what(),
        TablePage.notes(row.reasons()));
  }

  private ReasonTables() {}
}
