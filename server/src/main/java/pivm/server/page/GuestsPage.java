package pivm.server.page;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.report.GuestState;
import pivm.server.service.GuestSelection;
import pivm.server.service.SearchQuery;
import pivm.server.service.SearchResult;
import pivm.server.service.SearchResult.Other;

/** The paginated list of guests, followed by any other search results. */
public final class GuestsPage {
  private static final Pattern ONE = Pattern.compile("(tag|node|pool|job|vmid):(\\S+)");

  public static Html of(SearchResult found, PageFrame frame) {
    SearchQuery search = found.search();
    return Html.of(
        """
        <header class="lead side"><h1>{}</h1><form class="row" action="/guests" role="search" aria-label="Guests"><input type="search" name="q" value="{}" aria-label="Find guests" placeholder="Name, node:pve-3, tag:web" size="26"><button>Find</button>{}</form></header>
        {}{}{}{}{}{}{}
        """,
        title(found),
        search.words(),
        Html.when(found.mayCreate(), NewGuestPage.button()),
        GuestBalance.of(found.states(), search.words(), search.state()),
        nodes(found.nodes()),
        others(found.others()),
        found.guests().isEmpty() ? hint(search) : selectable(found, frame),
        found.pages() == 1 ? Html.NONE : turning(found),
        found.map().isEmpty() ? Html.NONE : NodeMap.found(found.map(), search.words().strip()),
        Html.onlyIf(
            !found.runs().isEmpty(),
            "<section class=\"panel padded\"><h2>Runs</h2>{}</section>",
            Pages.past(found.runs())));
  }

  private static Html hint(SearchQuery search) {
    return search.words().isBlank()
        ? Html.NONE
        : new Html(
            "<p class=\"soft after\">You can search for guests by name, VMID, address, tag or node,"
                + " and for images, proposals and past runs. <a href=\"/guests\">Show all"
                + " guests</a></p>");
  }

  private static String title(SearchResult found) {
    GuestState shown = found.search().state();
    String state = shown == null ? "" : ": " + GuestStateText.title(shown).toLowerCase(Locale.ROOT);
    String words = found.search().words().strip();
    Matcher one = ONE.matcher(words);
    if (one.matches()) {
      return NumberText.of(found.number(), "guest")
          + switch (one.group(1)) {
            case "tag" -> (found.number() == 1 ? " has the tag " : " have the tag ") + one.group(2);
            case "node" -> " on " + one.group(2);
            case "vmid" -> "";
            default -> " in " + one.group(1) + " " + one.group(2);
          }
          + state;
    }
    return words.isEmpty()
        ? (shown == null ? "Guests" : NumberText.of(found.number(), "guest") + state)
        : (found.number() == 0 ? "No guest" : NumberText.of(found.number(), "guest"))
            + (found.number() < 2 ? " matches “" : " match “")
            + words
            + "”"
            + state;
  }

  private static Html nodes(List<String> nodes) {
    return Html.onlyIf(
        !nodes.isEmpty(),
        "<p class=\"words\"><strong>{}</strong>{}</p>",
        CountedNouns.of(nodes.size(), "node"),
        Html.each(nodes, node -> Html.of("<a href=\"/nodes/{}\">{}</a>", node, node)));
  }

  private static Html others(List<Other> others) {
    return Html.each(
        others,
        one ->
            Html.of(
                "<p class=\"words\"><strong>{}</strong><a href=\"{}\">{}</a></p>",
                one.kind(),
                one.path(),
                one.name()));
  }

  /** Returns the address of the list of just these guests. */
  static String address(GuestSelection guests) {
    return "/guests?q=vmid:" + guests.text();
  }

  private static Html selectable(SearchResult found, PageFrame frame) {
    int all = found.all().vmids().size();
    return Html.of(
        """
        <form class="panel picks" action="{}">{}<div class="picked slim"><button>Act on the selected guests</button>{}<p class="small soft"><i class="mark ct"></i> container <i class="mark"></i> VM <i class="mark off"></i> stopped or unknown</p></div></form>
        """,
        SelectionPage.PATH,
        GuestTable.selectable(found, frame),
        Html.onlyIf(
            all > 1,
            "<a href=\"{}?of={}\">Act on all {}</a>",
            SelectionPage.PATH,
            found.all().text(),
            all));
  }

  private static Html turning(SearchResult found) {
    return Html.of(
        "<p class=\"row foot after\">{} {} to {} of {} {}</p>",
        found.page() == 1 ? Html.NONE : link(found, found.page() - 1, "Previous"),
        NumberText.of((found.page() - 1) * SearchResult.ROWS + 1),
        NumberText.of((found.page() - 1) * SearchResult.ROWS + found.guests().size()),
        NumberText.of(found.number()),
        found.page() == found.pages() ? Html.NONE : link(found, found.page() + 1, "Next"));
  }

  private static Html link(SearchResult found, int page, String text) {
    return Controls.button(address(found.search(), page, found.search().order()), text);
  }

  static String address(SearchQuery search, int page, SearchQuery.Order order) {
    GuestState state = search.state();
    return "/guests?q="
        + query(search.words())
        + "&state="
        + (state == null ? "" : GuestStateText.word(state))
        + "&page="
        + page
        + (order == SearchQuery.Order.ATTENTION ? "" : "&sort=" + order.word());
  }

  static String query(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  private GuestsPage() {}
}
