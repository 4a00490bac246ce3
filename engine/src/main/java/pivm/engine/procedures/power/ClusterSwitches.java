package pivm.engine.procedures.power;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ClusterStatus;
import pivm.proxmox.Proxmox;
import pivm.proxmox.json.Json;

/** Reads the cluster's members, and arms or disarms HA. */
record ClusterSwitches(Proxmox proxmox) {
  private static final String HA = "/cluster/ha/status/";

  /** The states of HA (pve-ha-manager, src/PVE/API2/HA/Status.pm). */
  enum Arming {
    /** This version of Proxmox can't disarm HA. */
    UNSUPPORTED,
    ARMED,
    /** HA is disarmed, and refuses to start or stop its guests. */
    FROZEN,
    /** HA no longer controls its guests, but some watchdogs are still active. */
    DISARMING,
    DISARMED;

    boolean isHaInactive() {
      return this == DISARMING || this == DISARMED;
    }
  }

  Arming arming() {
    for (Json.Obj one : proxmox.call(ApiCall.get(HA + "current")).objects()) {
      if ("freeze".equals(one.text("resource_mode"))) {
        return Arming.FROZEN;
      }
      String state = one.text("armed-state");
      if (state != null) {
        return switch (state) {
          case "disarming" -> Arming.DISARMING;
          case "disarmed" -> Arming.DISARMED;
          default -> Arming.ARMED;
        };
      }
    }
    return Arming.UNSUPPORTED;
  }

  /** Disarms HA in a mode that lets guests be shut down without changing their requested state. */
  void disarm() {
    proxmox.call(ApiCall.post(HA + "disarm-ha").with("resource-mode", "ignore"));
  }

  void arm() {
    proxmox.call(ApiCall.post(HA + "arm-ha"));
  }

  /** Returns the online nodes, except the one that PIVM sends its API calls to. */
  List<String> otherNodesOnline() {
    return ClusterStatus.read(proxmox).othersOnline();
  }

  /** Returns the node that PIVM sends its API calls to; null if unknown. */
  @Nullable String entryNode() {
    return ClusterStatus.read(proxmox).members().stream()
        .filter(ClusterStatus.Member::local)
        .map(ClusterStatus.Member::name)
        .findFirst()
        .orElse(null);
  }
}
