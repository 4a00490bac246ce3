package pivm.cli.laws;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import pivm.proxmox.json.Json;
import pivm.simulator.state.HostSystem;
import pivm.simulator.state.Inside;

/** The cluster that a walk runs on: a simulated or a real one. */
interface Testbed extends AutoCloseable {

  /** The values of {@code {disks}}, {@code {template}} and other words in the tables. */
  Map<String, String> names();

  /** The scene's guests are numbered from here. */
  int firstVmid();

  /** False for a guest on a real cluster that the search must ignore. */
  boolean includes(int vmid);

  /** The variables that connect PIVM as an administrator. */
  Map<String, String> connection();

  /** The variables that replace its root shell with ssh; none if it has no sshd. */
  default Map<String, String> overSsh(Path folder) {
    return Map.of();
  }

  /** Reads as an administrator. Returns JSON's null if Proxmox refuses. */
  Json get(String path, String... parameters);

  /** Runs a command as root on a node. Returns its error, or nothing if it succeeds. */
  String shell(String node, List<String> words);

  /** Does what has no API call, such as {@code raw-line 101 …}. Returns false if it can't. */
  boolean alter(List<String> words);

  /** Lets time pass, if it is simulated. */
  void pass(Duration time);

  @Override
  void close();

  /** Returns the nodes whose next boot would change their network, as far as that is known. */
  default List<String> pendingNetworks() {
    return List.of();
  }

  /** Returns a node's own system, if the laws may change it. */
  default Optional<HostSystem> host(String node) {
    return Optional.empty();
  }

  /** Returns what a running guest really has, if that is known. */
  default Optional<Inside> inside(String vmid) {
    return Optional.empty();
  }

  /** Returns the version of each package in a guest, as far as that is known. */
  default Map<String, String> packages(String vmid) {
    return Map.of();
  }

  /** Counts the starts and health checks that have failed because the walk planted that. */
  default int plantedFailures() {
    return 0;
  }
}
