package pivm.cli.install;

import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.model.inventory.HostingFacts;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.observe.VersionReading;
import pivm.proxmox.schema.ProxmoxVersion;

/** Checks that PIVM supports each node's version of Proxmox VE. */
final class DoctorVersions {
  private static final String CHECK = "Proxmox VE";

  private DoctorVersions() {}

  static void check(ClusterConnection connection, Inventory seen, DoctorReport report) {
    HostingFacts read =
        VersionReading.completed(connection.proxmox(), connection.observer(), seen).hosting();
    var nodes = new TreeMap<ProxmoxVersion, SortedSet<String>>();
    read.versions()
        .forEach((node, version) -> nodes.computeIfAbsent(version, _ -> new TreeSet<>()).add(node));
    ProxmoxVersion connected = ProxmoxVersion.parse(seen.cluster().version());
    if (connected != null) {
      nodes.putIfAbsent(connected, new TreeSet<>());
    }
    String found =
        nodes.entrySet().stream()
            .map(one ->
                one.getKey()
                    + (nodes.size() > 1 && !one.getValue().isEmpty()
                        ? " (" + String.join(", ", one.getValue()) + ") "
                        : " "))
            .collect(Collectors.joining("and ", "", "at " + connection.place()));
    if (nodes.isEmpty() || nodes.firstKey().isSupported()) {
      report.fine(CHECK, found);
    } else {
      report.bad(
          CHECK,
          found
              + ": version "
              + nodes.firstKey().major()
              + " isn't supported; upgrade to Proxmox VE 9");
    }
    read.unread().forEach(one -> report.note(one.subject(), one.reason()));
  }
}
