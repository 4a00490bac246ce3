package pivm.server.page;

import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.action.Action;
import pivm.engine.model.plan.CountedNouns;
import pivm.proxmox.TimeSource;
import pivm.server.service.CommitLine;
import pivm.server.service.HistorySearch;
import pivm.server.service.HistoryView;
import pivm.server.service.HistoryView.Manual;
import pivm.server.service.PageRequest;
import pivm.server.service.RunLine;
import pivm.server.service.RunLine.Result;

/** The history page: a chart of the last few days, followed by the changes of each day. */
public final class HistoryPage {
  private static final int MOST = 250;

  /**
   * An entry of the list.
   *
   * @param content equal for entries that only differ in their time
   */
  private record Line(Instant at, List<?> content, Html text) {}

  public static Html of(HistoryView seen) {
    List<Line> lines = new ArrayList<>();
    seen.runs()
        .forEach(run ->
            lines.add(
                new Line(
                    run.at(),
                    List.of(run.what(), run.by(), run.result()),
                    run(run, seen.commits().get(run.commit())))));
    seen.manual()
        .forEach(one ->
            lines.add(
                new Line(one.at(), List.of(one.what(), one.by(), one.failed()), manual(one))));
    lines.sort(Comparator.comparing(Line::at).reversed());
    Map<String, List<Line>> days = new LinkedHashMap<>();
    lines.stream()
        .limit(MOST)
        .forEach(line ->
            days.computeIfAbsent(MomentText.day(line.at()), _ -> new ArrayList<>()).add(line));
    List<Html> sections = new ArrayList<>();
    days.forEach((day, texts) ->
        sections.add(
            Html.of(
                "<section><h2>{}</h2><ul class=\"list tight\">{}</ul></section>",
                day,
                folded(texts))));
    return Html.of(
        """
        <header class="lead side"><div><h1>{}</h1><p>{}</p></div>{}</header>
        {}<div class="stack later">{}</div>{}
        """,
        failures(seen).isEmpty() ? title(seen) : failures(seen),
        failures(seen).isEmpty() ? "" : title(seen),
        form(seen),
        DaysChart.of(seen, TimeSource.system().now(), ZoneId.systemDefault()),
        sections.isEmpty()
            ? Html.of(
                "<p class=\"soft\">{}</p>",
                searched(seen.search()) ? "Nothing fits." : "Nothing has been changed yet.")
            : Html.all(sections),
        notes(seen, lines.size()));
  }

  /** Folds the entries that repeat the one above them. */
  private static Html folded(List<Line> lines) {
    List<Html> rows = new ArrayList<>();
    int next = 0;
    while (next < lines.size()) {
      Line first = lines.get(next);
      List<Html> same =
          lines.subList(next + 1, lines.size()).stream()
              .takeWhile(one -> one.content().equals(first.content()))
              .map(Line::text)
              .toList();
      rows.add(first.text());
      rows.add(
          same.size() < 2
              ? Html.all(same)
              : Html.of(
                  "<li><details><summary>The same {} more times</summary><ul class=\"list tight\">{}</ul></details></li>",
                  same.size(),
                  Html.all(same)));
      next += 1 + same.size();
    }
    return Html.all(rows);
  }

  private static boolean searched(HistorySearch search) {
    return !search.words().isBlank() || !search.by().isEmpty() || search.days() > 0;
  }

  private static String title(HistoryView seen) {
    String manual = CountedNouns.of(seen.manual().size(), "manual change");
    return CountedNouns.of(seen.runs().size(), "run") + (seen.reading() ? "" : " and " + manual);
  }

  private static String failures(HistoryView seen) {
    long failed = seen.runs().stream().filter(run -> run.result() == Result.FAILED).count();
    return seen.runs().isEmpty() || failed == 0
        ? ""
        : CountedNouns.of(failed, "run") + " had failures.";
  }

  static boolean failed(RunLine run) {
    return run.result() == Result.FAILED || run.result() == Result.NOT_ENDED;
  }

  private static Html form(HistoryView seen) {
    HistorySearch search = seen.search();
    return Html.of(
        """
        <form class="row" action="/history" role="search" aria-label="History"><input type="search" name="q" value="{}" aria-label="Search the history" placeholder="Guest, user, commit or day"><select name="by" aria-label="By"><option value="">by anyone</option>{}</select><select name="days" aria-label="Since">{}{}{}{}</select><button>Search</button></form>
        """,
        search.words(),
        Html.all(
            seen.people().stream().map(one -> option(one, one, one.equals(search.by()))).toList()),
        option("0", "at any time", search.days() == 0),
        option("1", "last 24 hours", search.days() == 1),
        option("7", "last 7 days", search.days() == 7),
        option("30", "last 30 days", search.days() == 30));
  }

  private static Html option(String value, String text, boolean chosen) {
    return Html.of(
        "<option value=\"{}\"{}>{}</option>",
        value,
        Html.when(chosen, new Html(" selected")),
        text);
  }

  private static Html run(RunLine run, @Nullable CommitLine commit) {
    String what = run.what().isEmpty() ? "Nothing changed" : run.what();
    boolean failed = failed(run);
    boolean left = run.result() != Result.DONE;
    return Html.of(
        "<li class=\"event\"><span class=\"soft\">{}</span>{}<div><a"
            + " href=\"/run/{}\">{}</a>{}</div><span>{}</span><span class=\"soft\">{}</span></li>",
        MomentText.clock(run.at()),
        failed
            ? Icons.icon("no", "loss")
            : left ? Icons.icon("wait", "stir") : Icons.icon("ok", "calm"),
        run.id(),
        commit == null ? what : "“" + commit.title() + "”",
        commit == null
            ? Html.NONE
            : Html.of(" by {}<p class=\"small soft\">{}</p>", commit.by(), what),
        run.by(),
        run.result().text());
  }

  private static Html manual(Manual one) {
    return Html.of(
        "<li class=\"event\"><span class=\"soft\">{}</span>{}<div>{} <span"
            + " class=\"soft\">manually</span></div><span>{}</span><span"
            + " class=\"soft\">{}</span></li>",
        MomentText.clock(one.at()),
        Icons.icon("ne", "stir"),
        one.vmid() == 0
            ? one.what()
            : Html.of("<a href=\"/guests/{}\">{}</a>", one.vmid(), one.what()),
        one.by(),
        one.undo().isEmpty()
            ? (one.failed() ? "failed" : "")
            : Html.of(
                "<a href=\"{}\" aria-label=\"Undo {}\">Undo</a>",
                PageRequestForm.address(new PageRequest(Action.UNDO, one.undo(), "")),
                one.what()));
  }

  private static Html notes(HistoryView seen, int lines) {
    List<String> notes = new ArrayList<>();
    if (seen.reading()) {
      notes.add("Changes made outside PIVM are still loading. They will appear here shortly.");
    }
    if (lines > MOST) {
      notes.add("The newest " + MOST + " of " + lines + " are shown; search for older ones.");
    }
    seen.gaps().forEach(gap -> notes.add("Not known: " + gap + "."));
    return Html.all(
        notes.stream().map(note -> Html.of("<p class=\"small soft after\">{}</p>", note)).toList());
  }

  private HistoryPage() {}
}
