package pivm.server.page;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import pivm.engine.report.GuestState;
import pivm.server.service.ClusterSummary;
import pivm.server.service.ClusterSummary.Group;

/** The page that lists all clusters, starting with those that have the most serious problems. */
public final class ClustersPage {
  private static final Duration OLD = Duration.ofMinutes(10);

  /** If there are more clusters than this, the healthy clusters are drawn smaller. */
  private static final int FEW = 6;

  private static final int MOST_NAMED = 2;

  private final Map<Group, SortedMap<String, ClusterSummary>> groups = new EnumMap<>(Group.class);
  private final int count;
  private final Instant now;

  private ClustersPage(SortedMap<String, ClusterSummary> all, Instant now) {
    all.forEach(
        (name, one) -> groups.computeIfAbsent(one.group(), _ -> new TreeMap<>()).put(name, one));
    this.count = all.size();
    this.now = now;
  }

  /**
   * @param all clusters by name
   * @param only the {@linkplain #word word} of the group to show; any other value shows all groups
   */
  public static Html of(SortedMap<String, ClusterSummary> all, String only, Instant now) {
    return new ClustersPage(all, now).page(only);
  }

  private Html page(String only) {
    boolean filtered = groups.keySet().stream().anyMatch(group -> word(group).equals(only));
    List<Html> rows = new ArrayList<>();
    List<Html> well = new ArrayList<>();
    groups.forEach((group, clusters) -> {
      if (filtered ? word(group).equals(only) : group != Group.WELL || count <= FEW) {
        clusters.forEach((name, one) -> rows.add(row(name, one)));
      } else if (!filtered) {
        clusters.forEach((name, one) -> well.add(small(name, one)));
      }
    });
    boolean anyLogin = in(Group.LOGGED_OUT).size() < count;
    return Html.of(
        "<header class=\"lead across\"><h1>{}</h1>{}</header>{}<ul class=\"panel padded list clusters{}\">{}</ul>{}",
        title(),
        Html.when(anyLogin, ClusterSearchPage.form("")),
        Html.when(anyLogin, balance(filtered ? only : "")),
        count <= FEW ? " tall" : "",
        Html.all(rows),
        Html.onlyIf(
            !well.isEmpty(),
            "<section class=\"panel padded calm-clusters\"><h2>Well <span>{}</span></h2><ul class=\"well\">{}</ul></section>",
            well.size(),
            Html.all(well)));
  }

  private List<String> in(Group group) {
    return List.copyOf(groups.getOrDefault(group, new TreeMap<>()).keySet());
  }

  /** Names the two worst groups. */
  private String title() {
    List<String> sentences = new ArrayList<>();
    for (Group group : groups.keySet()) {
      List<String> names = in(group);
      boolean one = names.size() == 1;
      String subject =
          names.size() > MOST_NAMED
              ? names.size() + " of " + count + " clusters"
              : String.join(" and ", names);
      String since = since(groups.getOrDefault(group, new TreeMap<>()).firstEntry().getValue());
      String is = one ? " is " : " are ";
      String sentence =
          switch (group) {
            case UNREACHABLE ->
                one && !since.isEmpty()
                    ? subject + " has been unreachable " + since + "."
                    : subject + is + "unreachable.";
            case NODE_DOWN -> subject + (one ? " has" : " have") + " a node down.";
            case APPROVAL -> subject + (one ? " waits" : " wait") + " for an approval.";
            case AT_RISK -> subject + is + "at risk.";
            case DIFFERS -> subject + (one ? " differs" : " differ") + " from the manifests.";
            case NOT_KNOWN -> subject + is + "not fully known.";
            case WELL ->
                !sentences.isEmpty()
                    ? ""
                    : names.size() == count
                        ? "All " + count + " clusters are healthy."
                        : subject + is + "well.";
            case LOGGED_OUT ->
                sentences.isEmpty()
                    ? count + " clusters"
                    : "You aren’t logged in to " + subject + ".";
          };
      if (!sentence.isEmpty() && sentences.size() < 2) {
        sentences.add(sentence);
      }
    }
    return String.join(" ", sentences);
  }

