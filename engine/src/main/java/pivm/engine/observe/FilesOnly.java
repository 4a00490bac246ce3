package pivm.engine.observe;

import java.nio.file.Path;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;

/** Stands in for the API where PIVM only has a copy of the cluster file system. */
public record FilesOnly(Path folder) implements Proxmox {
  @Override
  public Response answer(ApiCall call) {
    throw new ProxmoxException.Unreachable(
        call, folder + " only contains files, so PIVM can't call the Proxmox VE API", false, null);
  }

  @Override
  public void close() {}
}
