package pivm.simulator.state;

import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Rolls back a node's network change unless it is confirmed in time. On a real node, this is done
 * by a script that has its own timer and files. This class only simulates the script's effects.
 */
public final class NetworkRollbackTimer {

  /** The state of the last change. */
  public enum State {
    NONE,
    ARMED,
    REVERTED,
    CONFIRMED
  }

  private State state = State.NONE;
  private String id = "";
  private String saved = "";
  private @Nullable String previous;
  private boolean returning;
  private long until;
  private int reverts;

  public State state() {
    return state;
  }

  /** The ID of the last change; empty if there was none. */
  public String id() {
    return id;
  }

  /** The number of rollbacks. */
  public int reverts() {
    return reverts;
  }

  /** Saves the interfaces and starts the timer. */
  public void arm(SimulatedTime time, Node node, int seconds, String change) {
    if (state == State.ARMED) {
      throw ApiError.die("another network change waits here to be confirmed");
    }
    state = State.ARMED;
    id = change;
    saved = node.network().file();
    returning = previous != null && previous.equals(node.network().pending());
    Duration limit = time.forClient(seconds);
    until = time.seconds() + limit.toSeconds();
    time.after(
        limit,
        () -> {
          if (id.equals(change)) {
            now(node);
          }
        });
  }

  /** Confirms the change. */
  public void confirm(String change) {
    if (state != State.ARMED || !id.equals(change)) {
      throw ApiError.die(
          switch (state) {
            case NONE -> "no network change waits to be confirmed";
            case ARMED -> "another network change waits to be confirmed";
            case REVERTED -> "the time is over: the network configuration was put back";
            case CONFIRMED -> "the network change was confirmed already";
          });
    }
    state = State.CONFIRMED;
    previous = saved;
  }

  /** Immediately rolls back the last change if it hasn't been confirmed. */
  public void now(Node node) {
    if (state == State.ARMED) {
      state = State.REVERTED;
      reverts++;
      node.network().write(saved);
      node.network().reloadError(null);
      node.reloadNetwork();
    }
  }

  private String returning(NodeNetwork network) {
    if (previous == null) {
      throw ApiError.die("no earlier network configuration is kept here");
    }
    if (network.pending() != null) {
      throw ApiError.die("changes wait to be applied here; apply or revert them first");
    }
    return previous;
  }

  /** Returns the interfaces as they were before the last confirmed change. */
  public InterfacesFile earlier(NodeNetwork network) {
    String text = returning(network);
    if (text.equals(network.file())) {
      throw ApiError.die("it is already as it was before the last change");
    }
    return InterfacesFile.read(text, network.cards());
  }

  /** Stages the network configuration that was in use before the last confirmed change. */
  public void restage(NodeNetwork network) {
    network.pending(returning(network));
  }

  /** Removes the staged interfaces, unless they have been modified since they were staged. */
  public void unstage(NodeNetwork network) {
    if (previous != null && previous.equals(network.pending())) {
      network.pending(null);
    }
  }

  /** Returns the state as NAME=VALUE lines. */
  public String status(SimulatedTime time) {
    String line = "state=" + state.name().toLowerCase(Locale.ROOT) + "\n";
    return switch (state) {
      case NONE -> line;
      case ARMED -> line + "id=" + id + "\nleft=" + time.clientSecondsUntil(until) + "\n";
      case REVERTED -> line + "id=" + id + "\n" + (returning ? "returning=1\n" : "");
      case CONFIRMED -> line + "id=" + id + "\n";
    };
  }
}
