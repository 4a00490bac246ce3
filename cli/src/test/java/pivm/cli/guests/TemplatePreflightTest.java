package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimRequest;

/** The pre-flight check and the destroy command find the same linked clones. */
class TemplatePreflightTest {

  private static void post(SimulatedCluster cluster, String path, Map<String, Object> with) {
    var answer = cluster.complete(new SimRequest("POST", path, with, Map.of(), true, null));
    assertThat(answer.status()).as("%s", answer).isEqualTo(200);
  }

  @Test
  void theClonesOfATemplateAreNamed(@TempDir Path folder) throws IOException {
    try (Simulation simulation = Simulation.start(Simulation.Options.standard().withSpeed(200))) {
      SimulatedCluster cluster = simulation.cluster();
      String node = cluster.with(all -> all.nodes().iterator().next().name());
      String vms = "/nodes/" + node + "/qemu";
      post(cluster, vms, Map.of("vmid", 900, "name", "golden", "scsi0", "ceph:4", "memory", 512));
      post(cluster, vms + "/900/template", Map.of());
      post(cluster, vms + "/900/clone", Map.of("newid", 901, "name", "copy"));
      // A new guest has no name in the cluster's list until the statistics are updated.
      cluster.change(state -> state.statistics().update());
      InProcess pivm = InProcess.in(folder).with(InProcess.over(simulation));

      assertThat(pivm.run("preflight", "900").out()).contains("the linked clone vm 901 copy");
      assertThat(pivm.run("preflight", "901").out()).contains("nothing");
      InProcess.Result removal = pivm.run("guest", "remove", "900");
      assertThat(removal.out() + removal.err()).contains("vm 901 copy");
    }
  }
}
