package pivm.benchmarks;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.Simulation;
import pivm.simulator.config.Kind;
import pivm.simulator.state.FirewallFiles;

/**
 * A simulated cluster with five rules for each guest, and a user for every five. No two guests have
 * the same rules, and all use one security group.
 */
final class FilteredCluster implements AutoCloseable {
  private static final int FIRST = 1000;
  private static final int TEAM = 50;

  private final Simulation simulation;
  private final int guests;

  FilteredCluster(int guests) throws IOException {
    this.guests = guests;
    simulation = Simulation.start(Simulation.Options.standard().withNodes(8).withGuests(0));
    SimulatedCluster cluster = simulation.cluster();
    cluster.loadFirewall(
        FirewallFiles.CLUSTER, "[OPTIONS]\nenable: 1\n[group admin]\n" + groupRule(22) + "\n");
    for (int n = 0; n < guests; n++) {
      cluster.addGuest(
          Kind.LXC,
          FIRST + n,
          "pve-" + (1 + n % 8),
          "hostname: ct-%d\nmemory: 128\nrootfs: local-lvm:vm-%d-disk-0,size=8M\nnet0: name=eth0,bridge=vmbr0,firewall=1,hwaddr=BC:24:11:00:%02X:%02X,ip=%s/16,type=veth\ntags: team%d\n"
              .formatted(n, FIRST + n, n / 256, n % 256, address(n), n / TEAM),
          false);
      cluster.loadFirewall(
          FirewallFiles.guest(FIRST + n),
          "[OPTIONS]\nenable: 1\n[RULES]\n" + String.join("\n", rules(n, 5432)) + "\n");
    }
    addUsers(inProcess());
  }

  private void addUsers(Proxmox proxmox) {
    for (int n = 0; n < guests; n += 5) {
      String team = "team" + n / TEAM;
      if (n % TEAM == 0) {
        proxmox.call(ApiCall.post("/access/groups").with("groupid", team));
        proxmox.call(ApiCall.post("/pools").with("poolid", team));
        proxmox.call(
            ApiCall.put("/pools")
                .with("poolid", team)
                .with(
                    "vms",
                    IntStream.range(FIRST + n, FIRST + n + TEAM)
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining(","))));
        proxmox.call(
            ApiCall.put("/access/acl")
                .with("path", "/pool/" + team)
                .with("groups", team)
                .with("roles", "PVEVMUser"));
      }
      proxmox.call(
          ApiCall.post("/access/users").with("userid", "user" + n + "@pve").with("groups", team));
      proxmox.call(
          ApiCall.put("/access/acl")
              .with("path", "/vms/" + (FIRST + n))
              .with("users", "user" + n + "@pve")
              .with("roles", "PVEVMAdmin"));
    }
  }

  private static String address(int n) {
    return "10.50." + n / TEAM + "." + (1 + n % TEAM);
  }

  private static String groupRule(int port) {
    return "IN ACCEPT -source 10.50.0.0/24 -p tcp -dport " + port;
  }

  private List<String> rules(int n, int port) {
    return List.of(
        "IN ACCEPT -source " + address((n + 1) % guests) + " -p tcp -dport " + port,
        "IN ACCEPT -source 10.50." + n / TEAM + ".0/24 -p tcp -dport " + (8000 + n % TEAM),
        "IN HTTPS(ACCEPT)",
        "OUT SMTP(DROP)",
        "GROUP admin");
  }

  /** Returns the guests' manifest, in which the first guest's first rule has the given port. */
  String guests(int port) {
    return IntStream.range(0, guests)
        .mapToObj(n ->
            "{\"type\": \"lxc\", \"vmid\": %d, \"template\": \"EXISTING\", \"firewall\": [\"%s\"]}"
                .formatted(FIRST + n, String.join("\", \"", rules(n, n == 0 ? port : 5432))))
        .collect(Collectors.joining(",\n", "[", "]"));
  }

  /** Returns the firewall's manifest, in which the group's rule has the given port. */
  static String firewall(int port) {
    return "{\"groups\": {\"admin\": [\""
        + groupRule(port)
        + "\"]}, \"promises\": [\"never internet -> tag:team0 except 443\"]}";
  }

  Proxmox inProcess() {
    return new InProcess(simulation.cluster(), 1);
  }

  Map<String, String> environment() {
    return SampleDatacenter.environment(simulation);
  }

  @Override
  public void close() {
    simulation.close();
  }
}
