package pivm.server.web;

import java.util.function.Supplier;
import pivm.server.page.Html;
import pivm.server.page.InsidePage;
import pivm.server.page.LogPage;
import pivm.server.page.VersionsPage;
import pivm.server.service.AccessRefused;
import pivm.server.service.InsideOffer;
import pivm.server.service.InsideView;
import pivm.server.service.LogView;
import pivm.server.service.ServiceUnavailable;
import pivm.server.service.VersionsView;
import pivm.server.web.PageViews.Visit;

/** The pages that read in a guest. If a reading fails, its form stays, with what was typed. */
final class InsideRoutes {

  static Html look(Visit on) {
    InsideOffer guest = on.ask(InsideOffer.class, on.vmid());
    var asked = new InsideView.Asked(on.vmid(), on.byItself());
    return InsidePage.of(
        guest, answer("", () -> InsidePage.answer(guest, on.ask(InsideView.class, asked))));
  }

  static Html log(Visit on) {
    InsideOffer guest = on.ask(InsideOffer.class, on.vmid());
    var asked =
        new LogView.Asked(
            on.vmid(),
            on.query().text("unit").strip(),
            Math.clamp(
                PageViews.number(on.query().text("hours"), LogPage.USUAL_HOURS),
                1,
                LogPage.USUAL_HOURS),
            on.query().text("find"),
            on.byItself());
    return LogPage.of(
        guest,
        asked,
        answer(guest.logsObstacle(), () -> LogPage.answer(on.ask(LogView.class, asked))));
  }

  static Html versions(Visit on) {
    InsideOffer guest = on.ask(InsideOffer.class, on.vmid());
    var asked =
        new VersionsView.Asked(
            on.vmid(), on.query().text("path"), on.query().text("from"), on.byItself());
    return VersionsPage.of(
        guest,
        asked.path(),
        answer(
            guest.versionsObstacle(),
            () ->
                asked.path().isEmpty()
                    ? Html.NONE
                    : asked.source().isEmpty()
                        ? VersionsPage.answer(guest, on.ask(VersionsView.class, asked))
                        : VersionsPage.answer(on.ask(VersionsView.Comparison.class, asked))));
  }

  private static Html answer(String obstacle, Supplier<Html> reading) {
    try {
      return obstacle.isEmpty() ? reading.get() : InsidePage.refusal(obstacle);
    } catch (AccessRefused refused) {
      if (refused.unknown()) {
        throw refused;
      }
      return InsidePage.refusal(refused.sentence());
    } catch (ServiceUnavailable away) {
      return InsidePage.waiting(away.sentence());
    }
  }

  private InsideRoutes() {}
}
