package pivm.proxmox;

import pivm.proxmox.json.Json;

/**
 * Lets writes use a connection that is already open, for when a firewall refuses new ones. The
 * server may close it at that very moment, so the caller has to cope with lost calls.
 */
public final class OpenConnections {
  private static final ScopedValue<Boolean> PREFERRED = ScopedValue.newInstance();

  private OpenConnections() {}

  public static Json call(Proxmox proxmox, ApiCall call) {
    return ScopedValue.where(PREFERRED, true).call(() -> proxmox.call(call));
  }

  public static boolean arePreferred() {
    return PREFERRED.isBound();
  }
}
