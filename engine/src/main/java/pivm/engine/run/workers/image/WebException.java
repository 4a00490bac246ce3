package pivm.engine.run.workers.image;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Thrown if a web page or file can't be loaded. The message contains the URL without secrets. */
public final class WebException extends IOException {
  private final boolean lasting;

  /**
   * @param lasting true if retrying soon would not help
   */
  WebException(String message, boolean lasting, @Nullable Throwable cause) {
    super(message, cause);
    this.lasting = lasting;
  }

  boolean lasting() {
    return lasting;
  }
}
