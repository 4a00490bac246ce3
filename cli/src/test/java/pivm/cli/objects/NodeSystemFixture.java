package pivm.cli.objects;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import pivm.cli.InProcess;
import pivm.cli.fixture.CollectionsFixture;
import pivm.simulator.state.HostSystem;

/** A cluster on whose nodes PIVM has a root shell. */
abstract class NodeSystemFixture extends CollectionsFixture {
  private String root;

  @BeforeEach
  void offerRoot() throws IOException {
    root = String.valueOf(simulation.offerRoot(folder.resolve("bin")));
  }

  @Override
  public InProcess here() {
    return with(super.here(), "PIVM_SIMULATOR", root);
  }

  InProcess withoutRoot() {
    return super.here();
  }

  static InProcess with(InProcess usual, String name, String value) {
    var all = new HashMap<>(usual.environment());
    all.put(name, value);
    return usual.with(all);
  }

  HostSystem host(int node) {
    return simulation.cluster().with(cluster -> cluster.node("pve-" + node).host());
  }

  Map<String, HostSystem.File> etc(int node) {
    return Map.copyOf(host(node).files().headMap("/var"));
  }

  String run(String command) {
    InProcess.Result result = here().confirmed(command, "--yes");
    return (result.out() + result.err()).replaceAll("\\s+", " ");
  }

  void reboot() {
    simulation
        .cluster()
        .change(cluster -> cluster.nodes().forEach(node -> node.booted(cluster.time().millis())));
  }
}
