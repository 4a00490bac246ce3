package pivm.server.socket;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import pivm.proxmox.json.Json;

/** Keeps a few connections to a socket open, since connecting costs more than most calls do. */
record SocketConnections(Path path, Queue<SocketChannel> idle) {
  private static final int MOST_IDLE = 4;
  private static final Map<Path, SocketConnections> ALL = new ConcurrentHashMap<>();

  static SocketConnections to(Path path) {
    return ALL.computeIfAbsent(
        path, _ -> new SocketConnections(path, new ArrayBlockingQueue<>(MOST_IDLE)));
  }

  /** Returns the answer to a call. A call whose answer is lost is not repeated. */
  byte[] exchange(Json call) throws IOException {
    SocketChannel channel = sent(call);
    boolean kept = false;
    try {
      byte[] answer = WireFormat.line(channel);
      kept = idle.offer(channel);
      return answer;
    } finally {
      if (!kept) {
        channel.close();
      }
    }
  }

  private SocketChannel sent(Json call) throws IOException {
    while (true) {
      SocketChannel kept = idle.poll();
      SocketChannel channel =
          kept == null ? SocketChannel.open(UnixDomainSocketAddress.of(path)) : kept;
      try {
        WireFormat.send(call, channel);
        return channel;
      } catch (IOException closed) {
        // A Unix socket refuses at once if its other end is gone, so the call hasn't arrived.
        channel.close();
        if (kept == null) {
          throw closed;
        }
      }
    }
  }
}
