package pivm.engine.procedures.kit;

import java.util.ArrayList;
import java.util.List;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/**
 * Creates objects that no entry can describe. One that Proxmox refuses doesn't hold up the others.
 */
record RestoreCalls(Proxmox proxmox, List<String> problems) {
  RestoreCalls(Proxmox proxmox) {
    this(proxmox, new ArrayList<>());
  }

  /** Sends a call with some members of a former object, and returns true if it has succeeded. */
  boolean send(String subject, ApiCall start, Json.Obj former, String... members) {
    ApiCall call = start;
    for (var member : Kit.texts(former.only(List.of(members))).entrySet()) {
      call = member.getValue().isEmpty() ? call : call.with(member.getKey(), member.getValue());
    }
    try {
      proxmox.call(call);
      return true;
    } catch (ProxmoxException refused) {
      refused.rethrowIfGeneral();
      problems.add(subject + " isn't back: " + refused.getMessage());
      return false;
    }
  }
}
