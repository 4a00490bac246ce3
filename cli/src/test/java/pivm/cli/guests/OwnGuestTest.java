package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HexFormat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.RestoreScene;
import pivm.simulator.shape.Shape;

/** PIVM runs in the container 101, whose entry allows restarts. */
class OwnGuestTest {
  private static final String REFUSED = "only a person may interrupt it";

  private final RestoreScene scene;

  OwnGuestTest(@TempDir Path folder) throws IOException {
    scene = new RestoreScene(Shape.SINGLE, folder);
  }

  @BeforeEach
  void start() throws IOException {
    String card = "";
    for (NetworkInterface one : Collections.list(NetworkInterface.getNetworkInterfaces())) {
      byte[] address = one.getHardwareAddress();
      card = address == null ? card : HexFormat.ofDelimiter(":").formatHex(address);
    }
    assumeTrue(!card.isEmpty(), "this machine has no network card");
    scene.set(101, "net0", "name=eth0,bridge=vmbr0,type=veth,hwaddr=" + card);
    scene.run("import 100 101");
    scene.run("guest set 101 restart=allowed nameserver=10.0.0.53");
  }

  @AfterEach
  void stop() {
    scene.close();
  }

  @Test
  void aScriptThatAppliesTheEntriesLeavesItAloneLikeATimer() {
    scene.run("guest set 100 tags=other");

    assertThat(scene.run("apply guests --yes")).contains(REFUSED).doesNotEndWith("exit DONE");

    assertThat(scene.config(101)).doesNotContain("10.0.0.53");
    assertThat(scene.config(100)).contains("other");
  }

  @Test
  void aScriptMayNameTheValues() {
    assertThat(scene.run("guest set 101 nameserver=10.0.0.54 --apply --yes")).endsWith("exit DONE");
  }

  @Test
  void aScriptMayNameTheRestartItself() {
    assertThat(scene.run("guest reboot 101 --yes")).doesNotContain(REFUSED).endsWith("exit DONE");
  }
}
