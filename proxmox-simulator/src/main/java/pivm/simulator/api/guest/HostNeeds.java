package pivm.simulator.api.guest;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.simulator.config.Kind;
import pivm.simulator.json.Doc;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Cluster;
import pivm.simulator.state.Guest;
import pivm.simulator.state.Hardware;
import pivm.simulator.state.Node;
import pivm.simulator.state.NodeFiles;
import pivm.simulator.state.Volume;

/**
 * Checks that a node has the CPU, the devices and the hook script that a guest needs (qemu-server,
 * src/PVE/QemuServer/PCI.pm and CPUConfig.pm; pve-container, src/PVE/LXC/Config.pm;
 * pve-guest-common, src/PVE/GuestHelpers.pm).
 */
record HostNeeds(Cluster cluster, Guest guest, Node node) {
  private static final Pattern FAILING = Pattern.compile("\\nexit ([1-9]\\d*)\\s*$");

  /**
   * @throws ApiError if the guest can't start on the node
   */
  void check() {
    String script = guest.config().get("hookscript");
    if (script != null) {
      preStart(script);
    }
    guest.config().values().forEach(this::device);
    reservePci();
    if (guest.kind() == Kind.QEMU && !"0".equals(guest.config().get("kvm")) && lacksFeatures()) {
      throw ApiError.die("start failed: QEMU exited with code 1");
    }
  }

  /** Scripts aren't run: one fails if its last line exits with an error. */
  private void preStart(String script) {
    String error = "hookscript error for " + guest.vmid() + " on pre-start: ";
    Volume file = cluster.storages().find(node.name(), script);
    if (file == null || !cluster.storages().get(script.split(":", 2)[0]).isActive(node.name())) {
      throw ApiError.die(error + "script '" + script + "' does not exist");
    }
    byte[] text = file.data();
    Matcher exit = FAILING.matcher(text == null ? "" : new String(text, StandardCharsets.UTF_8));
    if (exit.find()) {
      throw ApiError.die(
          error
              + "command '%s %d pre-start' failed: exit code %s"
                  .formatted(script, guest.vmid(), exit.group(1)));
    }
  }

  private void device(String key, String value) {
    String kind = mappingKind(key);
    String mapping = mappingName(key, value);
    if (kind != null && mapping != null) {
      if (!isMapped(cluster, kind, mapping, node.name())) {
        throw ApiError.die(
            switch (kind) {
              case "pci" -> "PCI device mapping not found for '" + mapping + "'";
              case "usb" -> "USB device mapping not found for '" + mapping + "'";
              default -> "Directory ID " + mapping + " does not exist.";
            });
      }
    } else if (key.matches("hostpci\\d+")) {
      for (String address : Hardware.pciAddresses(value)) {
        if (!node.hardware().hasPci(address)) {
          throw ApiError.die("no PCI device found for '" + address + "'");
        }
      }
      if (!node.host().hasIommu()) {
        throw ApiError.die("cannot prepare PCI pass-through, IOMMU not present");
      }
    } else if (key.matches("dev\\d+")) {
      new NodeFiles(cluster, node).checkDevice(key, value);
    }
  }

  private void reservePci() {
    for (String address : reserved(guest)) {
      for (Guest other : cluster.guests()) {
        if (other.vmid() != guest.vmid()
            && other.isRunning()
            && other.node().equals(node.name())
            && reserved(other).stream()
                .anyMatch(one -> one.startsWith(address) || address.startsWith(one))) {
          throw ApiError.die(
              "PCI device '" + address + "' already in use by VMID '" + other.vmid() + "'");
        }
      }
    }
  }

  /** A mapping with several devices on the node is taken to have enough of them. */
  private List<String> reserved(Guest vm) {
    List<String> addresses = new ArrayList<>();
    vm.config()
        .values()
        .forEach((key, value) -> {
          if (key.startsWith("hostpci") && !value.contains("mdev=")) {
            String name = mappingName(key, value);
            List<String> paths = name == null ? List.of(value) : mappedPaths(name);
            addresses.addAll(
                paths.size() == 1 ? Hardware.pciAddresses(paths.getFirst()) : List.of());
          }
        });
    return addresses;
  }

  private List<String> mappedPaths(String name) {
    Doc mapping = mapping(cluster, "pci", name);
    return Stream.of(
            String.valueOf(mapping == null ? "" : mapping.get("map")).split("[\\[\\]\\s]+", -1))
        .map(entry -> List.of(entry.split(",", -1)))
        .filter(parts -> parts.contains("node=" + node.name()))
        .flatMap(List::stream)
        .filter(part -> part.startsWith("path="))
        .map(part -> part.substring("path=".length()))
        .toList();
  }

  private boolean lacksFeatures() {
    String type = cpuType(guest);
    Hardware.Cpu cpu = node.hardware().cpu();
    List<String> flags = List.of(cpu.flags().split(" ", -1));
    boolean amd = type.startsWith("EPYC");
    boolean intel = type.matches("(Haswell|Broadwell|Skylake|Cascadelake|Icelake).*");
    return (amd && !cpu.vendor().equals("AuthenticAMD"))
        || (intel && !cpu.vendor().equals("GenuineIntel"))
        || ((amd || intel || type.equals("x86-64-v3")) && !flags.contains("avx2"))
        || (type.equals("x86-64-v4") && !flags.contains("avx512f"));
  }

  /** True if a VM that has been running on another node crashes when it resumes on this one. */
  boolean crashesComingFrom(Node source) {
    Hardware.Cpu from = source.hardware().cpu();
    Hardware.Cpu to = node.hardware().cpu();
    return cpuType(guest).matches("host|max")
        && (!from.vendor().equals(to.vendor())
            || !List.of(to.flags().split(" ", -1))
                .containsAll(List.of(from.flags().split(" ", -1))));
  }

  private static String cpuType(Guest guest) {
    return guest.config().get("cpu", "").replaceFirst("^cputype=", "").split(",", 2)[0];
  }

  static @Nullable String mappingKind(String key) {
    return Map.of("hostpci", "pci", "usb", "usb", "virtiofs", "dir")
        .get(key.replaceAll("\\d+$", ""));
  }

  /** Returns null if the key doesn't refer to a mapping. */
  static @Nullable String mappingName(String key, String value) {
    if (key.startsWith("virtiofs")) {
      return value.replaceFirst("^dirid=", "").split(",", 2)[0];
    }
    for (String part : value.split(",", -1)) {
      if (mappingKind(key) != null && part.startsWith("mapping=")) {
        return part.substring("mapping=".length());
      }
    }
    return null;
  }

  static @Nullable Doc mapping(Cluster cluster, String kind, String name) {
    return cluster.settings().rows("/cluster/mapping/" + kind).get(name);
  }

  static boolean isMapped(Cluster cluster, String kind, String name, String node) {
    Doc mapping = mapping(cluster, kind, name);
    return mapping != null
        && List.of(String.valueOf(mapping.get("map")).split("[\\[\\],\\s]+", -1))
            .contains("node=" + node);
  }
}
