package pivm.engine.rails;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One machine's copy of a value that the cluster keeps, such as a guest's hold. It tells which side
 * has changed without comparing clocks. Null stands for "none" throughout.
 *
 * @param agreed the value when the copy and the cluster last agreed
 */
public record SharedValue<V>(@Nullable V value, @Nullable V agreed) {
  public static <V> SharedValue<V> agreedOn(@Nullable V value) {
    return new SharedValue<>(value, value);
  }

  /** True if this machine has made a change that the cluster hasn't confirmed. */
  public boolean isChanged() {
    return !Objects.equals(value, agreed);
  }

  /**
   * Returns the value that counts. If both sides have changed, a value wins over its absence, and
   * the cluster's over this machine's.
   */
  public @Nullable V merged(@Nullable V cluster) {
    return isChanged() && (cluster == null || cluster.equals(agreed)) ? value : cluster;
  }

  /** Returns the copy to keep. A value that lost to the cluster's waits until that one is gone. */
  public SharedValue<V> afterReading(@Nullable V cluster) {
    if (Objects.equals(cluster, agreed)) {
      return this;
    }
    return isChanged() && value != null && !value.equals(cluster)
        ? new SharedValue<>(value, null)
        : agreedOn(cluster);
  }
}
