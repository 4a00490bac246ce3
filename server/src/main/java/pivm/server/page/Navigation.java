package pivm.server.page;

import java.util.List;
import java.util.stream.Stream;
import pivm.server.service.PageHeader;

/** The tabs, and the sections of each. */
public record Navigation(List<Section> all) {
  private static final String PLAN = "/plan";
  private static final String PROPOSALS = "/proposals";

  /** With more links than this, a tab's last one is a menu of its remaining sections. */
  private static final int MOST_LINKS = 5;

  /** A tab leads to its first section. */
  public enum Tab {
    OVERVIEW("Overview", "i-overview"),
    GUESTS("Guests", "i-guests"),
    CHANGES("Changes", "i-history"),
    BACKUPS("Backups", "i-backups"),
    NETWORK("Network", "i-network"),
    DATACENTER("Datacenter", "i-datacenter");

    private final String title;
    private final String icon;

    Tab(String title, String icon) {
      this.title = title;
      this.icon = icon;
    }
  }

  public record Section(Tab tab, String path, String title) {}

  private List<Section> of(Tab tab) {
    return all.stream().filter(one -> one.tab() == tab).toList();
  }

  private boolean has(Tab tab, String path) {
    return of(tab).stream().anyMatch(one -> one.path().equals(path));
  }

  Html tabs(String path, PageHeader banner) {
    return Html.all(
        Stream.of(Tab.values())
            .map(tab ->
                Controls.tab(
                    of(tab).getFirst().path(),
                    Html.of(
                        "{}{}{}",
                        Icons.icon(tab.icon),
                        tab.title,
                        Html.when(has(tab, PLAN), questions(banner))),
                    has(tab, path)))
            .toList());
  }

  /** Returns the second row of links; nothing for a tab with one section. */
  Html sections(String path, PageHeader banner) {
    Tab tab = Stream.of(Tab.values()).filter(one -> has(one, path)).findFirst().orElse(null);
    if (tab == null || of(tab).size() < 2) {
      return Html.NONE;
    }
    List<Section> own = of(tab);
    int shown = own.size() > MOST_LINKS ? MOST_LINKS - 1 : own.size();
    return Html.of(
        "<nav class=\"sections\" aria-label=\"{}\">{}{}</nav>",
        tab.title,
        links(own.subList(0, shown), path, banner),
        menu(own.subList(shown, own.size()), path, banner));
  }

  private static Html menu(List<Section> more, String path, PageHeader banner) {
    return Html.onlyIf(
        !more.isEmpty(),
        "<details><summary>{}{}</summary><div class=\"panel\">{}</div></details>",
        more.stream()
            .filter(one -> one.path().equals(path))
            .map(one -> "More: " + one.title())
            .findFirst()
            .orElse("More"),
        Icons.icon("i-down"),
        links(more, path, banner));
  }

  private static Html links(List<Section> sections, String path, PageHeader banner) {
    boolean hasProposals = banner.followsGit() || path.equals(PROPOSALS);
    return Html.all(
        sections.stream()
            .filter(one -> hasProposals || !one.path().equals(PROPOSALS))
            .map(one ->
                Controls.tab(
                    one.path(),
                    Html.of(
                        "{}{}", one.title(), Html.when(one.path().equals(PLAN), questions(banner))),
                    one.path().equals(path)))
            .toList());
  }

  private static Html questions(PageHeader banner) {
    return Html.onlyIf(
        banner.questions() > 0, " <b title=\"need approval\">{}</b>", banner.questions());
  }
}
