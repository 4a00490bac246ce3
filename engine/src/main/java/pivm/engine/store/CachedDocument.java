package pivm.engine.store;

import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.json.Json;

/** A document on this machine that only saves time, so PIVM works without it. */
public record CachedDocument<T extends Record>(Store store, String name, Class<T> type) {
  /** Returns null if it is missing or can't be read. */
  public @Nullable T read() {
    try {
      return store.local().read(name) instanceof Json.Obj object
          ? RecordCodec.COMMON.read(type, object)
          : null;
    } catch (UncheckedIOException | IllegalArgumentException unreadable) {
      return null;
    }
  }

  public void write(T value) {
    try {
      store.local().change(name, _ -> RecordCodec.COMMON.write(value));
    } catch (UncheckedIOException readOnly) {
      // The value is found out again next time.
    }
  }
}
