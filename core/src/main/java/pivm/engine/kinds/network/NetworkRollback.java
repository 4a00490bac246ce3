package pivm.engine.kinds.network;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.text.Worded;

/**
 * Makes a node revert a network change by itself if the change is not confirmed in time. To do
 * this, PIVM installs a shell script, a timer and a service on the node. Systemd runs the service
 * when the time limit expires and at boot, so the rollback works without PIVM.
 */
public final class NetworkRollback {
  /** Default time limit for the confirmation, in seconds. */
  public static final int DEFAULT_SECONDS = 90;

  /** The minimum time limit, which leaves enough time for the reload. */
  public static final int LEAST_SECONDS = 10;

  /**
   * The maximum time limit on nodes with active HA services. Such nodes are fenced after 60 seconds
   * without quorum.
   */
  public static final int MOST_WITH_HA = 40;

  private NetworkRollback() {}

  /** The state of the automatic rollback. */
  public enum State implements Worded {
    /** No change is waiting for confirmation, and no earlier change is recorded. */
    NONE,
    /** A change is waiting for confirmation. */
    ARMED,
    /** The change is being reverted. */
    REVERTING,
    /** The last change was reverted. */
    REVERTED,
    /** The last change was confirmed. */
    CONFIRMED
  }

  /**
   * A response of the script.
   *
   * @param id the id of the change; null for {@link State#NONE}
   * @param left seconds until the change is reverted; null if none is waiting
   * @param returning true if the change that was reverted was itself the rollback of a confirmed
   *     one
   */
  public record Status(
      State state, @Nullable String id, @Nullable Integer left, boolean returning) {

    /** True if a confirmed change is in effect, and no other change has been tried since. */
    public boolean endsWithConfirmedChange() {
      return state == State.CONFIRMED || returning;
    }
  }

  /** Parses the output of {@code status} and {@code arm}. */
  public static Status status(String out) {
    Map<String, String> values = new HashMap<>();
    out.lines()
        .filter(line -> line.indexOf('=') > 0)
        .forEach(line -> values.put(line.split("=", 2)[0], line.split("=", 2)[1].trim()));
    State state =
        switch (values.getOrDefault("state", "none")) {
          case "armed" -> State.ARMED;
          case "reverting" -> State.REVERTING;
          case "reverted" -> State.REVERTED;
          case "confirmed" -> State.CONFIRMED;
          default -> State.NONE;
        };
    String left = values.get("left");
    return new Status(
        state,
        values.get("id"),
        left == null ? null : (Integer) Integer.parseInt(left),
        values.containsKey("returning"));
  }
}
