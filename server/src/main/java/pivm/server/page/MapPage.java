package pivm.server.page;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.action.Action;
import pivm.engine.report.GuestState;
import pivm.server.service.Count;
import pivm.server.service.GuestLine;
import pivm.server.service.GuestView.Field;
import pivm.server.service.GuestView.HoldView;
import pivm.server.service.Overview;
import pivm.server.service.Overview.Assistants;
import pivm.server.service.Overview.Drift;
import pivm.server.service.Overview.Fact;
import pivm.server.service.Overview.PendingPlan;
import pivm.server.service.Overview.Wait;
import pivm.server.service.PastMoment;
import pivm.server.service.StateCount;

/** The start page of a cluster: the map, pending tasks, and differences from git. */
public final class MapPage {
  private static final int MOST_LINES = 3;

  /** With this many nodes or fewer, there is free space next to the map. */
  private static final int FEW_NODES = 3;

  private static final Html PROPOSED =
      new Html(
          """
          <li><button formaction="/propose" name="what" value="as-it-runs">Update git</button><small>proposes these values</small></li><li><button formaction="/propose" name="what" value="ignore">Ignore</button><small>proposes ignoring these fields</small></li>
          """);

  public static Html of(Overview seen, PageFrame frame) {
    if (seen.first() != null) {
      return WelcomePage.of(seen, seen.first(), frame);
    }
    Html map = NodeMap.of(seen);
    List<Html> facts =
        List.of(
            RecentRun.summary(seen),
            seen.window().isEmpty()
                ? Html.NONE
                : Html.of(
                    "<section><h2>Next maintenance window</h2><p>{}</p></section>", seen.window()),
            Html.when(seen.facts().forecasts(), outages(seen.facts().outages())),
            facts("Also managed", seen.facts().managed()),
            seen.git() == null ? Html.NONE : hold(seen, frame),
            later(seen),
            seen.assistants() == null || seen.assistants().may().isEmpty()
                ? Html.NONE
                : assistants(seen.assistants(), frame),
            section("Not seen", seen.risks()),
            section("Notices not sent", seen.unsentNotices()));
    return Html.of(
        """
        <header class="lead"><h1>{}</h1>{}{}{}{}</header>
        {}
        {}
        """,
        seen.answer(),
        away(frame.banner().asOf()),
        errors(seen),
        source(seen),
        offline(seen),
        GuestBalance.of(seen.states(), "", null),
        body(seen, map, Html.all(facts), frame));
  }

  /** Lists the errors of a refused commit. */
  static Html errors(Overview seen) {
    return Html.when(
        !seen.details().isEmpty(),
        FoldedList.of(
            "list errors",
            seen.details().stream().map(one -> Html.of("<li><code>{}</code></li>", one)).toList(),
            MOST_LINES));
  }

  private static Html body(Overview seen, Html map, Html facts, PageFrame frame) {
    return Html.all(List.of(RiskList.broken(seen.facts()), aroundMap(seen, map, facts, frame)));
  }

  private static Html aroundMap(Overview seen, Html map, Html facts, PageFrame frame) {
    Html run = RecentRun.timeline(seen);
    Html tags = tags(seen.tags());
    Html risks = RiskList.of(seen.facts());
    Html waits =
        Html.all(
            seen.facts().urgent() || (seen.waits().isEmpty() && asked(seen).isEmpty())
                ? List.of(risks, waits(seen))
                : List.of(waits(seen), risks));
    Html drifts = drifts(seen, frame);
    if (seen.nodes().size() == 1) {
      return Html.of(
          "<div class=\"split home\"><div>{}{}</div><div class=\"stack\">{}{}{}<div class=\"four three-of facts\">{}</div></div></div>",
          map,
          tags,
          waits,
          drifts,
          run,
          facts);
    }
    return seen.nodes().size() <= FEW_NODES
        ? Html.of(
            "<div class=\"split few\"><div class=\"stack\"><div>{}</div>{}{}</div><aside class=\"stack\">{}{}</aside></div><div class=\"four facts\">{}</div>{}",
            map,
            risks,
            run,
            waits(seen),
            drifts,
            facts,
            tags)
        : Html.of(
            "<div class=\"whole\">{}</div>{}<div class=\"split\"><div class=\"stack\">{}{}{}</div><aside class=\"stack facts\">{}</aside></div>",
            map,
            tags,
            waits,
            drifts,
            run,
            facts);
  }

