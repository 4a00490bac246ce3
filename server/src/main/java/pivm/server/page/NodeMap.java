package pivm.server.page;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import pivm.engine.report.GuestState;
import pivm.server.page.GuestPacking.Place;
import pivm.server.service.GuestLine;
import pivm.server.service.Overview;
import pivm.server.service.Overview.GuestMark;
import pivm.server.service.Overview.NodeView;
import pivm.server.service.PlanView.Room;

/**
 * A map of nodes and guests. A node's height corresponds to its memory, and a guest's area
 * corresponds to the guest's memory.
 */
final class NodeMap {
  private static final double WIDTH = 290;
  private static final double HEIGHT = 16;
  private static final double GAP = 2;
  private static final double ROOM = 10;
  private static final double LETTER = 5.6;

  private static final double USUAL = 64;
  private static final int MOST_IN_ROW = 6;

  private static final Set<String> QUIET = Set.of("g", "q", "foreign");

  private static final Comparator<GuestLine> LARGEST_FIRST =
      Comparator.comparingLong(GuestLine::memory)
          .reversed()
          .thenComparing(GuestLine::type, Comparator.reverseOrder())
          .thenComparingInt(GuestLine::vmid);

  /**
   * The colours of guests on the map.
   *
   * @param fill returns the style class of a guest
   * @param pins numbers that connect guests with the text next to the map, by VMID
   * @param rooms the effect of a plan on the free memory of nodes
   * @param signs the worst risk of each guest, by VMID
   */
  record Paint(
      Function<GuestLine, String> fill,
      Map<Integer, Pin> pins,
      List<Room> rooms,
      Map<Integer, GuestMark.Kind> signs) {
    Paint(Function<GuestLine, String> fill, Map<Integer, Pin> pins, List<Room> rooms) {
      this(fill, pins, rooms, Map.of());
    }
  }

  /**
   * A number on the map.
   *
   * @param tone see {@link Icons#pin}
   */
  record Pin(int number, String tone) {}

  private static final Paint STATES = new Paint(NodeMap::fill, Map.of(), List.of());

  /** Draws each guest in the colour of its state. */
  static Html of(Overview seen) {
    Map<Integer, GuestMark.Kind> signs = new HashMap<>();
    seen.facts().marks().forEach(one -> signs.putIfAbsent(one.vmid(), one.kind()));
    return of(
        seen.nodes(),
        seen.guests(),
        new Paint(NodeMap::fill, Map.of(), List.of(), signs),
        Html.of(
            LEGEND,
            seen.nodes().stream().mapToInt(NodeView::reserve).max().orElse(0),
            RiskList.legend(signs.values())));
  }

  static Html of(List<NodeView> nodes, List<GuestLine> guests, Paint paint, Html legend) {
    double largest = largest(nodes);
    boolean textures = nodes.stream().anyMatch(node -> !node.piles().isEmpty());
    double row = GuestPacking.row(largest);
    double tallest = nodes.stream().mapToDouble(NodeMap::drawn).max().orElse(largest);
    List<Html> figures = new ArrayList<>();
    for (NodeView node : ordered(nodes)) {
      List<GuestLine> here =
          guests.stream()
              .filter(guest -> guest.node().equals(node.name()))
              .sorted(LARGEST_FIRST)
              .toList();
      figures.add(textures ? NodeTexture.of(node, row, tallest) : figure(node, here, row, paint));
    }
    return textures
        ? Html.of("<div class=\"cells\">{}</div>", Html.all(figures))
        : Html.of(
            "<div class=\"map across-{}\">{}</div>{}",
            columns(nodes.size()),
            Html.all(figures),
            legend);
  }

  /**
   * Up to six nodes share one row; if there are more, the nodes are spread evenly over two rows.
   */
  private static int columns(int nodes) {
    return nodes <= MOST_IN_ROW ? nodes : Math.ceilDiv(nodes, 2);
  }

  /**
   * The memory of the largest node in GiB. If the user may not see the nodes' memory, a typical
   * size is assumed.
   */
  private static double largest(List<NodeView> nodes) {
    double known = nodes.stream().mapToDouble(node -> MemoryText.gib(node.total())).max().orElse(0);
    return known > 0 ? known : USUAL;
  }

  /** Draws the map for a search, with matching guests highlighted. */
  static Html found(List<NodeView> nodes, String words) {
    double largest = largest(nodes);
    double row = GuestPacking.row(largest);
    double tallest = nodes.stream().mapToDouble(NodeMap::drawn).max().orElse(largest);
    return Html.of(
        "<div class=\"cells\">{}</div>",
        Html.each(ordered(nodes), node -> NodeTexture.found(node, row, tallest, words)));
  }

  /** Sorts nodes naturally: {@code pve-9} before {@code pve-10}. */
  private static List<NodeView> ordered(List<NodeView> nodes) {
    return nodes.stream()
        .sorted(
            Comparator.comparing((NodeView node) -> node.name().replaceAll("\\d+", ""))
                .thenComparingInt(node -> node.name().length())
                .thenComparing(NodeView::name))
        .toList();
  }

