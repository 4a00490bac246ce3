package pivm.simulator.api.guest;

import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import pivm.simulator.api.call.Call;
import pivm.simulator.api.sdn.NodeVnets;
import pivm.simulator.state.ApiError;

/** What restores of VMs and of containers have in common. */
public final class RestoreChecks {

  private static final Pattern OWNER =
      Pattern.compile("backup/(?:vzdump-[a-z]+-|(?:vm|ct)/)(\\d{3,9})[-/]");

  private RestoreChecks() {}

  /**
   * Checks that the caller may read a backup (pve-storage, {@code check_volume_access}).
   *
   * @param vmid the guest that is restored; 0 for none
   */
  public static void access(Call call, int vmid, String archive) {
    int colon = archive.indexOf(':');
    if (colon <= 0) {
      if (!call.isRoot()) {
        throw ApiError.die("Only root can pass arbitrary filesystem paths.");
      }
      return;
    }
    String storage = "/storage/" + call.cluster().storages().get(archive.substring(0, colon)).id();
    var owner = OWNER.matcher(archive);
    if (call.permissions().may(storage, "Datastore.Allocate")) {
      return;
    }
    if (!owner.find()) {
      throw ApiError.die("missing privileges to access " + archive);
    }
    if (!Integer.toString(vmid).equals(owner.group(1))) {
      call.permissions().check(storage, "Datastore.AllocateSpace");
      call.permissions().check("/vms/" + owner.group(1), "VM.Backup");
    }
  }

  /**
   * Checks that the caller may read the configuration in a backup. Datastore.Allocate isn't enough
   * for that (pve-manager, PVE/API2/VZDump.pm {@code extractconfig}).
   */
  static void accessToConfig(Call call, String archive) {
    access(call, 0, archive);
    var owner = OWNER.matcher(archive);
    if (owner.find()) {
      call.permissions().check("/vms/" + owner.group(1), "VM.Backup");
    }
  }

  /**
   * Checks that the caller may use a card's bridge (pve-guest-common, {@code check_vnet_access}).
   */
  public static void bridge(Call call, String card) {
    Map<String, String> parts = parts(card, "model");
    if (call.isRoot() || !parts.containsKey("bridge")) {
      return;
    }
    String path =
        "/sdn/zones/"
            + NodeVnets.zoneName(call.cluster(), String.valueOf(parts.get("bridge")))
            + "/"
            + parts.get("bridge");
    var tags = Call.list(parts.getOrDefault("tag", "") + ";" + parts.getOrDefault("trunks", ""));
    tags.removeIf(String::isEmpty);
    if (tags.isEmpty()) {
      call.permissions().check(path, "SDN.Use");
    }
    tags.forEach(tag -> call.permissions().check(path + "/" + tag.split("-", 2)[0], "SDN.Use"));
  }

  /**
   * Splits a property string.
   *
   * @param bare the name of a part that is written without one
   */
  public static Map<String, String> parts(String value, String bare) {
    var parts = new TreeMap<String, String>();
    for (String part : value.split(",", -1)) {
      int equals = part.indexOf('=');
      parts.put(equals < 0 ? bare : part.substring(0, equals), part.substring(equals + 1));
    }
    return parts;
  }
}
