package pivm.server.page;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import pivm.engine.model.reach.ConnectionMap.Filtering;
import pivm.engine.model.reach.ConnectionMap.Mark;
import pivm.engine.report.ConnectionPicture.Label;
import pivm.engine.report.ConnectionPicture.Ports;
import pivm.engine.report.ConnectionPicture.Receiver;

/**
 * Draws the senders on the left, and the receivers on the right with their open ports in their
 * walls. Each sender lies as close to its ports as the others allow, so that few lines cross.
 */
final class ConnectionDiagram {
  private static final int TOP = 26;
  private static final int ROW = 28;
  private static final int BOX = 48;
  private static final int GAP = 10;
  private static final int SENDER_END = 240;
  private static final int PORTS_END = 760;
  private static final int LONGEST_PORTS = 42;
  private static final double LETTER = 6.8;

  /** With more rows of ports, lines are hard to follow, so each row also names its sender. */
  private static final int MANY_ROWS = 20;

  /** A sender with more lines gets fainter ones. */
  private static final int MANY_LINES = 8;

  private record Line(int x, int y, String style) {}

  private final Map<Label, List<Line>> lines = new LinkedHashMap<>();
  private final List<Html> parts = new ArrayList<>();
  private final boolean crowded;
  private final int portsWidth;
  private int height = TOP;

  private ConnectionDiagram(List<Receiver> receivers) {
    crowded = receivers.stream().mapToInt(one -> one.ports().size()).sum() > MANY_ROWS;
    int longest =
        receivers.stream()
            .flatMap(one -> one.ports().stream())
            .mapToInt(one -> caption(one, crowded).length())
            .max()
            .orElse(0);
    portsWidth = (int) (Math.clamp(longest, 20, LONGEST_PORTS) * LETTER) + 20;
  }

  static Html of(List<Receiver> receivers) {
    var diagram = new ConnectionDiagram(receivers);
    receivers.forEach(diagram::receiver);
    diagram.senders();
    return Html.of(
        "<svg class=\"flow\" viewBox=\"0 0 1100 {}\" role=\"group\" aria-label=\"Who reaches what\"><g class=\"tick\" aria-hidden=\"true\"><text x=\"1\" y=\"14\">From</text><text x=\"{}\" y=\"14\">Ports</text><text x=\"776\" y=\"14\">To</text></g>{}</svg>",
        diagram.height,
        PORTS_END - diagram.portsWidth + 12,
        Html.all(diagram.parts));
  }

  private void receiver(Receiver receiver) {
    String remark = ConnectionFigure.remark(receiver);
    int rows = receiver.ports().size();
    int size =
        Math.max(
            BOX + (remark.isEmpty() || receiver.label().detail().isEmpty() ? 0 : 16),
            rows * ROW + 12);
    int middle = height + size / 2;
    parts.add(
        Html.of(
            "<g class=\"receiver {}\"><rect x=\"700\" y=\"{}\" width=\"398\" height=\"{}\" rx=\"{}\"/>{}</g>",
            ConnectionFigure.style(receiver.filtering()),
            height,
            size,
            receiver.filtering() == Filtering.OUTSIDE ? BOX / 2 : 4,
            label(receiver.label(), remark, PORTS_END + 16, middle, 50)));
    for (int i = 0; i < rows; i++) {
      ports(receiver, receiver.ports().get(i), middle + (2 * i + 1 - rows) * ROW / 2);
    }
    height += size + GAP;
  }