  private static String word(Group group) {
    return group.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private Html balance(String only) {
    Html links =
        Html.each(
            groups,
            (group, clusters) ->
                Html.of(
                    "<a href=\"/clusters?only={}\"{}>{} <b>{}</b></a>",
                    word(group),
                    current(word(group).equals(only)),
                    label(group),
                    clusters.size()));
    int guests =
        groups.values().stream()
            .flatMap(one -> one.values().stream())
            .mapToInt(ClusterSummary::guests)
            .sum();
    return Html.of(
        "<nav class=\"balance\" aria-label=\"Clusters by state\"><a class=\"all\" href=\"/clusters\"{}><b>{}</b> clusters</a>{}<a href=\"/clusters?q=\">List {}</a></nav>",
        current(only.isEmpty()),
        count,
        links,
        NumberText.of(guests, "guest"));
  }

  private static Html current(boolean here) {
    return Html.onlyIf(here, " aria-current=\"true\"");
  }

  private static String label(Group group) {
    return switch (group) {
      case UNREACHABLE -> "Unreachable";
      case NODE_DOWN -> "Node down";
      case APPROVAL -> "Needs approval";
      case AT_RISK -> "At risk";
      case DIFFERS -> "Differs";
      case NOT_KNOWN -> "Not known";
      case WELL -> "Well";
      case LOGGED_OUT -> "Not logged in";
    };
  }

  private Html row(String name, ClusterSummary one) {
    Group group = one.group();
    boolean lost = group == Group.UNREACHABLE || group == Group.NODE_DOWN;
    return Html.of(
        """
        <li class="cluster">{}<div><a href="/clusters/{}/"><strong>{}</strong></a><small class="soft">{}</small></div>{}<div><strong{}>{}</strong><small class="soft">{}</small></div><span class="small soft">{}</span>{}</li>
        """,
        Skyline.of(one.nodes(), 124, count <= FEW ? 66 : 46, group != Group.UNREACHABLE),
        name,
        name,
        one.nodes().isEmpty()
            ? ""
            : NumberText.of(one.nodes().size(), "node")
                + ", "
                + NumberText.of(one.guests(), "guest"),
        switch (group) {
          case UNREACHABLE, NODE_DOWN -> Icons.icon("no", "loss");
          case APPROVAL -> Icons.swatch(GuestState.APPROVAL);
          case AT_RISK -> Icons.icon("wait", "stir");
          case DIFFERS -> Icons.swatch(GuestState.DIFFERS);
          case WELL -> Icons.icon("ok", "good");
          case NOT_KNOWN, LOGGED_OUT -> new Html("<span></span>");
        },
        Html.onlyIf(lost, " class=\"loss\""),
        one.answer().replaceFirst("\\.$", ""),
        (seen(one) + one.rest()).strip(),
        since(one),
        button(name, one));
  }

  private static Html button(String name, ClusterSummary one) {
    boolean mine = one.group() == Group.APPROVAL && one.questions() > 0;
    String text =
        switch (one.group()) {
          case APPROVAL -> mine ? "Review" : "See plan";
          case AT_RISK -> "See why";
          case LOGGED_OUT -> "Log in";
          case UNREACHABLE, NODE_DOWN, DIFFERS, NOT_KNOWN, WELL -> "Open";
        };
    return Html.of(
        "<a class=\"button{}\" href=\"/clusters/{}{}\" aria-label=\"{}: {}\">{}</a>",
        mine ? " main" : "",
        name,
        one.path(),
        text,
        name,
        text);
  }

  private static Html small(String name, ClusterSummary one) {
    return Html.of(
        "<li><a href=\"/clusters/{}/\">{}<span>{}</span></a></li>",
        name,
        Skyline.of(one.nodes(), 90, 32, true),
        name);
  }

  /** Old data is marked, since the cluster may be unreachable. */
  private String seen(ClusterSummary one) {
    Instant seen = one.seen();
    return seen == null || (one.group() != Group.UNREACHABLE && seen.plus(OLD).isAfter(now))
        ? ""
        : "Last seen " + MomentText.past(seen) + ". ";
  }

  private static String since(ClusterSummary one) {
    return one.since() == null ? "" : "since " + MomentText.since(one.since());
  }
}
