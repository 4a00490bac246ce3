package pivm.engine.run.workers.health;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import pivm.engine.http.OutgoingHttp;

/** Connects to guests over the network, as their users would. */
interface GuestReach {
  int MILLIS = 3000;

  /**
   * @throws IOException if the port doesn't respond
   */
  void connect(String address, int port) throws IOException;

  /**
   * @return the HTTP status
   * @throws IOException if no web server responds
   */
  int get(String address, int port, String path) throws IOException;

  /** Connects from this machine. */
  static GuestReach real() {
    return new GuestReach() {
      @Override
      public void connect(String address, int port) throws IOException {
        try (var socket = new Socket()) {
          socket.connect(new InetSocketAddress(guest(address), port), MILLIS);
        }
      }

      @Override
      public int get(String address, int port, String path) throws IOException {
        String host = guest(address).getHostAddress().replaceFirst("%.*", "");
        String place = host.contains(":") ? "[" + host + "]" : host;
        Duration timeout = Duration.ofMillis(MILLIS);
        HttpURLConnection connection =
            OutgoingHttp.direct(timeout, timeout)
                .open(URI.create("http://" + place + ":" + port + path));
        try {
          return connection.getResponseCode();
        } finally {
          connection.disconnect();
        }
      }
    };
  }

  /**
   * Rejects addresses that belong to this machine. The address is reported by the guest itself, so
   * it can't be trusted.
   */
  private static InetAddress guest(String address) throws IOException {
    InetAddress one = InetAddress.getByName(address);
    if (one.isLoopbackAddress()
        || one.isAnyLocalAddress()
        || one.isMulticastAddress()
        || NetworkInterface.getByInetAddress(one) != null) {
      throw new IOException(address + " is not a guest's address");
    }
    return one;
  }
}
