package pivm.server.page;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.server.page.NodeMap.Pin;

/**
 * Places numbered labels on a node. Each large guest gets its own label, and small guests share
 * one.
 */
final class NodePins {
  private static final double LARGE = 40;
  private static final double WIDE = 90;

  private final List<Html> pins = new ArrayList<>();
  private final Map<Pin, double[]> small = new LinkedHashMap<>();

  void add(@Nullable Pin pin, double x, double y, double wide, double high) {
    if (pin == null) {
      return;
    }
    if (wide > LARGE) {
      pins.add(
          Icons.pin(pin.number(), pin.tone(), x + wide - (wide < WIDE ? 12 : 16), y + high / 2));
      return;
    }
    double[] top = small.get(pin);
    if (top == null || y < top[1]) {
      small.put(pin, new double[] {x + wide / 2, y});
    }
  }

  Html drawn() {
    List<Html> all = new ArrayList<>(pins);
    small.forEach((pin, at) -> all.add(Icons.pin(pin.number(), pin.tone(), at[0], at[1] - 5)));
    return Html.all(all);
  }
}
