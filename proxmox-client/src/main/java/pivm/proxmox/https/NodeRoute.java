package pivm.proxmox.https;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import pivm.proxmox.OpenConnections;

/**
 * The nodes that can receive calls. All calls use the same node until it fails, so connections are
 * reused and later calls don't wait for a node that is down.
 */
final class NodeRoute implements AutoCloseable {
  private final HttpsSettings settings;
  private final List<ConnectionPool> nodes = new CopyOnWriteArrayList<>();

  private final Map<OpenConnections.Reservation, ConnectionPool> reserved =
      new ConcurrentHashMap<>();
  private final int named;
  private volatile int current;

  NodeRoute(HttpsSettings settings) {
    this.settings = settings;
    settings.endpoints().forEach(this::add);
    named = nodes.size();
  }

  private void add(Endpoint endpoint) {
    nodes.add(new ConnectionPool(endpoint, new TlsConnector(endpoint), settings));
  }

  /**
   * Adds nodes that were discovered at run time. They are only used if all of the configured nodes
   * fail.
   */
  void fallBackTo(List<Endpoint> learnt) {
    for (Endpoint endpoint : learnt) {
      if (nodes.stream()
          .noneMatch(known -> known.endpoint().address().equals(endpoint.address()))) {
        add(endpoint);
      }
    }
  }

  ConnectionPool first() {
    OpenConnections.Reservation work = OpenConnections.reservation();
    if (work == null) {
      return nodes.get(current);
    }
    return reserved.computeIfAbsent(
        work,
        _ -> {
          ConnectionPool own = nodes.get(current).reserved();
          work.atEnd(() -> {
            reserved.remove(work);
            own.close();
          });
          return own;
        });
  }

  private int position(ConnectionPool node) {
    int shared = nodes.indexOf(node);
    return shared >= 0
        ? shared
        : nodes.stream().map(ConnectionPool::endpoint).toList().indexOf(node.endpoint());
  }

  int size() {
    return nodes.size();
  }

  /**
   * Returns the next node to try after a failure, or the current node if another call has already
   * switched nodes.
   */
  ConnectionPool after(ConnectionPool failed) {
    reserved.values().remove(failed);
    int at = position(failed);
    int next = (at + 1) % nodes.size();
    if (current == at) {
      current = next;
    }
    return nodes.get(next);
  }

  /**
   * Returns true if the node is listed in the settings. If such a node presents the wrong
   * certificate, the user must be told.
   */
  boolean isNamed(ConnectionPool node) {
    return position(node) < named;
  }

  @Override
  public void close() {
    nodes.forEach(ConnectionPool::close);
  }
}
