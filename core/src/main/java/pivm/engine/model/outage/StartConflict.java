package pivm.engine.model.outage;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ConfiguredMemory;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.Digits;
import pivm.proxmox.config.HotplugFeatures;
import pivm.proxmox.config.OsType;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/**
 * Settings that Proxmox stores without complaint, but with which a guest starts on no node
 * (qemu-server, src/PVE/QemuServer.pm {@code config_to_command} and the modules that it calls;
 * pve-container, src/PVE/API2/LXC/Status.pm).
 *
 * @param keys the config keys that take part, the most important one first
 * @param live true if a running guest can't be given these settings either
 */
public record StartConflict(List<String> keys, String reason, String remedy, boolean live) {

  /**
   * @param values a whole config: a key that is missing has its default
   */
  public static List<StartConflict> in(GuestType type, Map<String, String> values) {
    var search = new Search(type, values, new ArrayList<>());
    if (type == GuestType.QEMU) {
      search.cpus();
      search.memory();
      values.keySet().forEach(search::device);
    } else if (BooleanText.isOn(values.get("unprivileged"))) {
      values.keySet().forEach(search::quota);
    }
    return search.found();
  }

  private record Search(GuestType type, Map<String, String> values, List<StartConflict> found) {
    private static final int LEAST_MTU = 576;
    private static final int OLD_USB_PORTS = 5;
    private static final long BASE_MIB = 1024;
    private static final int MODULES_OF_ONE_SIZE = 32;
    private static final Set<String> CACHED = Set.of("writeback", "writethrough", "unsafe");
    private static final Set<String> CPUS_OF_32_BITS =
        Set.of("486", "pentium", "pentium2", "pentium3", "coreduo", "athlon", "kvm32", "qemu32");

    void cpus() {
      long most = number(values.get("cores"), 1) * number(values.get("sockets"), 1);
      if (number(values.get("vcpus"), 0) > most) {
        add(
            "vcpus is %s, but it has only %d (cores × sockets)"
                .formatted(values.get("vcpus"), most),
            "lower vcpus",
            "vcpus",
            "cores",
            "sockets");
      }
      if (Boolean.FALSE.equals(BooleanText.parse(values.get("kvm")))
          && CpuTypes.configured(values).equals("host")) {
        add("the CPU type host needs KVM", "use max, or remove \"kvm\": 0", "cpu", "kvm");
      }
      boolean uefi = "ovmf".equals(values.get("bios"));
      if (uefi && CPUS_OF_32_BITS.contains(CpuTypes.configured(values))) {
        add("OVMF doesn't run on a 32-bit CPU type", "choose another cpu", "cpu", "bios");
      }
      for (String key : List.of("amd-sev", "intel-tdx")) {
        if (!uefi && values.containsKey(key)) {
          add(key + " needs \"bios\": \"ovmf\"", "set that, or remove " + key, key, "bios");
        }
      }
    }

    void memory() {
      Long bytes = ConfiguredMemory.bytes(values.get("memory"));
      if (bytes == null) {
        return;
      }
      String hotplug = values.get("hotplug");
      boolean numa = BooleanText.isOn(values.get("numa"));
      if (hotplug != null && HotplugFeatures.parse(hotplug).contains("memory")) {
        String lack = numa ? hotplugLacks(bytes >> 20) : "needs \"numa\": 1";
        if (lack != null) {
          found.add(
              new StartConflict(
                  List.of("hotplug", "memory", "numa"),
                  "its hotplug setting includes memory, which " + lack,
                  "change that, or remove memory from hotplug",
                  true));
        }
      } else if (numa) {
        numaNodes(bytes >> 20);
      }
      if (!numa && values.containsKey("hugepages")) {
        add("hugepages needs \"numa\": 1", "set that, or remove hugepages", "hugepages", "numa");
      }
    }

    private @Nullable String hotplugLacks(long mib) {
      if (!numbered("numa").isEmpty()) {
        return "doesn't work with a custom NUMA topology (numa0 and so on)";
      }
      if (!numbered("virtiofs").isEmpty()) {
        return "doesn't work with virtiofs";
      }
      boolean largePages = "1024".equals(values.get("hugepages"));
      long size = largePages ? BASE_MIB * number(values.get("sockets"), 1) : BASE_MIB;
      if (mib < size) {
        return "needs \"memory\": " + size + " or more";
      }
      long module = largePages ? BASE_MIB : BASE_MIB / 2;
      for (int plugged = 1; size < mib; plugged++) {
        size += module;
        if (size > mib) {
          return "needs \"memory\" in whole modules, such as " + (size - module) + " or " + size;
        }
        module *= plugged % MODULES_OF_ONE_SIZE == 0 ? 2 : 1;
      }
      return null;
    }

