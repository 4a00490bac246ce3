package pivm.engine.store.postgres;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;

/** A relay to a test's server that can break the connection at a commit. */
final class CommitCutter implements AutoCloseable {
  enum Loss {
    NONE,
    REQUEST,
    ANSWER
  }

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final AtomicReference<Loss> next = new AtomicReference<>(Loss.NONE);
  private volatile Runnable meanwhile = () -> {};

  CommitCutter(int target) throws IOException {
    background(() -> {
      while (!listener.isClosed()) {
        relay(listener.accept(), new Socket(InetAddress.getLoopbackAddress(), target));
      }
      return true;
    });
  }

  int port() {
    return listener.getLocalPort();
  }

  /**
   * @param action runs before the client notices the loss
   */
  void lose(Loss loss, Runnable action) {
    meanwhile = action;
    next.set(loss);
  }

  boolean hasCut() {
    return next.get() == Loss.NONE;
  }

  private void relay(Socket client, Socket server) {
    background(() -> {
      try (server) {
        return pass(client, server, Loss.REQUEST);
      }
    });
    background(() -> {
      try (client) {
        pass(server, client, Loss.ANSWER);
        Runnable action = meanwhile;
        if (hasCut()) {
          meanwhile = () -> {};
          action.run();
        }
        return true;
      }
    });
  }

  private boolean pass(Socket from, Socket to, Loss loss) throws IOException {
    byte[] bytes = new byte[65536];
    for (int count = from.getInputStream().read(bytes);
        count > 0;
        count = from.getInputStream().read(bytes)) {
      if (new String(bytes, 0, count, StandardCharsets.ISO_8859_1).contains("COMMIT")
          && next.compareAndSet(loss, Loss.NONE)) {
        return false;
      }
      to.getOutputStream().write(bytes, 0, count);
    }
    return true;
  }

  private static void background(Callable<Boolean> work) {
    Thread.ofVirtual().start(new java.util.concurrent.FutureTask<>(work));
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