  /**
   * Allocated memory beyond twice the node's capacity isn't drawn; it is only shown as a number.
   */
  private static double drawn(NodeView node) {
    return MemoryText.gib(Math.max(node.total(), Math.min(node.allocated(), 2 * node.total())));
  }

  private static final String LEGEND =
      """
      <p class="legend"><span><svg viewBox="0 0 30 12" width="30" height="12" aria-hidden="true"><rect class="g" width="30" height="12" rx="1"/></svg>VM</span>
      <span><svg viewBox="0 0 18 12" width="18" height="12" aria-hidden="true"><rect class="g" width="16" height="12" rx="5"/></svg>container; its area represents its memory</span>
      <span><svg viewBox="0 0 24 12" width="24" height="12" aria-hidden="true"><rect class="off" x="1" y="1.5" width="9" height="9" rx="1"/><rect class="off" x="14" y="1.5" width="9" height="9" rx="4.5"/></svg>stopped</span>
      <span><svg viewBox="0 0 24 12" width="24" height="12" aria-hidden="true"><rect class="keep" width="24" height="12"/></svg>{} % must stay free</span>{}</p>
      """;

  static Html singleNode(NodeView node, List<GuestLine> guests) {
    double row = GuestPacking.row(Math.max(largest(List.of(node)), 16));
    return figure(node, guests.stream().sorted(LARGEST_FIRST).toList(), row, STATES);
  }

  private static Html figure(NodeView node, List<GuestLine> guests, double row, Paint paint) {
    // Guests that haven't been created yet are drawn on top of the others, unless they are too
    // large for the node.
    List<GuestLine> running =
        Stream.concat(
                guests.stream().filter(GuestLine::running),
                guests.stream()
                    .filter(
                        one -> one.planned() && one.memory() > 0 && one.memory() < node.total()))
            .toList();
    List<Place> places =
        GuestPacking.of(
            running.stream().map(guest -> MemoryText.gib(guest.memory())).toList(), row);
    double top = places.stream().mapToInt(place -> place.row() + place.rows()).max().orElse(0);
    double own = (node.total() == 0 ? top : MemoryText.gib(node.total()) / row) * HEIGHT;
    // Guests that don't fit are drawn above the node.
    double floor = Math.max(own, top * HEIGHT) + ROOM;
    double ceiling = floor - own;
    List<Html> marks = new ArrayList<>();
    var pins = new NodePins();
    double unit = (WIDTH - GAP) / row;
    for (int i = 0; i < running.size(); i++) {
      Place place = places.get(i);
      double x = place.x() * unit + GAP;
      double wide = Math.max(place.width() * unit - GAP, 1);
      double high = place.rows() * HEIGHT - GAP;
      double y = floor - (place.row() + place.rows()) * HEIGHT;
      GuestLine guest = running.get(i);
      marks.add(mark(guest, paint, x, y, wide, high));
      pins.add(paint.pins().get(guest.vmid()), x, y, wide, high);
    }
    double at = 1;
    for (GuestLine guest : guests) {
      if (!guest.running() && !guest.planned() && at + 9 < WIDTH) {
        marks.add(stopped(guest, paint.fill().apply(guest), at, floor + 7));
        GuestMark.Kind sign = paint.signs().get(guest.vmid());
        if (sign != null) {
          marks.add(RiskList.sign(sign, at + 4.5, floor + 11.5));
        }
        at += 13;
      }
    }
    return Html.of(
        """
        <figure class="node"><svg viewBox="0 0 290 {}" aria-hidden="true"><rect class="keep" x="0" y="{}" width="290" height="{}"/><path class="wall" d="M.5 {}V{}H289.5V{}"/><path class="limit" d="M0 {}H290"/>{}<path class="floor" d="M0 {}H290"/>{}</svg>
        <figcaption>{}</figcaption></figure>
        """,
        f(floor + 18),
        f(ceiling),
        f(own * node.reserve() / 100),
        f(floor),
        f(ceiling + .5),
        f(floor),
        f(ceiling + own * node.reserve() / 100),
        Html.all(marks),
        f(floor + 1),
        pins.drawn(),
        paint.rooms().stream()
            .filter(room -> room.node().equals(node.name()))
            .findFirst()
            .map(room -> caption(node, room))
            .orElseGet(
                () -> caption(node, guests.stream().filter(one -> !one.planned()).toList())));
  }

  private static String fill(GuestLine guest) {
    GuestState state = guest.state();
    return guest.unseen() != null && state != GuestState.APPROVAL
        ? GuestStateText.word(GuestState.UNKNOWN)
        : state == GuestState.SYNC
            ? "g"
            : guest.planned() && state == GuestState.SCHEDULED ? "add" : GuestStateText.word(state);
  }

