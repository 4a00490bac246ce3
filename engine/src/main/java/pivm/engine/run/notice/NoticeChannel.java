package pivm.engine.run.notice;

import java.io.IOException;

/** A channel for notifications. */
interface NoticeChannel {

  /** Returns the name for logs, without secrets: {@code mail to ops@example.org}. */
  String name();

  /**
   * Sends a notification.
   *
   * @param cluster the cluster's name
   * @throws IOException if it wasn't accepted; it is retried later. {@link NoticeRefused} means
   *     that only this notification was rejected
   * @throws InterruptedException if the thread is interrupted
   */
  void send(Notice notice, String cluster) throws IOException, InterruptedException;

  /**
   * Checks what can be checked without sending anything.
   *
   * @throws IOException if a notification would fail
   */
  default void check() throws IOException {}
}
