package pivm.engine.model.outage;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import pivm.engine.model.inventory.HostingFacts;
import pivm.proxmox.GuestType;

/**
 * A PCI device that only one running VM can have (qemu-server, src/PVE/QemuServer/PCI.pm).
 *
 * @param choices the node's devices from which Proxmox takes a free one, each as its addresses
 */
public record PciDevice(String key, List<String> choices) {
  public static boolean isKey(String key) {
    return key.startsWith("hostpci");
  }

  /** Leaves out mediated devices, which VMs share, and mappings that weren't read. */
  public static List<PciDevice> in(Map<String, String> config, String node, HostingFacts facts) {
    List<PciDevice> devices = new ArrayList<>();
    config.forEach((key, value) -> {
      if (isKey(key) && !value.contains("mdev=")) {
        for (StartNeeds.Item item : StartNeeds.of(GuestType.QEMU, Map.of(key, value)).items()) {
          HostingFacts.Mapping mapping = facts.mappings().get(item.name());
          devices.add(
              new PciDevice(
                  key,
                  item.sort() == StartNeeds.Kind.HOST_DEVICE
                      ? List.of(item.name())
                      : mapping == null ? List.of() : mapping.pathsOn(node)));
        }
      }
    });
    devices.removeIf(device -> device.choices.isEmpty());
    return devices;
  }

  /** True if whichever device Proxmox has chosen for this one is among the other's choices. */
  public boolean takesOneOf(PciDevice other) {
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
