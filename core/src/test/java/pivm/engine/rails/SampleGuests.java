package pivm.engine.rails;

import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.GuestFiles;
import pivm.engine.model.manifest.GuestReplication;
import pivm.engine.model.manifest.NamedBackupJob;
import pivm.engine.model.manifest.NeededGuests;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Place;
import pivm.engine.model.manifest.SnapshotSchedule;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** Creates the guests and entries of a {@link World}. */
final class SampleGuests {
  static ObservedGuest observed(
      GuestType type, int vmid, String name, String node, boolean running, String... config) {
    var values = new TreeMap<String, String>();
    var pending = new TreeMap<String, GuestConfig.Pending>();
    for (String line : config) {
      int end = line.split("[:>]", 2)[0].length();
      String key = line.substring(0, end);
      String value = line.substring(end + 1).strip();
      if (line.charAt(end) == '>') {
        pending.put(key, new GuestConfig.Pending(value));
      } else {
        values.put(key, value);
      }
    }
    values.putIfAbsent("memory", "1024");
    return new ObservedGuest(
        type,
        vmid,
        name,
        node,
        running ? PowerState.RUNNING : PowerState.STOPPED,
        values.containsKey("template"),
        null,
        Long.parseLong(values.getOrDefault("memory", "512")) << 20,
        100L << 20,
        running ? 3600 : 0,
        null,
        new TreeSet<>(),
        null,
        new GuestConfig(type, values, pending, "d" + vmid),
        List.of(),
        null);
  }

  static ObservedGuest unread(int vmid, String name, String node, boolean running, long memoryMib) {
    return new ObservedGuest(
        GuestType.QEMU,
        vmid,
        name,
        node,
        running ? PowerState.RUNNING : PowerState.STOPPED,
        false,
        null,
        memoryMib << 20,
        0,
        running ? 50 : 0,
        null,
        new TreeSet<>(),
        null,
        null,
        null,
        null);
  }

  static DesiredGuest entry(
      int vmid,
      @Nullable ObservedGuest guest,
      Origin origin,
      DesiredGuest.Restart restart,
      boolean accepted,
      DesiredGuest.BackedUp backedUp,
      DesiredGuest.Power power,
      String... settings) {
    return new DesiredGuest(
        new Place("guests.json", 1, 1),
        guest == null ? GuestType.LXC : guest.type(),
        vmid,
        guest == null ? "new-" + vmid : guest.name(),
        origin,
        World.settings(settings),
        false,
        new TreeMap<>(),
        new TreeMap<>(),
        null,
        false,
        DesiredGuest.SurplusDrive.KEEP,
        power,
        null,
        DesiredGuest.NodePolicy.ANY,
        null,
        null,
        restart,
        DesiredGuest.Immovable.ASK,
        DesiredGuest.Others.IGNORE,
        new TreeSet<>(),
        accepted,
        backedUp,
        null,
        null,
        null,
        NeededGuests.NONE,
        NamedBackupJob.NONE,
        GuestReplication.UNDECLARED,
        SnapshotSchedule.OFF,
        DeclaredFirewall.NONE,
        GuestFiles.NONE,
        null);
  }

  private SampleGuests() {}
}
