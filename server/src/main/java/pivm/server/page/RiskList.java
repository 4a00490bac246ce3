package pivm.server.page;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import pivm.server.service.Overview;
import pivm.server.service.Overview.GuestMark;
import pivm.server.service.Overview.Remedy;
import pivm.server.service.TaskLog;

/** The rows of troubles, and the signs that the map draws on guests. */
final class RiskList {
  private static final int SHOWN = 3;
  private static final int SHOWN_BROKEN = 15;
  private static final int MOST = 100;

  /** Lists what is broken, for the page that explains it. */
  static Html broken(List<Overview.Fact> facts) {
    return section("Broken", rows(facts.stream(), true), SHOWN_BROKEN);
  }

  /** Lists what is broken, at risk, resolved and not checked, each trouble with its next step. */
  static Html of(List<Overview.Fact> offline, Overview.Facts facts) {
    int more = facts.dangers().size() - facts.broken() - MOST;
    String unread = (String.join(" ", facts.unchecked()) + " " + facts.inside()).strip();
    return Html.all(
        section(
            "Broken",
            rows(
                Stream.concat(offline.stream(), facts.dangers().stream().limit(facts.broken())),
                true),
            SHOWN_BROKEN),
        section(
            "At risk",
            rows(facts.dangers().stream().skip(facts.broken()).limit(MOST), false),
            SHOWN),
        Html.onlyIf(more > 0, "<p class=\"unread\">{} more aren’t listed.</p>", more),
        section(
            "Resolved",
            facts.resolved().stream()
                .map(one -> row(one, "is-resolved", "ok", one.remedies()))
                .toList(),
            SHOWN),
        Html.onlyIf(!unread.isEmpty(), "<p class=\"unread\">{}</p>", unread));
  }

  private static Html section(String title, List<Html> rows, int shown) {
    return Html.onlyIf(
        !rows.isEmpty(),
        "<section class=\"troubles\"><h2 class=\"hide\">{}</h2>{}</section>",
        title,
        FoldedList.of("", rows, shown));
  }

  private static List<Html> rows(Stream<Overview.Fact> facts, boolean broken) {
    return facts
        .map(one ->
            row(
                one,
                broken ? "is-broken" : "is-at-risk",
                broken ? "no" : "i-warn",
                one.remedies().isEmpty() ? List.of(details(one.path())) : one.remedies()))
        .toList();
  }

  private static Remedy details(String path) {
    String label =
        switch (path.replaceFirst("/(\\w*).*", "$1")) {
          case "tasks" -> "Read the log";
          case "storages" -> "See the storage";
          case "guests" -> "See the guest";
          case "nodes" -> "See the node";
          case "backups" -> "See the backups";
          default -> "See details";
        };
    return new Remedy(label, path);
  }

  private static Html row(Overview.Fact fact, String style, String icon, List<Remedy> remedies) {
    return Html.of(
        "<li class=\"{}\">{}{}{}</li>", style, Icons.icon(icon), text(fact), buttons(remedies));
  }

  static Html text(Overview.Fact fact) {
    return fact.isHeaded()
        ? Html.of(
            "<p class=\"headed\"><a href=\"{}\">{}</a> <span>{}{}</span></p>",
            fact.path(),
            fact.subject(),
            MessageText.of(fact.sentence()),
            Html.onlyIf(
                fact.path().startsWith(TaskLog.PATH) && !fact.remedies().isEmpty(),
                " <a href=\"{}\">Log</a>",
                fact.path()))
        : Html.of(
            "<p><a href=\"{}\">{}</a>: {}</p>",
            fact.path(),
            fact.subject(),
            MessageText.of(fact.sentence()));
  }

  static Html buttons(List<Remedy> remedies) {
    return Html.each(remedies, one -> Controls.button(one.path(), one.label()));
  }

  /** Draws a sign around a point. */
  static Html sign(GuestMark.Kind kind, double x, double y) {
    return switch (kind) {
      case FULL ->
          Html.of(
              "<path class=\"sign full\" d=\"M{} {}h8v8h-8z\"/>",
              NodeMap.f(x - 4),
              NodeMap.f(y - 4));
      case SLOW ->
          Html.of(
              "<path class=\"sign slow\" d=\"M{} {}l5.5 10h-11z\"/>",
              NodeMap.f(x),
              NodeMap.f(y - 5));
      case BACKUP ->
          Html.of(
              "<path class=\"sign\" d=\"M{} {}a3.5 3.5 0 0 0 5 -5a3.5 3.5 0 0 0 -5 5l5 -5\"/>",
              NodeMap.f(x - 2.5),
              NodeMap.f(y + 2.5));
    };
  }

  static Html legend(Collection<GuestMark.Kind> drawn) {
    return Html.all(
        drawn.stream()
            .distinct()
            .sorted()
            .map(kind ->
                Html.of(
                    "<span><svg viewBox=\"0 0 12 12\" width=\"12\" height=\"12\" aria-hidden=\"true\">{}</svg>{}</span>",
                    sign(kind, 6, 6),
                    kind.words()))
            .toList());
  }

  private RiskList() {}
}
