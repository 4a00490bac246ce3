package pivm.engine.model.lockout;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.config.WordList;

/**
 * The settings that decide which connections the nodes open.
 *
 * @param quorumDevice {@code HOST:PORT}; empty if there is none
 * @param ceph null unless the cluster runs Ceph
 * @param unread a clause for each setting that is unknown
 */
public record ClusterTraffic(
    List<Transfer> transfers, String quorumDevice, @Nullable Ceph ceph, List<String> unread) {
  public static final ClusterTraffic NONE = new ClusterTraffic(List.of(), "", null, List.of());

  /**
   * @param purpose {@code migration} or {@code replication}
   * @param network null for the nodes' own addresses
   */
  public record Transfer(String purpose, @Nullable Subnet network, boolean insecure) {}

  /**
   * @param networks the public ones, and the cluster's
   */
  public record Ceph(List<String> monitors, List<List<Subnet>> networks) {
    /** Parses ceph.conf. */
    public static Ceph parse(String text) {
      List<String> monitors = new ArrayList<>();
      List<List<Subnet>> networks = new ArrayList<>();
      for (String line : text.lines().toList()) {
        String[] halves = line.replaceFirst("#.*", "").split("=", 2);
        String value = halves.length < 2 ? "" : halves[1];
        switch (halves[0].strip().replaceAll("[ -]", "_")) {
          case "mon_host" ->
              WordList.split(value.replaceAll("\\[?v[12]:(\\[[^]]*]|[^:,\\s]+)[^,;\\s]*", "$1"))
                  .forEach(monitors::add);
          case "public_network", "cluster_network" ->
              networks.add(
                  WordList.split(value).stream()
                      .flatMap(one -> Stream.ofNullable(Subnet.parse(one)))
                      .toList());
          default -> {}
        }
      }
      return new Ceph(monitors.stream().distinct().toList(), networks);
    }
  }
}
