package pivm.cli.laws;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;

class NetworkImportTest {
  private SimulatedTestbed testbed;
  private Scene scene;

  @BeforeEach
  void begin(@TempDir Path folder) throws IOException {
    testbed = new SimulatedTestbed(null, folder);
    scene = new Scene(testbed, folder);
  }

  @AfterEach
  void end() {
    testbed.close();
  }

  private void type(String... lines) {
    for (String line : lines) {
      assertThat(scene.type(line)).as(() -> scene.transcript(3)).isEmpty();
    }
  }

  private String manifest() {
    return scene.manifestTexts().getOrDefault(ResourceKinds.NETWORK.path(), "");
  }

  @Test
  void leavesNoDifferences() {
    type(
        "alter interfaces pve-1 'iface eth1 inet manual| mtu 9000||iface eth2 inet manual||auto bond0|iface bond0 inet manual| bond-slaves eth1 eth2| bond-mode 802.3ad||auto vmbr1|iface vmbr1 inet manual| bridge-ports bond0| bridge-vlan-aware yes| bridge-vids 20 30-40|#Büro, 2nd floor||iface vmbr1.20 inet static| address 10.20.0.2/24||auto vmbr2|iface vmbr2 inet manual| ovs_type OVSBridge'",
        "pivm import network");
    assertThat(scene.lastOutput())
        .contains(
            "Imported 7 interfaces", "left out: pve-1/vmbr2: PIVM doesn't manage Open vSwitch");
    assertThat(manifest())
        .contains("[\"eth1\", \"eth2\"]", "\"mtu\": 9000", "20 30-40", "\"autostart\": false")
        .doesNotContain("\"iface\": \"eth0\"");
    assertThat(manifest())
        .contains("\n    \"pve-1\": [\n      {\n", "\n    \"pve-3\": [\n      {\n");
    type("pivm plan --detailed-exitcode", "pivm import network");
    assertThat(scene.lastOutput()).contains("Nothing to import");
  }

  @Test
  void keepsAManualChangeAndLeavesTheRestOfAnEntry() {
    type(
        "pivm network set pve-1/vmbr0 mtu=1400 comments=LAN",
        "pivm network set pve-2 dns.search=lab.example",
        "pvesh set /nodes/pve-1/network/vmbr0 --type bridge --cidr 10.213.8.11/24 --mtu 1300",
        "pvesh set /nodes/pve-1/network",
        "pivm import network",
        "pivm plan --detailed-exitcode");
    assertThat(manifest())
        .contains("\"mtu\": 1300", "10.213.8.12/24")
        .doesNotContain("LAN", "10.213.8.11");
  }

  @Test
  void leavesOutANodeThatIsOffOrHasPendingChanges() {
    type("pvesh create /nodes/pve-2/network --iface vmbr5 --type bridge", "alter power pve-3 off");
    assertThat(scene.type("pivm import network"))
        .startsWith("PARTLY_DONE")
        .contains("pve-2: Proxmox lists its pending network", "pve-3: the node is offline");
    assertThat(manifest()).contains("pve-1").doesNotContain("pve-2", "pve-3");
  }

  @Test
  void onlyHappensIfNetworksAreNamed() {
    type(
        "qm create 100 --name network",
        "pivm import network",
        "pivm import --all",
        "pivm import networks --print");
    assertThat(scene.lastOutput()).contains("10.213.8.13/24");
    assertThat(manifest()).isEmpty();
  }

  @Test
  void isProposedUnderGit() {
    type("follow");
    assertThat(scene.pivm(List.of("import", "network")).out())
        .contains("10.213.8.13/24", "pivm/import-3-interfaces");
  }

  @Test
  void doesNotSayThatNothingIsLeftWhileANodeIsOff() {
    type("pivm import network", "follow", "alter power pve-3 off");
    List<String> words = List.of("import", "network");
    for (var result : List.of(scene.atDesk(words), scene.pivm(words))) {
      assertThat(result.exit()).isEqualTo(ExitCode.PARTLY_DONE);
      assertThat(result.out() + result.err())
          .contains("pve-3: the node is offline")
          .doesNotContain("Nothing to import");
    }
  }
}
