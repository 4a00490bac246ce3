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
      add(one.getKey())
          .add(
              switch (one.getValue()) {
                case String text -> text;
                case Setting.Value value -> value.text();
                case Setting.Secret secret ->
                    secret.reference().toString() + secret.reference().version();
                default -> "";
              });
    }
    return this;
  }

  String text() {
    return Long.toHexString(sum);
  }
}
