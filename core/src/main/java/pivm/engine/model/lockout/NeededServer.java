package pivm.engine.model.lockout;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Storage;

/**
 * A server that nodes connect to over TCP.
 *
 * @param host a name or address; empty if it is unknown
 * @param nodes empty for all
 */
public record NeededServer(String purpose, String host, String ports, Set<String> nodes) {
  static final String OSD_PORTS = "6800:7300";
  private static final String MONITOR_PORTS = "3300,6789";
  private static final Pattern WITH_PORT = Pattern.compile("([^:]+|\\[.*]):(\\d{1,5})");

  /** Returns the QDevice, Ceph's monitors and the servers of the enabled storages. */
  public static List<NeededServer> all(Inventory inventory, ClusterTraffic traffic) {
    List<NeededServer> all = new ArrayList<>();
    if (!traffic.quorumDevice().isEmpty()) { // Corosync prints an IPv6 address without brackets.
      all.add(
          at(
              "the QDevice",
              traffic.quorumDevice().replaceFirst("^([^\\[]*:.*):", "[$1]:"),
              "5403",
              Set.of()));
    }
    if (traffic.ceph() != null) {
      traffic.ceph().monitors().forEach(one -> all.add(at("Ceph", one, MONITOR_PORTS, Set.of())));
    }
    inventory.storages().values().stream()
        .filter(Storage::enabled)
        .forEach(one -> all.addAll(of(one)));
    if (Stream.of("Datastore.Audit", "Datastore.AllocateSpace")
        .noneMatch(one -> inventory.rights().has("/storage", one))) {
      all.add(
          new NeededServer(
              "storages that are hidden without Datastore.Audit on /storage",
              "",
              "22,111,445,2049,3260,8007," + MONITOR_PORTS + "," + OSD_PORTS,
              Set.of()));
    }
    return all;
  }

  private static List<NeededServer> of(Storage storage) {
    String ports = ports(storage);
    String purpose = "storage " + storage.id();
    if (ports.isEmpty()) {
      return List.of();
    }
    List<NeededServer> all = new ArrayList<>();
    for (String host :
        storage.fields().isEmpty() ? List.of("") : Dependencies.serversIn(storage.fields())) {
      NeededServer server = at(purpose, host, ports, storage.nodes());
      all.add(server);
      if (storage.type().equals("zfs")) {
        all.add(new NeededServer(purpose, server.host, "22", storage.nodes()));
      }
    }
    if (ports.equals(MONITOR_PORTS) && !all.isEmpty()) {
      all.add(new NeededServer("the OSDs of " + purpose, "", OSD_PORTS, storage.nodes()));
    }
    return List.copyOf(all);
  }

  private static String ports(Storage storage) {
    return switch (storage.type()) {
      case "nfs" ->
          storage.fields().getOrDefault("options", "").contains("vers=4") ? "2049" : "111,2049";
      case "cifs" -> "445";
      case "iscsi", "iscsidirect", "zfs" -> "3260";
      case "pbs" -> storage.fields().getOrDefault("port", "8007");
      case "esxi" -> storage.fields().getOrDefault("port", "443");
      case "rbd", "cephfs" -> MONITOR_PORTS;
      default -> "";
    };
  }

  private static NeededServer at(String purpose, String host, String ports, Set<String> nodes) {
    Matcher own = WITH_PORT.matcher(host);
    return own.matches() && Integer.parseInt(own.group(2)) <= 65_535
        ? new NeededServer(purpose, own.group(1), own.group(2), nodes)
        : new NeededServer(purpose, host, ports, nodes);
  }
}
