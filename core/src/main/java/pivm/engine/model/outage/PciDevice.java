package pivm.engine.model.outage;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import pivm.engine.model.inventory.HostingFacts;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.Operation;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * A PCI device that only one running VM can have (qemu-server, src/PVE/QemuServer/PCI.pm).
 *
 * @param choices the node's devices from which Proxmox takes a free one, each as its addresses
 */
public record PciDevice(String key, List<String> choices) {

  /** Returns the addresses and mappings in a VM's config, except for mediated devices. */
  public static List<StartNeeds.Item> named(Map<String, String> config) {
    return config.entrySet().stream()
        .filter(one -> one.getKey().startsWith("hostpci") && !one.getValue().contains("mdev="))
        .flatMap(one -> StartNeeds.of(GuestType.QEMU, Map.ofEntries(one)).items().stream())
        .toList();
  }

  /** True if a VM may give its devices up with this operation. */
  public static boolean releases(Operation operation) {
    return operation.stopsGuest()
        || operation instanceof Operation.Reboot
        || operation instanceof Operation.Migrate
        || (operation instanceof Operation.SetHa ha && ha.stops());
  }

  /** Leaves out the mappings that weren't read. */
  public static List<PciDevice> in(Map<String, String> config, String node, HostingFacts facts) {
    List<PciDevice> devices = new ArrayList<>();
    for (StartNeeds.Item item : named(config)) {
      HostingFacts.Mapping mapping = facts.mappings().get(item.name());
      devices.add(
          new PciDevice(
              item.key(),
              item.sort() == StartNeeds.Kind.HOST_DEVICE
                  ? List.of(item.name())
                  : mapping == null ? List.of() : mapping.pathsOn(node)));
    }
    devices.removeIf(device -> device.choices.isEmpty());
    return devices;
  }

  /** Returns the VMs that run on these nodes, and whose configs haven't been read. */
  public static SortedMap<Integer, ObservedGuest> unreadHolders(
      Inventory inventory, Set<String> nodes) {
    var holders = new TreeMap<Integer, ObservedGuest>();
    inventory.guests().values().stream()
        .filter(guest -> guest.type() == GuestType.QEMU && guest.running())
        .filter(guest -> guest.config() == null && nodes.contains(guest.node()))
        .forEach(guest -> holders.put(guest.vmid(), guest));
    return holders;
  }

  /** True if a guest runs on the node with one of this device's choices. */
  public boolean isHeldBy(ObservedGuest guest, String node, HostingFacts facts) {
    GuestConfig config = guest.config();
    return config != null
        && guest.running()
        && guest.node().equals(node)
        && in(config.values(), node, facts).stream().anyMatch(held -> held.takesOneOf(this));
  }

  /** True if whichever device Proxmox has chosen for this one is among the other's choices. */
  private boolean takesOneOf(PciDevice other) {
    return choices.stream()
        .allMatch(mine -> other.choices.stream().anyMatch(theirs -> overlap(mine, theirs)));
  }

  /** An address without a function stands for all of them. */
  private static boolean overlap(String mine, String theirs) {
    return addresses(mine)
        .anyMatch(one ->
            addresses(theirs).anyMatch(other -> one.startsWith(other) || other.startsWith(one)));
  }

  private static Stream<String> addresses(String choice) {
    return Stream.of(choice.toLowerCase(Locale.ROOT).split(";", -1))
        .filter(address -> !address.isEmpty())
        .map(address -> address.matches("\\w{4,}:.*") ? address : "0000:" + address);
  }
}
