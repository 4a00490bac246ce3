package pivm.server.page;

import pivm.server.service.PageHeader;
import pivm.server.service.PastMoment;

/** Tells of an outage, a refused commit or old data, above every page whose title doesn't. */
final class ClusterNotice {
  /** Returns the sentence that comes before anything else; empty if there is none. */
  static String worst(PageHeader banner) {
    PastMoment past = banner.asOf();
    return past == null || past.away() == null
        ? banner.trouble()
        : Pages.unreachable(banner.cluster(), past.away());
  }

  static Html above(Html body, PageHeader banner) {
    String worst = worst(banner);
    boolean untold =
        !worst.isEmpty() && !body.markup().contains(Html.of("<h1>{}</h1>", worst).markup());
    PastMoment past = banner.asOf();
    if (past != null && past.away() != null) {
      return Html.onlyIf(
          untold,
          "<p class=\"as-of\" role=\"status\"><strong>{}</strong> This is its state as of {}. PIVM makes no changes until the cluster is reachable again.</p>",
          worst,
          MomentText.past(past.seen()));
    }
    return Html.all(
        Html.onlyIf(
            untold,
            "<aside class=\"as-of\" aria-label=\"Most urgent\"><strong>{}</strong> <a href=\"/\">See the overview</a></aside>",
            worst),
        past == null
            ? Html.NONE
            : past.databaseAway() != null
                ? ManagerList.outage(
                    past.databaseAway(),
                    "This is the state as of "
                        + MomentText.past(past.seen())
                        + ", and history may be missing.")
                : Html.of(
                    "<p class=\"as-of\" role=\"status\">As of {}. Refreshing.</p>",
                    MomentText.past(past.seen())));
  }

  private ClusterNotice() {}
}
