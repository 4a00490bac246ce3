package pivm.engine.kinds.network;

import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.Settings;

/**
 * The options for applying network changes.
 *
 * @param seconds time limit for the confirmation
 * @param keep true to confirm automatically once the node responds over a new connection
 */
public record NetworkOptions(int seconds, boolean keep) {
  public static final NetworkOptions DEFAULT =
      new NetworkOptions(NetworkRollback.DEFAULT_SECONDS, false);

  /**
   * Confirms a change automatically if the node accepts a new connection, and reverts it otherwise.
   */
  public static NetworkOptions unattended(Settings settings) {
    return new NetworkOptions(settings.integer(SettingKeys.NETWORK_SECONDS), true);
  }

  /** Says who confirms the change, and when the node goes back. */
  String revertNote() {
    return (keep
            ? "PIVM confirms this by itself once the node answers, so it only reverts if it doesn't answer within "
            : "the node reverts automatically unless you confirm within ")
        + seconds
        + " seconds";
  }

  /** If HA services are active, the node must be reachable again before HA fences it. */
  public NetworkOptions with(boolean activeHa) {
    return activeHa
        ? new NetworkOptions(Math.min(seconds, NetworkRollback.MOST_WITH_HA), keep)
        : this;
  }
}
