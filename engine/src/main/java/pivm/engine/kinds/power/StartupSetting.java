package pivm.engine.kinds.power;

import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.model.inventory.ObservedGuest;

/**
 * The config key {@code startup} of a guest (pve-common, src/PVE/JSONSchema.pm {@code
 * pve_parse_startup_order}).
 *
 * @param order guests without one start last
 * @param up seconds to wait after its start
 * @param down time limit for its shutdown in seconds
 */
record StartupSetting(int order, int up, int down) {
  private static final Pattern PART = Pattern.compile("(?:(order|up|down)=)?(\\d{1,9})");

  static StartupSetting of(ObservedGuest guest) {
    String text = guest.config() == null ? null : guest.config().value("startup");
    var parts = new HashMap<String, Integer>();
    for (String part : text == null ? List.<String>of() : List.of(text.split(","))) {
      Matcher found = PART.matcher(part.strip());
      if (found.matches()) {
        parts.put(
            Objects.requireNonNullElse(found.group(1), "order"), Integer.valueOf(found.group(2)));
      }
    }
    return new StartupSetting(
        parts.getOrDefault("order", Integer.MAX_VALUE),
        parts.getOrDefault("up", 0),
        parts.getOrDefault("down", GuestActionPlanner.SHUTDOWN_SECONDS));
  }
}
