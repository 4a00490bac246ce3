package pivm.engine.observe;

import java.util.TreeMap;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.json.Json;

/** Completes a guest's configuration with the parts that require a second API call. */
final class ConfigReading {

  private ConfigReading() {}

  /**
   * Adds a container's raw LXC settings, which {@code /pending} omits and {@code /config} returns
   * as pairs.
   */
  static GuestConfig withRawLines(GuestConfig config, Json data) {
    String lines = GuestConfig.ofConfig(config.type(), data.asObject()).value(GuestConfig.RAW);
    if (lines == null) {
      return config;
    }
    var values = new TreeMap<>(config.values());
    values.put(GuestConfig.RAW, lines);
    return new GuestConfig(config.type(), values, config.pending(), config.digest());
  }
}