  private void ports(Receiver receiver, Ports ports, int y) {
    int x = PORTS_END - portsWidth;
    String style = ConnectionFigure.style(ports);
    ports
        .from()
        .forEach(
            one -> lines.computeIfAbsent(one, _ -> new ArrayList<>()).add(new Line(x, y, style)));
    ports
        .maybe()
        .forEach(one ->
            lines
                .computeIfAbsent(one, _ -> new ArrayList<>())
                .add(new Line(x, y, style + " maybe")));
    String text = ConnectionFigure.text(ports);
    Html shape =
        Html.of(
            "<title>{} → {}: {}</title><path d=\"M{} {}l-8-4v8z\"/><rect x=\"{}\" y=\"{}\" width=\"{}\" height=\"22\" rx=\"11\"/><text x=\"{}\" y=\"{}\">{}</text>",
            ConnectionFigure.senders(ports),
            receiver.label().name(),
            text,
            x,
            y,
            x,
            y - 11,
            portsWidth,
            x + 12,
            y + 4,
            cut(caption(ports, crowded), LONGEST_PORTS));
    parts.add(
        ports.mark() == Mark.STAYS
            ? Html.of(
                "<a class=\"ports {}\" href=\"{}\">{}</a>",
                style,
                ConnectionFigure.question(receiver, ports),
                shape)
            : Html.of("<g class=\"ports {}\" role=\"img\">{}</g>", style, shape));
  }

  private static String caption(Ports ports, boolean crowded) {
    return ConnectionFigure.text(ports)
        + (crowded && ports.from().size() == 1 ? " from " + ports.from().getFirst().name() : "");
  }

  private void senders() {
    var wanted = new LinkedHashMap<Label, Integer>();
    lines.forEach((sender, its) ->
        wanted.put(sender, its.stream().mapToInt(Line::y).sum() / its.size() - BOX / 2));
    int left = lines.size();
    height = Math.max(height, TOP + left * (BOX + GAP));
    int free = TOP;
    for (Map.Entry<Label, Integer> one :
        wanted.entrySet().stream().sorted(Map.Entry.comparingByValue()).toList()) {
      int top = Math.clamp(one.getValue(), free, height - left * (BOX + GAP));
      parts.addFirst(sender(one.getKey(), top));
      free = top + BOX + GAP;
      left--;
    }
  }

  private Html sender(Label sender, int top) {
    int y = top + BOX / 2;
    List<Html> curves =
        lines.getOrDefault(sender, List.of()).stream()
            .map(line -> {
              int half = (SENDER_END + line.x) / 2;
              return Html.of(
                  "<path class=\"{}\" d=\"M{} {}C{} {} {} {} {} {}\"/>",
                  line.style,
                  SENDER_END,
                  y,
                  half,
                  y,
                  half,
                  line.y,
                  line.x - 7,
                  line.y);
            })
            .toList();
    return Html.of(
        "<g class=\"sender{}\" aria-hidden=\"true\">{}<rect x=\"1\" y=\"{}\" width=\"{}\" height=\"{}\" rx=\"{}\"/>{}</g>",
        sender.kind() == Label.Kind.INTERNET
            ? " public"
            : curves.size() > MANY_LINES ? " busy" : "",
        Html.all(curves),
        top,
        SENDER_END - 1,
        BOX,
        sender.kind() == Label.Kind.HOSTS ? 4 : BOX / 2,
        label(sender, "", 18, y, 35));
  }

  /**
   * @param letters how many small letters fit in a line
   */
  private static Html label(Label label, String remark, int x, int middle, int letters) {
    List<Html> below =
        Stream.of(label.detail(), remark)
            .filter(one -> !one.isEmpty())
            .map(one ->
                Html.of(
                    "<tspan{} x=\"{}\" dy=\"16\">{}</tspan>",
                    Html.onlyIf(one.equals(remark), " class=\"remark\""),
                    x,
                    cut(one, letters)))
            .toList();
    return Html.of(
        "<title>{} {}</title><text x=\"{}\" y=\"{}\">{}{}</text>",
        label.name(),
        label.detail(),
        x,
        middle + 5 - 8 * below.size(),
        cut(label.name(), letters * 4 / 5),
        Html.all(below));
  }

  private static String cut(String text, int letters) {
    return text.length() <= letters ? text : text.substring(0, letters - 1) + "…";
  }
}
