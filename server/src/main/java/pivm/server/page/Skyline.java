package pivm.server.page;

import java.util.ArrayList;
import java.util.List;
import pivm.server.service.Overview.NodeView;

/**
 * Draws a cluster as a row of nodes. Each node's height represents its memory, and its fill level
 * shows how much of that memory is allocated.
 */
final class Skyline {

  private static final double WIDEST = 25;

  /**
   * @param room the largest width in pixels
   * @param current false if the data is out of date; all nodes are then drawn as outlines
   */
  static Html of(List<NodeView> nodes, int room, int height, boolean current) {
    if (nodes.isEmpty()) {
      return new Html("<span></span>");
    }
    double step = Math.min(WIDEST * height / 66, (double) room / nodes.size());
    double width = step * 0.86;
    double floor = height - 2.0;
    long largest = nodes.stream().mapToLong(NodeView::total).max().orElse(0);
    List<Html> parts = new ArrayList<>();
    for (int i = 0; i < nodes.size(); i++) {
      NodeView node = nodes.get(i);
      double x = i * step + 0.5;
      double wall = node.total() == 0 ? floor : floor * node.total() / largest;
      double share = node.total() == 0 ? 0 : Math.min(1, (double) node.allocated() / node.total());
      boolean seen = current && node.online();
      double fill = node.online() ? (wall - 1) * share : wall - 2;
      parts.add(
          Html.of(
              "<path class=\"wall\" d=\"M{} {}v-{}h{}v{}\"/><rect class=\"{}\" x=\"{}\" y=\"{}\" width=\"{}\" height=\"{}\"/>",
              NodeMap.f(x),
              NodeMap.f(floor),
              NodeMap.f(wall),
              NodeMap.f(width),
              NodeMap.f(wall),
              !seen ? "hollow" : node.isFull() ? "r" : "g",
              NodeMap.f(x + width * 0.07),
              NodeMap.f(floor - 1 - fill),
              NodeMap.f(width * 0.86),
              NodeMap.f(fill)));
    }
    return Html.of(
        "<svg class=\"skyline\" width=\"{}\" height=\"{}\" aria-hidden=\"true\">{}<path class=\"floor\" d=\"M0 {}H{}\"/></svg>",
        NodeMap.f(step * nodes.size()),
        height,
        Html.all(parts),
        height - 1,
        NodeMap.f(step * (nodes.size() - 1) + width + 1));
  }

  private Skyline() {}
}
