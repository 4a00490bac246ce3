package pivm.engine.plan.books;

import java.util.Map;
import java.util.function.Supplier;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.inventory.Cluster;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Permissions;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;

/**
 * Resource pools as a place for records. Proxmox creates and deletes them under the lock of {@code
 * user.cfg}, but offers no digest for a change (pve-manager, {@code PVE/API2/Pool.pm}).
 *
 * @param comments reads the comments of the pools that the user may see, by name
 */
record Pools(Proxmox proxmox, Supplier<Map<String, String>> comments, boolean asRoot) {
  static final String RIGHTS = "the token lacks Pool.Allocate or Pool.Audit on /pool";

  /** Proxmox silently omits the pools that a user may not audit. */
  boolean showsAll(Map<String, String> listed) {
    if (asRoot || listed.keySet().stream().anyMatch(name -> name.startsWith(Cluster.LOCK_POOLS))) {
      return true;
    }
    return Permissions.on(proxmox, "/pool/" + Cluster.HOLD_POOLS).contains("Pool.Audit");
  }

  void create(String name, String comment) {
    try {
      proxmox.call(ApiCall.post("/pools").with("poolid", name).with("comment", comment));
    } catch (ProxmoxException.Unreachable lost) {
      if (!lost.mayHaveTakenEffect() || !comments.get().containsKey(name)) {
        throw lost;
      }
    }
  }

  void update(String name, String comment) {
    proxmox.call(ApiCall.put("/pools").with("poolid", name).with("comment", comment));
  }

  /** Returns false if somebody else has certainly deleted it first. */
  boolean delete(String name) {
    try {
      proxmox.call(ApiCall.delete("/pools").with("poolid", name));
    } catch (ProxmoxException.NotFound gone) {
      return false;
    } catch (ProxmoxException.Unreachable lost) {
      if (!lost.mayHaveTakenEffect() || comments.get().containsKey(name)) {
        throw lost;
      }
    }
    return true;
  }

  static String reason(RuntimeException failure) {
    return failure instanceof ProxmoxException.Forbidden
        ? RIGHTS
        : String.valueOf(failure.getMessage()).strip();
  }

  static PivmException damaged(String name, String unknown) {
    return new PivmException(
        ExitCode.FAILED,
        "PIVM can't tell " + unknown + ", because the comment of the pool " + name + " is damaged.",
        "Correct it, or give up what it records. On a node: pvesh delete /pools --poolid " + name);
  }
}
