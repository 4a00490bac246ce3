package pivm.engine.observe;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.outage.StartNeeds;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.GuestConfigFile;

/** The configuration of a guest in a backup. */
public final class SavedConfig {

  private SavedConfig() {}

  /**
   * Asks a node to extract the configuration from a backup.
   *
   * @param backup volume ID
   * @return null if the backup contains no configuration, or the user isn't allowed to read the
   *     backup
   * @throws ProxmoxException if Proxmox can't be reached
   */
  public static @Nullable GuestConfig in(
      Proxmox proxmox, String backup, GuestType type, String node) {
    try {
      return read(proxmox, backup, type, node);
    } catch (ProxmoxException refused) {
      refused.rethrowIfGeneral();
      return null;
    }
  }

  /**
   * Like {@link #in}, but throws an exception with the reason if the configuration can't be read.
   *
   * @return null if the backup contains no configuration
   */
  public static @Nullable GuestConfig read(
      Proxmox proxmox, String backup, GuestType type, String node) {
    String path = "/nodes/" + node + "/vzdump/extractconfig";
    String text = proxmox.call(ApiCall.get(path).with("volume", backup)).asText();
    return text == null || text.isBlank()
        ? null
        : GuestConfigFile.configIn(type, withoutHints(text).getBytes(StandardCharsets.UTF_8));
  }

  /**
   * A VM's backup lists its disks in comments that would pass for a description (qemu-server,
   * src/PVE/VZDump/QemuServer.pm {@code assemble}).
   */
  private static String withoutHints(String text) {
    return text.replaceAll("(?m)^#(qmdump|vzdump)#.*\\R?", "");
  }

  /** Adds the facts that decide whether a node provides what a saved configuration needs. */
  public static Inventory withHosting(
      Proxmox proxmox, Inventory inventory, StartNeeds needs, String node) {
    return inventory.online(node)
        ? new HostingReading(proxmox, inventory).with(needs, node)
        : inventory;
  }
}