  private static Html mark(
      GuestLine guest, Paint paint, double x, double y, double wide, double high) {
    String fill = paint.fill().apply(guest);
    GuestMark.Kind sign = paint.signs().get(guest.vmid());
    boolean container = guest.type().equals("lxc");
    double round = container ? Math.min(5, wide / 2) : 1;
    boolean fits = guest.name().length() * LETTER + (sign == null ? 9 : 17) <= wide;
    return Html.of(
        "<a href=\"{}\" tabindex=\"-1\"><title>{}</title><rect class=\"{}\" x=\"{}\""
            + " y=\"{}\" width=\"{}\" height=\"{}\" rx=\"{}\"/>{}{}{}</a>",
        guest.path(),
        title(guest) + (sign == null ? "" : "; " + sign.words()),
        fill,
        f(x),
        f(y),
        f(wide),
        f(high),
        f(round),
        fill.equals("scheduled") || fill.equals("pending")
            ? strip(container, x, y + high, wide)
            : Html.NONE,
        fits
            ? Html.of(
                "<text class=\"n\" x=\"{}\" y=\"{}\">{}</text>",
                f(x + 5),
                f(y + 10.7),
                guest.name())
            : Html.NONE,
        sign == null ? Html.NONE : RiskList.sign(sign, x + wide - Math.min(7, wide / 2), y + 7));
  }

  private static Html strip(boolean container, double x, double bottom, double wide) {
    int round = container ? 2 : 0;
    return Html.of(
        "<path class=\"strip\" d=\"M{} {}h{}\"/>",
        f(x + round),
        f(bottom - 1.5),
        f(wide - 2 * round));
  }

  private static Html stopped(GuestLine guest, String fill, double x, double y) {
    return Html.of(
        "<a href=\"/guests/{}\" tabindex=\"-1\"><title>{}</title><rect class=\"off {}\" x=\"{}\""
            + " y=\"{}\" width=\"9\" height=\"9\" rx=\"{}\"/></a>",
        guest.vmid(),
        title(guest),
        QUIET.contains(fill) ? "" : fill,
        f(x),
        f(y),
        guest.type().equals("lxc") ? "4.5" : "1");
  }

  static String title(GuestLine guest) {
    return guest.type()
        + " "
        + guest.vmid()
        + " "
        + guest.name()
        + ", "
        + MemoryText.of(guest.memory())
        + ", "
        + guest.power()
        + ": "
        + GuestStateText.title(guest.state()).toLowerCase(Locale.ROOT);
  }

  private static Html caption(NodeView node, Room room) {
    return Html.of(
        "<a href=\"/nodes/{}\">{}</a><span class=\"{}\">{} → <strong>{} % free</strong></span><small>after all changes</small>",
        node.name(),
        node.name(),
        room.after() < node.reserve() ? "risk" : "",
        room.before(),
        room.after());
  }

  private static Html caption(NodeView node, List<GuestLine> guests) {
    GuestLine lost = guests.stream().filter(one -> one.unseen() != null).findFirst().orElse(null);
    if (lost != null && lost.unseen() != null) {
      return Html.of(
          "<a href=\"/nodes/{}\">{}</a>{}<small>{}, unknown since {}</small>",
          node.name(),
          node.name(),
          node.online() ? Html.NONE : free(node),
          NumberText.of(guests.size(), "guest"),
          MomentText.since(lost.unseen()));
    }
    long running = guests.stream().filter(GuestLine::running).count();
    long stopped = guests.size() - running;
    return Html.of(
        "<a href=\"/nodes/{}\">{}</a>{}<small>{}<span class=\"wide\">; {}"
            + " running{}</span></small>",
        node.name(),
        node.name(),
        free(node),
        room(node),
        running,
        stopped == 0 ? "" : ", " + stopped + " stopped");
  }

  static Html free(NodeView node) {
    if (node.outOfService()) {
      return Html.of("<span class=\"risk\">out of service</span>");
    }
    if (!node.online()) {
      return Html.of("<span class=\"risk\">offline</span>");
    }
    if (node.total() == 0) {
      return Html.NONE;
    }
    double share = 1 - (double) node.allocated() / node.total();
    return Html.of(
        "<span class=\"of-memory {}\">{} % {}</span>",
        node.isFull() ? "risk" : "",
        Math.abs(Math.floorDiv(100 * (node.total() - node.allocated()), node.total())),
        share < 0 ? "too much" : "free");
  }

  private static String room(NodeView node) {
    if (node.outOfService()) {
      return "accepts no guests";
    }
    if (node.total() == 0) {
      return "memory unknown";
    }
    long room = node.room();
    return room >= 0 ? "room for " + MemoryText.of(room) : MemoryText.of(-room) + " over the limit";
  }

  static String f(double value) {
    String text = String.format(Locale.ROOT, "%.1f", value);
    return text.endsWith(".0") ? text.substring(0, text.length() - 2) : text;
  }

  private NodeMap() {}
}
