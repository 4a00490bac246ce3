package pivm.engine.run;

import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;

/** A connection without file uploads, like a node's commands. */
record WithoutFiles(Proxmox proxmox) implements Proxmox {

  @Override
  public Response answer(ApiCall call) {
    return proxmox.answer(call);
  }

  @Override
  public void close() {
    proxmox.close();
  }
}
