package pivm.cli.demo;

import java.util.List;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.state.FirewallFiles;

/** The firewall of the demo's cluster: a proxy in front of applications, and their database. */
final class DemoFirewall {
  static final List<String> PROMISES =
      List.of("always tag:web -> postgres 5432", "never internet -> tag:database");

  static final List<String> POSTGRES =
      List.of("IN PostgreSQL(ACCEPT) -source +dc/web", "GROUP admin");

  /** Adds a rule whose source has been forgotten. */
  static final List<String> MISTAKE =
      List.of(POSTGRES.getFirst(), POSTGRES.getLast(), "IN PostgreSQL(ACCEPT) # reports");

  private static final String CLUSTER =
      """
      [OPTIONS]
      enable: 1
      [ALIASES]
      local_network NODES
      proxy 192.0.2.105
      vpn 10.8.0.0/24
      [IPSET management]
      dc/vpn
      [IPSET web]
      192.0.2.104
      192.0.2.105
      192.0.2.114
      192.0.2.124
      [RULES]
      IN ACCEPT -source dc/local_network
      [group admin]
      IN SSH(ACCEPT) -source dc/vpn
      """;

  private DemoFirewall() {}

  static void addCluster(SimulatedCluster cluster) {
    String nodes = cluster.with(all -> all.node("pve-1").address()).replaceFirst("\\d+$", "0/24");
    cluster.loadFirewall(FirewallFiles.CLUSTER, CLUSTER.replace("NODES", nodes));
  }

  /** Nobody has got round to the developers' guests. */
  static void addGuest(SimulatedCluster cluster, int vmid, String name, String role) {
    String rule =
        switch (name) {
          case "traefik" -> "IN Web(ACCEPT)";
          case "mail" -> "IN Mail(ACCEPT)";
          case "postgres" -> POSTGRES.getFirst();
          default ->
              role.equals("home")
                  ? "IN ACCEPT -source dc/vpn -p tcp -dport 1883,8123"
                  : "IN HTTP(ACCEPT) -source dc/proxy";
        };
    if (!role.equals("dev")) {
      cluster.loadFirewall(
          FirewallFiles.guest(vmid), "[OPTIONS]\nenable: 1\n[RULES]\n" + rule + "\nGROUP admin\n");
    }
  }
}
