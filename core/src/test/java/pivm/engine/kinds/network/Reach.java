package pivm.engine.kinds.network;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** Listens on a port or connects to one, in the current network namespace. */
final class Reach {
  private static final int PORT = 8006;

  /** Arguments: {@code listen}, or an address to connect to. Exits with 0 if it responds. */
  public static void main(String[] words) throws IOException {
    if (words[0].equals("listen")) {
      try (var server = new ServerSocket(PORT)) {
        System.out.println("listening");
        while (true) {
          server.accept().close();
        }
      }
    }
    try (var socket = new Socket()) {
      socket.connect(new InetSocketAddress(words[0], PORT), 1000);
    }
  }

  private Reach() {}
}
