package pivm.engine.model.inventory;

import org.jspecify.annotations.Nullable;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/** Reads the {@code agent} key to determine whether Proxmox uses a VM's QEMU guest agent. */
public final class GuestAgent {
  private GuestAgent() {}

  public static boolean on(GuestConfig config) {
    return options(config) != null;
  }

  /** Returns the agent's options; null if the agent is disabled. */
  public static @Nullable PropertyString options(GuestConfig config) {
    GuestKey key = GuestKeys.of(GuestType.QEMU).find("agent");
    String text = config.value("agent");
    PropertyString agent =
        key == null || text == null ? null : PropertyString.parseLeniently(key, text);
    return agent != null && agent.isOn("enabled") ? agent : null;
  }
}
