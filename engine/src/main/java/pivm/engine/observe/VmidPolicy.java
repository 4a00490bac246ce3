package pivm.engine.observe;

import java.util.HashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.plan.Step;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;
import pivm.proxmox.schema.ProxmoxVersion;

/**
 * The datacenter's {@code next-id} option. With {@code enforce}, Proxmox makes no guest outside its
 * range, nor, with {@code unique}, one whose VMID was ever used (pve-guest-common, GuestID.pm).
 */
public record VmidPolicy(Proxmox proxmox, Json.Obj option) {
  private static final ProxmoxVersion ENFORCES = new ProxmoxVersion(9, 2, 30);

  public static VmidPolicy of(Proxmox proxmox) {
    try {
      Json options = proxmox.call(ClusterQuestion.OPTIONS.call());
      return new VmidPolicy(proxmox, options.asObject().get("next-id").asObject());
    } catch (ProxmoxException unread) {
      // A copy of the cluster's files has no API.
      return new VmidPolicy(proxmox, Json.object().build());
    }
  }

  /** Adds the VMIDs for which Proxmox would refuse to make the steps' guests. */
  public static Inventory completed(Proxmox proxmox, List<Step> steps, Inventory inventory) {
    List<Step> making = steps.stream().filter(step -> step.operation().makesGuest()).toList();

    if (making.isEmpty() || inventory.cluster().isBefore(ENFORCES)) {
      return inventory;
    }
    VmidPolicy policy = of(proxmox);
    var refused = new HashMap<Integer, String>();
    making.forEach(step -> refused.computeIfAbsent(step.vmid(), policy::refusal));
    return inventory.withHosting(inventory.hosting().withRefusedVmids(refused));
  }

  /** Returns what the option has against a new guest, even if its present one goes; else null. */
  private @Nullable String refusal(int vmid) {
    if (option.flag("enforce") && (vmid < lower() || vmid >= upper(0))) {
      return "only allows VMIDs from " + lower() + " to " + (upper(0) - 1);
    }
    return isOnlyOnce() && !isFree(vmid) ? "allows each VMID only once" : null;
  }

  /** True beyond the range too, so that a search ends; the guest is then refused with a reason. */
  public boolean accepts(int vmid) {
    return vmid >= upper(Integer.MAX_VALUE) || refusal(vmid) == null;
  }

  /** Only Proxmox knows the VMIDs that were used, and those of guests that the user may not see. */
  public boolean isFree(int vmid) {
    try {
      proxmox.call(ApiCall.get("/cluster/nextid").with("vmid", vmid));
      return true;
    } catch (ProxmoxException refused) {
      if (String.valueOf(refused.getMessage())
          .matches("(?s).*(already (exists|in use)|used before).*")) {
        return false;
      }
      throw refused;
    }
  }

  /** Returns where the search for a temporary guest's VMID begins, if possible at the usual one. */
  public int temporary(int usual) {
    return !isOnlyOnce() && refusal(usual) == null ? usual : first();
  }

  /** Returns the start of the range; with {@code unique}, past the VMIDs that were used. */
  public int first() {
    try {
      return option.flag("unique")
          ? Integer.parseInt(String.valueOf(proxmox.call(ApiCall.get("/cluster/nextid")).asText()))
          : lower();
    } catch (ProxmoxException.Refused usedUp) {
      return upper(1_000_000);
    }
  }

  /** Returns the end of the range, exclusive; {@code open} if none is set or enforced. */
  public int upper(int open) {
    return (int) option.integer("upper", option.flag("enforce") ? 1_000_000 : open);
  }

  private int lower() {
    return (int) option.integer("lower", 100);
  }

  private boolean isOnlyOnce() {
    return option.flag("enforce") && option.flag("unique");
  }
}
