package pivm.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.fixture.ConsolePage;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.SafeFile;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.Simulation;
import pivm.simulator.config.Kind;
import pivm.simulator.state.HaResource;

/** The predicted outages in {@code pivm health}, and {@code docs/guides/availability.md}. */
class HealthOutagesTest {
  @TempDir Path folder;
  private Simulation simulation;
  private InProcess pivm;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withGuests(0));
    vm(100, "web-1", "pve-1", "ceph", true, "");
    vm(101, "web-2", "pve-2", "ceph", true, "");
    vm(102, "db", "pve-2", "local-lvm", true, "");
    vm(103, "wiki", "pve-2", "ceph", false, "");
    vm(104, "mail", "pve-3", "ceph", false, "onboot: 1\nide2: local:iso/old.iso,media=cdrom\n");
    simulation.cluster().change(state -> state.statistics().update());
    pivm = InProcess.in(folder).with(InProcess.over(simulation));
  }

  private void vm(int vmid, String name, String node, String storage, boolean ha, String more) {
    String config = "name: %s\nscsi0: %s:vm-%d-disk-0,size=8G\n".formatted(name, storage, vmid);
    simulation.cluster().addGuest(Kind.QEMU, vmid, node, config + more, true);
    if (ha) {
      var resource = new HaResource("vm:" + vmid);
      simulation.cluster().change(state -> state.haResources().put(resource.sid(), resource));
    }
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  @Test
  void thePageShowsRealOutput() throws IOException {
    ConsolePage.of("guides/availability.md#outages")
        .check(line ->
            pivm.run((line.substring("pivm ".length()) + " --output table").split(" ")).out());
  }

  @Test
  void onlyAQuestionAboutOneOutageDecidesTheExitCode() {
    assertThat(pivm.run("health").exit()).isEqualTo(ExitCode.DONE);
    assertThat(pivm.run("health", "--if-down", "PVE-1").exit()).isEqualTo(ExitCode.DONE);
    assertThat(pivm.run("health", "--if-down", "pve-2").exit()).isEqualTo(ExitCode.DIFFERENCES);
    InProcess.Result wrong = pivm.run("health", "--if-down", "pve-9");
    assertThat(wrong.exit()).isEqualTo(ExitCode.WRONG_USAGE);
    assertThat(wrong.err()).contains("the nodes are pve-1, pve-2, pve-3");
  }

  @Test
  void jsonHasEveryOutageUnlessTheyAreSkipped() {
    Json.Obj outages =
        JsonText.read(pivm.run("health", "--json").out()).asObject().get("outages").asObject();
    assertThat(outages.get("nodes").objects()).hasSize(3);
    assertThat(outages.get("power_cut").asObject().get("guests").objects())
        .filteredOn(guest -> "stays_down".equals(guest.text("outcome")))
        .extracting(guest -> guest.text("cause"))
        .containsExactly("no_onboot", "iso");
    assertThat(pivm.run("health", "--json", "--no-outages").out()).doesNotContain("outages");
  }

  @Test
  void aGuestOnlyFailsOverToTheNodesOfItsZone() throws IOException {
    SafeFile.write(folder.resolve(ResourceKinds.GUESTS.path()), "[]");
    pivm.run("sdn-zone", "add", "lab", "type=simple", "nodes=pve-1");
    pivm.run("sdn-vnet", "add", "shop", "zone=lab");
    pivm.run("apply", "--yes");
    vm(105, "shop", "pve-1", "ceph", true, "net0: virtio=BC:24:11:00:00:01,bridge=shop\n");
    assertThat(pivm.run("health", "--if-down", "pve-1").out()).contains("has no bridge shop");
    pivm.run("sdn-zone", "set", "lab", "nodes=pve-1,pve-2,pve-3");
    InProcess.Result widened = pivm.run("apply", "--yes");
    assertThat(pivm.run("health", "--if-down", "pve-1").out())
        .as(widened.toString())
        .doesNotContain("has no bridge");
    pivm.run("sdn-zone", "set", "lab", "nodes=pve-1");
    assertThat(pivm.run("plan").out().replaceAll("\\s+", " "))
        .contains("failing over to pve-2, pve-3");
  }
}
