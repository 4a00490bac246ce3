package pivm.engine.model.plan;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Setting;

/** A cheap checksum of an entry and its object. While it stays the same, so does their base. */
public final class Stamp {
  /** A large factor, so that small changes of two values don't cancel each other out. */
  private static final long SPREAD = 0x9e3779b97f4a7c15L;

  private long sum;

  public Stamp add(@Nullable String value) {
    sum = SPREAD * sum + (value == null ? -1 : value.hashCode());
    return this;
  }

  /** The map's order must be the same in every process. */
  public Stamp add(Map<String, ?> values) {
    for (Map.Entry<String, ?> one : values.entrySet()) {
      add(one.getKey()).add(textOf(one.getValue()));
    }
    return this;
  }

  String text() {
    return Long.toHexString(sum);
  }

  /** Linking a switch over types would take longer than a thousand stamps. */
  private static String textOf(Object value) {
    return value instanceof Setting.Value setting
        ? setting.text()
        : value instanceof Setting.Secret secret
            ? secret.reference() + " " + secret.reference().version()
            : value instanceof String text ? text : "";
  }
}
