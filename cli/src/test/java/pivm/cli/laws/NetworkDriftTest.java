package pivm.cli.laws;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.ExitCode;

class NetworkDriftTest {
  @ParameterizedTest
  @CsvSource({"db, network", "network, networks"})
  void theAgentReportsAChangedBridgeAndItsAdviceResetsIt(
      String guest, String word, @TempDir Path folder) throws IOException {
    try (var testbed = new SimulatedTestbed(null, folder)) {
      var scene = new Scene(testbed, folder);
      List.of(
              "qm create 100 --name " + guest,
              "pivm network add pve-1/vmbr8 type=bridge mtu=1400",
              "pivm network apply --yes --confirm-when-reachable",
              "follow",
              "pvesh set /nodes/pve-1/network/vmbr8 --type bridge --mtu 1300",
              "pvesh set /nodes/pve-1/network",
              "alter wait 1",
              "push")
          .forEach(line -> assertThat(scene.type(line)).as(line).isEmpty());
      assertThat(scene.pivm(List.of("gitops", "status")).out())
          .contains("vmbr8", "pivm gitops reset " + word);

      List<String> reset = List.of("gitops", "reset", word, "--yes");
      String id = Words.all("--confirm (\\w+)", scene.pivm(reset).err()).getFirst();
      assertThat(scene.pivm(Words.with(reset, "--confirm=" + id)).exit())
          .as(scene.transcript(2))
          .isEqualTo(ExitCode.DONE);
      assertThat(testbed.get("/nodes/pve-1/network/vmbr8").asObject().text("mtu"))
          .isEqualTo("1400");
      scene.type("alter wait 1");
      scene.push();
      assertThat(scene.pivm(List.of("gitops", "status")).out()).doesNotContain("vmbr8");
    }
  }
}
