package pivm.proxmox.schema;

import java.util.Map;
import java.util.stream.Collectors;

/** The time zones that Java still knows by a name that a node refuses. */
public final class TimeZoneNames {
  private static final Map<String, String> RENAMED =
      TableLine.lines("time-zones.tsv").stream()
          .map(TableLine::new)
          .collect(Collectors.toUnmodifiableMap(line -> line.field(0), line -> line.field(1)));

  private TimeZoneNames() {}

  /** Returns a zone's present name: {@code Europe/Kyiv} for {@code Europe/Kiev}. */
  public static String present(String zone) {
    return RENAMED.getOrDefault(zone, zone);
  }
}
