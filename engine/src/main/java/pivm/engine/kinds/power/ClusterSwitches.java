package pivm.engine.kinds.power;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.nodeupdate.CephHealth;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/** Reads and changes the cluster-wide settings for HA (armed or disarmed) and Ceph (its flags). */
record ClusterSwitches(Proxmox proxmox) {
  private static final String HA = "/cluster/ha/status/";
  private static final String NOOUT = "/cluster/ceph/flags/noout";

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

  /** The states of Ceph's flag {@code noout}. */
  enum Noout {
    NO_CEPH,
    UNREADABLE,
    SET,
    UNSET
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

  Noout noout() {
    try {
      Json set = proxmox.call(ApiCall.get(NOOUT));
      return Json.object().put("set", set).build().flag("set") ? Noout.SET : Noout.UNSET;
    } catch (ProxmoxException refused) {
      return CephHealth.isAbsent(refused) ? Noout.NO_CEPH : Noout.UNREADABLE;
    }
  }

  void noout(boolean set) {
    proxmox.call(ApiCall.put(NOOUT).with("value", set));
  }

  /** Returns why Ceph isn't serving all of its data yet; null if it is. */
  @Nullable String cephInactive() {
    Json.Obj groups =
        proxmox.call(ApiCall.get("/cluster/ceph/status")).asObject().get("pgmap").asObject();
    long active = 0;
    for (Json.Obj one : groups.get("pgs_by_state").objects()) {
      List<String> states = List.of(one.text("state_name", "").split("\\+"));
      active +=
          states.contains("active") && !states.contains("stale") ? one.integer("count", 0) : 0;
    }
    long all = groups.integer("num_pgs", 0);
    return active >= all ? null : active + " of " + all + " placement groups are active";
  }

  /** Returns the node that PIVM sends its API calls to; null if unknown. */
  @Nullable String entryNode() {
    return proxmox.call(ApiCall.get("/cluster/status")).objects().stream()
        .filter(one -> one.flag("local"))
        .map(one -> one.text("name", ""))
        .findFirst()
        .orElse(null);
  }
}