  private static Html source(Overview seen) {
    String git = Objects.requireNonNullElse(seen.git(), "");
    boolean alreadyShown = (seen.answer() + seen.besides()).contains(git);
    String checked = "Checked " + MomentText.past(seen.checked()) + ".";
    return seen.commit() != null
        ? Html.of(
            "<p>{} Newest commit: {}. {}</p>",
            seen.besides(),
            CommitText.of(seen.commit()),
            checked)
        : paragraph(
            Stream.of(alreadyShown ? "" : git, seen.besides(), checked)
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining(" ")));
  }

  /** If the headline reports a failed node, it links to the list of that node's guests. */
  private static Html offline(Overview seen) {
    List<Html> buttons =
        seen.nodes().stream()
            .filter(node -> !node.online() && !node.outOfService())
            .limit(FEW_NODES)
            .map(node ->
                Html.of(
                    "<a class=\"button main\" href=\"/guests?q=node:{}\">Show the guests of {}</a>",
                    node.name(),
                    node.name()))
            .toList();
    return Html.when(
        !buttons.isEmpty(), Html.of("<div class=\"row after\">{}</div>", Html.all(buttons)));
  }

  private static Html paragraph(String text) {
    return text.isEmpty() ? Html.NONE : Html.of("<p>{}</p>", text);
  }

  /** Explains how an outage affects the data shown on the page. */
  static Html away(@Nullable PastMoment past) {
    return past == null || past.away() == null
        ? Html.NONE
        : Html.of(
            "<p><strong>The guests may still be running.</strong> This is their state as"
                + " of {}. PIVM keeps trying to connect and makes no changes in the meantime. Last attempt: {}</p>",
            MomentText.past(past.seen()),
            past.why().replaceFirst("\\.?$", "."));
  }

  private static Html tags(List<Count> tags) {
    return tags.isEmpty()
        ? Html.NONE
        : Html.of(
            "<nav class=\"words\" aria-label=\"Tags\"><strong>Tags</strong>{}</nav>",
            Html.all(
                tags.stream()
                    .map(tag ->
                        Html.of(
                            "<a href=\"/guests?q=tag:{}\">{} <span>{}</span></a>",
                            GuestsPage.query(tag.word()),
                            tag.word(),
                            NumberText.of(tag.number())))
                    .toList()));
  }

  private static Html waits(Overview seen) {
    List<Html> waits = asked(seen);
    seen.waits().forEach(one -> waits.add(wait(one)));
    return Html.of(
        "<section><h2>Waiting</h2>{}</section>",
        waits.isEmpty()
            ? new Html("<p class=\"soft\">Nothing is waiting.</p>")
            : Html.of("<ul class=\"list\">{}</ul>", Html.all(waits)));
  }

  /** Lists the assistants' plans that need an answer. */
  static List<Html> asked(Overview seen) {
    List<Html> asked = new ArrayList<>();
    if (seen.assistants() != null) {
      seen.assistants().asked().forEach(one -> asked.add(asked(one)));
    }
    return asked;
  }

  private static Html asked(PendingPlan one) {
    return Html.of(
        "<li class=\"wait\"><strong>you</strong><div><a href=\"/plans/{}\">{}</a> {}<small"
            + " class=\"soft\">AI assistant</small></div><span></span><a class=\"button main\""
            + " href=\"/plans/{}\" aria-label=\"{}: Review\">Review</a></li>",
        one.id(),
        one.by(),
        one.title(),
        one.id(),
        one.by());
  }

  private static Html wait(Wait one) {
    return Html.of(
        "<li class=\"wait\">{}<div><a href=\"{}\">{}</a> {}<small class=\"soft\">{}</small></div><span class=\"small soft\">{}</span><a class=\"button{}\" href=\"{}\" aria-label=\"{}: {}\">{}</a></li>",
        one.mine() ? new Html("<strong>you</strong>") : Html.of("<span>{}</span>", one.reason()),
        one.path(),
        one.names(),
        one.description(),
        one.note(),
        one.since() == null ? "" : "since " + MomentText.since(one.since()),
        one.mine() ? " main" : "",
        one.path(),
        one.action(),
        one.names(),
        one.action());
  }

  private static Html drifts(Overview seen, PageFrame frame) {
    int all =
        seen.states().stream()
            .filter(one -> one.state() == GuestState.DIFFERS)
            .mapToInt(StateCount::number)
            .sum();
    if (seen.drifts().isEmpty()) {
      return Html.NONE;
    }
    return Html.of(
        "<section><h2>Differs from git</h2><ul class=\"list\">{}</ul>{}</section>",
        Html.all(seen.drifts().stream().map(one -> drift(one, seen.git() != null, frame)).toList()),
        all > seen.drifts().size()
            ? Html.of(
                "<p class=\"after\"><a href=\"/guests?state=differs\">All {}</a></p>",
                NumberText.of(all))
            : Html.NONE);
  }

  private static Html drift(Drift drift, boolean proposes, PageFrame frame) {
    GuestLine guest = drift.guest();
    List<Html> fields =
        drift.fields().stream()
            .map(field ->
                Html.of(
                    "{} <strong>{}</strong><small class=\"soft\">git: {}</small>",
                    field.name(),
                    field.actual(),
                    field.declared()))
            .toList();
    return Html.of(
        """
        <li class="drift">{}<div><a href="/guests/{}"><strong>{}</strong></a><small class="soft">{} {} on {}</small></div><div>{}</div><div class="small soft">since {},<br> {}</div>{}</li>
        """,
        Icons.icon("ne", "stir"),
        guest.vmid(),
        guest.name(),
        guest.type(),
        guest.vmid(),
        guest.node(),
        fields.isEmpty() ? guest.why() : Html.all(fields),
        MomentText.since(drift.since()),
        drift.by().isEmpty() ? "user not recorded" : drift.by(),
        Html.when(drift.answers(), answers(drift, proposes, frame)));
  }

  private static Html answers(Drift drift, boolean proposes, PageFrame frame) {
    GuestLine guest = drift.guest();
    return Html.of(
        """
        <form method="post" action="/do">{}<input type="hidden" name="of" value="{}"><ul class="answers{}"><li><button name="do" value="{}">Reset to git</button><small>{}</small></li>{}</ul></form>
        """,
        frame.field(),
        guest.vmid(),
        proposes ? "" : " two",
        PageRequestForm.word(Action.APPLY),
        effect(guest, drift.fields()),
        proposes
            ? PROPOSED
            : Html.of(
                "<li><a class=\"button\" href=\"/guests/{}#hold\">Hold</a><small>leaves it"
                    + " unchanged</small></li>",
                guest.vmid()));
  }

  /** {@code live: to 4096 MiB}. */
  private static String effect(GuestLine guest, List<Field> fields) {
    String word = guest.reason().brief();
    return fields.size() == 1 ? "to " + fields.getFirst().git() + ", " + word : word;
  }

  private static Html outages(List<Fact> outages) {
    return outages.isEmpty()
        ? new Html(
            "<section><h2>Outages</h2><p><a href=\"/outages\">What if a node or the power fails?</a></p></section>")
        : facts("Outages", outages);
  }

  private static Html facts(String title, List<Fact> facts) {
    List<Html> lines =
        facts.stream()
            .map(one ->
                one.path().equals("/")
                    ? Html.of("<p>{}: {}</p>", one.subject(), one.sentence())
                    : Html.of(
                        "<p><a href=\"{}\">{}</a>: {}</p>",
                        one.path(),
                        one.subject(),
                        one.sentence()))
            .toList();
    return Html.when(
        !facts.isEmpty(), Html.of("<section><h2>{}</h2>{}</section>", title, Html.all(lines)));
  }

  /** Lets administrators pause all changes, for example to work manually in an emergency. */
  private static Html hold(Overview seen, PageFrame frame) {
    HoldView view = seen.held();
    if (!seen.holds()) {
      return view == null
          ? Html.NONE
          : Html.of(
              "<section><h2>Hold</h2><p>All changes are {}{}.</p></section>",
              view.reason(),
              view.until() == null ? "" : ", until " + MomentText.next(view.until()));
    }
    return view == null
        ? Html.of(
            """
            <section><h2>Hold</h2><details><summary>Hold all changes for a while</summary><form method="post" action="/hold-all">{}{}<p class="row slim after"><button>Hold all changes</button></p></form></details></section>
            """,
            frame.field(),
            GuestSidebar.choice("Apply no commits", false))
        : Html.of(
            """
            <section><h2>Hold</h2><p>All changes are {}{}.</p><form class="row slim after" method="post" action="/hold-all">{}<button name="with" value="release">Release</button></form></section>
            """,
            view.reason(),
            view.until() == null ? "" : ", until " + MomentText.next(view.until()),
            frame.field());
  }

  /** Lists the plans that wait for their start time. */
  static Html later(Overview seen) {
    List<PendingPlan> plans = seen.assistants() == null ? List.of() : seen.assistants().scheduled();
    List<Html> lines =
        plans.stream()
            .map(one ->
                Html.of("<p>Scheduled: <a href=\"/plans/{}\">{}</a></p>", one.id(), one.title()))
            .toList();
    return Html.when(
        !lines.isEmpty(), Html.of("<section><h2>Later</h2>{}</section>", Html.all(lines)));
  }

  private static Html assistants(Assistants now, PageFrame frame) {
    return Html.of(
        """
        <section><h2>AI assistants</h2><p>{}</p><form class="row slim after" method="post" action="/assistants">{}<button name="do" value="{}"{}>{}</button></form></section>
        """,
        now.may(),
        frame.field(),
        now.stopped() ? "resume" : "stop",
        Html.when(!now.stopped(), new Html(" class=\"danger\"")),
        now.stopped() ? "Let them continue" : "Stop all assistants");
  }

  private static Html section(String title, List<String> all) {
    return all.isEmpty()
        ? Html.NONE
        : Html.of(
            "<section><h2>{}</h2>{}</section>",
            title,
            FoldedList.of(
                "",
                all.stream().distinct().map(one -> Html.of("<li>{}</li>", one)).toList(),
                MOST_LINES));
  }

  private MapPage() {}
}
