package pivm.engine.run.notice;

import java.io.IOException;

/**
 * Thrown if a notification was rejected permanently. The channel may still accept other
 * notifications.
 */
final class NoticeRefused extends IOException {
  private final boolean partly;

  NoticeRefused(String message) {
    this(message, false);
  }

  /**
   * @param partly true if some recipients received it; a retry would send it to them twice
   */
  NoticeRefused(String message, boolean partly) {
    super(message);
    this.partly = partly;
  }

  boolean partly() {
    return partly;
  }
}
