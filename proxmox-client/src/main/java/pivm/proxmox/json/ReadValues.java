package pivm.proxmox.json;

import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets a caller see all data that its thread, and the threads that it starts, read from outside.
 * {@link JsonText} reports whatever it parses; readers of other formats report what they find.
 */
public final class ReadValues implements AutoCloseable {
  private static final InheritableThreadLocal<@Nullable ReadValues> CURRENT =
      new InheritableThreadLocal<>();

  private final Consumer<Json> listener;
  private final @Nullable ReadValues outer = CURRENT.get();
  private volatile boolean closed;

  private ReadValues(Consumer<Json> listener) {
    this.listener = listener;
  }

  /**
   * Starts listening, until the result is closed.
   *
   * @param listener may be called by several threads at once
   */
  public static ReadValues listen(Consumer<Json> listener) {
    var listening = new ReadValues(listener);
    CURRENT.set(listening);
    return listening;
  }

  /** Reports a value, which is only computed if somebody is listening. */
  public static void report(Supplier<Json> value) {
    ReadValues listening = CURRENT.get();
    if (listening != null && !listening.closed) {
      listening.listener.accept(value.get());
    }
  }

  /** Reports a text as the member of an object. */
  public static void report(String member, String text) {
    report(() -> Json.object().put(member, text).build());
  }

  @Override
  public void close() {
    closed = true;
    CURRENT.set(outer);
  }
}