    private void numaNodes(long mib) {
      List<String> nodes = numbered("numa");
      for (String key : nodes) {
        if (part(key, "memory").isEmpty()) {
          add(key + " has no memory", "add memory= to it", key);
          return;
        }
        if (!part(key, "hostnodes").isEmpty() && part(key, "policy").isEmpty()) {
          add(key + " has hostnodes without a policy", "add policy= to it", key);
        }
      }
      long sum = nodes.stream().mapToLong(key -> number(part(key, "memory"), 0)).sum();
      if (sum > 0 && sum != mib) {
        add(
            "its NUMA nodes have %d MiB in all, but its memory is %d MiB".formatted(sum, mib),
            "make them equal",
            "memory",
            nodes.getFirst());
      }
    }

    void device(String key) {
      String value = values.getOrDefault(key, "");
      if (key.startsWith("hostpci")) {
        pci(key);
      } else if (key.startsWith("usb") && number(key.substring(3), 0) >= OLD_USB_PORTS) {
        if (!OsType.hasNewUsb(values.get("ostype"))) {
          add(
              key + " needs the ostype l26, or win8 or later",
              "set that, or use one of usb0 to usb4",
              key,
              "ostype");
        }
      } else if (key.startsWith("virtiofs")) {
        if (isOn(key, "expose-acl") && OsType.isWindows(values.get("ostype"))) {
          add(key + " has expose-acl, which Windows can't use", "remove it", key, "ostype");
        }
      } else if (value.contains("aio=native") && CACHED.contains(part(key, "cache"))) {
        addLive(
            key + " has aio=native and cache=" + part(key, "cache"), "remove one of the two", key);
      } else if (value.contains("mtu=") && part(key, "model").equals("virtio")) {
        long mtu = number(part(key, "mtu"), 0);
        if (mtu > 1 && mtu < LEAST_MTU) {
          addLive(key + " has an MTU below " + LEAST_MTU, "raise it", key);
        }
      }
    }

    private void pci(String key) {
      boolean q35 = part("machine", "type").contains("q35");
      if (isOn(key, "pcie") && !q35) {
        add(
            key + " has pcie=1, which needs a q35 machine",
            "set \"machine\": \"q35\", or remove pcie=1",
            key,
            "machine");
      }
      if (part(key, "host").isEmpty() == part(key, "mapping").isEmpty()) {
        add(key + " needs either a device's address or a mapping", "give one of the two", key);
      }
      if (isOn(key, "legacy-igd")
          && (q35 || isOn(key, "x-vga") || !"none".equals(values.get("vga")))) {
        add(
            key + " has legacy-igd=1, which needs \"vga\": \"none\", and neither q35 nor x-vga",
            "change that, or remove legacy-igd=1",
            key,
            "vga",
            "machine");
      }
    }

    void quota(String key) {
      if (values.getOrDefault(key, "").contains("quota=")
          && !key.startsWith("unused")
          && isOn(key, "quota")) {
        add(key + " has a quota, which needs a privileged container", "remove quota=1", key);
      }
    }

    private List<String> numbered(String base) {
      return values.keySet().stream()
          .filter(key -> key.startsWith(base) && key.length() > base.length())
          .sorted()
          .toList();
    }

    /** Returns a part of a key's value; empty if it has none. */
    private String part(String name, String part) {
      GuestKey key = GuestKeys.of(type).find(name);
      String value = values.get(name);
      return key == null || value == null || key.parts().isEmpty()
          ? ""
          : PropertyString.parseLeniently(key, value).values().getOrDefault(part, "");
    }

    private boolean isOn(String name, String part) {
      return BooleanText.isOn(part(name, part));
    }

    private static long number(@Nullable String text, long otherwise) {
      return text != null && Digits.only(text, 9) ? Long.parseLong(text) : otherwise;
    }

    private void add(String reason, String remedy, String... keys) {
      found.add(new StartConflict(List.of(keys), reason, remedy, false));
    }

    private void addLive(String reason, String remedy, String key) {
      found.add(new StartConflict(List.of(key), reason, remedy, true));
    }
  }
}
