package pivm.engine.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** Thrown if a store can't be used. The message names the cause and the next step. */
public final class StoreUnavailable extends UncheckedIOException {
  private final boolean unreachable;

  public StoreUnavailable(String message) {
    this(message, false, null);
  }

  public StoreUnavailable(String message, boolean unreachable, @Nullable Throwable cause) {
    super(message, new IOException(message, cause));
    this.unreachable = unreachable;
  }

  /** True if the database didn't answer, so that a write may have taken effect nevertheless. */
  public boolean unreachable() {
    return unreachable;
  }
}
