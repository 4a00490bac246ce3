package pivm.server.page;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import pivm.engine.report.DeclaredIn;
import pivm.engine.report.GuestState;
import pivm.server.page.GuestPacking.Place;
import pivm.server.service.Overview.GuestGroup;
import pivm.server.service.Overview.NodeView;

/**
 * Draws a node that has hundreds of guests. The drawing is like the normal map, but omits the
 * guests' names.
 */
final class NodeTexture {
  private static final double WIDTH = 384;
  private static final int LINE = 13;

  /** One or more adjacent guests in a row. */
  private record Stroke(int row, long from, long to) {}

  /** The styles used on the map of search results, in drawing order. */
  private static final List<String> FOUND = List.of("dim", "hit");

  /** The states that would be easy to overlook among thousands of guests. */
  private static final Set<GuestState> STRIKING =
      EnumSet.of(GuestState.APPROVAL, GuestState.BLOCKED, GuestState.DIFFERS);

  /** Draws a node's guests, using one path per state; all nodes are drawn at the same size. */
  static Html of(NodeView node, double row, double tallest) {
    return of(
        node, row, tallest, Html.all(NodeMap.free(node), trouble(node)), "/nodes/" + node.name());
  }

  /** Draws the map for a search, with matching guests highlighted and counted. */
  static Html found(NodeView node, double row, double tallest, String words) {
    int hits = node.piles().stream().filter(GuestGroup::found).mapToInt(GuestGroup::number).sum();
    return of(
        node,
        row,
        tallest,
        Html.of("<span>{}</span>", NumberText.of(hits)),
        "/guests?q=" + GuestsPage.query(words + " node:" + node.name()));
  }

  private static Html of(NodeView node, double row, double tallest, Html caption, String address) {
    List<Double> sizes = new ArrayList<>();
    List<String> styles = new ArrayList<>();
    for (GuestGroup group : node.piles()) {
      for (int i = 0; i < group.number() && group.memory() > 0; i++) {
        sizes.add(MemoryText.gib(group.memory()));
        styles.add(style(group));
      }
    }
    List<Place> places = GuestPacking.of(sizes, row);
    Map<String, List<Stroke>> strokes = new LinkedHashMap<>();
    for (GuestState state : GuestState.values()) {
      strokes.put(style(state), new ArrayList<>());
    }
    FOUND.forEach(one -> strokes.put(one, new ArrayList<>()));
    double unit = WIDTH / row;
    for (int i = 0; i < places.size(); i++) {
      Place place = places.get(i);
      long from = Math.round(place.x() * unit);
      long to = from + Math.max(2, Math.round(place.width() * unit));
      for (int j = 0; j < place.rows(); j++) {
        strokes
            .computeIfAbsent(styles.get(i), _ -> new ArrayList<>())
            .add(new Stroke(place.row() + j, from, to));
      }
    }
    FOUND.forEach(one -> strokes.computeIfPresent(one, (_, all) -> joined(all)));
    double tall = Math.max(tallest / row * LINE, LINE);
    double own = node.total() == 0 ? tall : MemoryText.gib(node.total()) / row * LINE;
    return Html.of(
        """
        <a class="cell" href="{}"><svg viewBox="0 {} 384 {}" aria-hidden="true"><path class="wall" fill="none" d="M1 0V{}H383V0"/><path class="limit" d="M0 {}H384"/>{}<path class="floor" d="M0 1H384"/></svg><span><b>{}</b>{}</span></a>
        """,
        address,
        NodeMap.f(-tall - 1),
        NodeMap.f(tall + 4),
        NodeMap.f(-own),
        NodeMap.f(-own * (100 - node.reserve()) / 100),
        Html.all(
            strokes.entrySet().stream()
                .filter(one -> !one.getValue().isEmpty())
                .map(NodeTexture::path)
                .toList()),
        node.name(),
        caption);
  }

  /** Joins adjacent strokes, since a search may match thousands of guests. */
  private static List<Stroke> joined(List<Stroke> strokes) {
    List<Stroke> joined = new ArrayList<>();
    strokes.sort(Comparator.comparingInt(Stroke::row).thenComparingLong(Stroke::from));
    for (Stroke next : strokes) {
      Stroke last = joined.isEmpty() ? null : joined.getLast();
      if (last != null && last.row() == next.row() && next.from() <= last.to() + 1) {
        joined.set(joined.size() - 1, new Stroke(last.row(), last.from(), next.to()));
      } else {
        joined.add(next);
      }
    }
    return joined;
  }

  private static String style(GuestGroup group) {
    GuestState state = group.state();
    return state != null ? style(state) : group.found() ? "hit" : "dim";
  }

  private static String style(GuestState state) {
    return state == GuestState.SYNC ? "" : GuestStateText.word(state);
  }

  private static Html path(Map.Entry<String, List<Stroke>> drawn) {
    String style = drawn.getKey();
    var path = new StringBuilder();
    for (Stroke one : drawn.getValue()) {
      path.append('M')
          .append(one.from())
          .append(' ')
          .append(-(one.row() * LINE + 6))
          .append('h')
          .append(one.to() - one.from() - 1);
    }
    boolean halo =
        style.equals(style(GuestState.APPROVAL)) || style.equals(style(GuestState.DIFFERS));
    return Html.of(
        "{}<path class=\"t {}\" d=\"{}\"/>",
        Html.onlyIf(halo, "<path class=\"t halo\" d=\"{}\"/>", path),
        style,
        path);
  }

  /** The number of guests whose states would be easy to overlook on the map. */
  private static Html trouble(NodeView node) {
    List<String> parts = new ArrayList<>();
    for (GuestState state : STRIKING) {
      int number =
          node.piles().stream()
              .filter(pile -> pile.state() == state)
              .mapToInt(GuestGroup::number)
              .sum();
      if (number > 0) {
        parts.add(number + " " + DeclaredIn.FOLDER.text(state, number));
      }
    }
    return Html.onlyIf(
        !parts.isEmpty(), "<small class=\"stir\">{}</small>", String.join(", ", parts));
  }

  private NodeTexture() {}
}
