package pivm.contract;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.testing.DirectApi;
import pivm.engine.testing.Longest;
import pivm.simulator.Simulation;
import pivm.simulator.shape.Shape;

@Order(1)
@Execution(ExecutionMode.CONCURRENT)
class SimulatedCollectionTest extends CollectionContract {
  @AutoClose private final Simulation simulation;
  @TempDir Path node;

  SimulatedCollectionTest() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(500), Shape.ZFS);
    simulation.cluster().change(cluster -> cluster.ceph().install(Duration.ZERO));
    // A backup of one sample's guest would put the next guest with its VMID on hold.
    simulation.cluster().change(cluster -> cluster.backupJobs().clear());
  }

  @Override
  boolean isSimulated() {
    return true;
  }

  @Override
  Map<String, String> connection() {
    return Map.of(
        "PIVM_ENDPOINT",
        DirectApi.endpoint(simulation),
        "PIVM_TOKEN",
        simulation.token(),
        "PIVM_FINGERPRINT",
        simulation.fingerprint());
  }

  /** Random settings could break a real cluster, so only the simulator gets them. */
  @Longest
  @ParameterizedTest
  @FieldSource("ALL")
  void whatValidatesConverges(ClusterCollection row) throws Exception {
    varyEachField(row);
  }

  @Override
  String setting(String name) {
    return switch (name) {
      case "VMIDS" -> "9100-9199";
      case "SDN_SERVER" -> "https://sdn.invalid/api";
      case "CT_STORAGE" -> "local-zfs";
      default -> "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst";
    };
  }

  @Override
  Map<String, String> asRoot() throws IOException {
    return Map.of(
        "PIVM_PROXMOX_VIA",
        "cli",
        "PATH",
        DirectApi.nodeCommands(simulation, node.resolve("bin")).toString(),
        "PIVM_PROXMOX_PMXCFS",
        simulation.clusterFilesystem(node.resolve("pve")).toString());
  }
}
