package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.Simulation;
import pivm.simulator.state.Guest;

/** A manifest folder, and root on a node of a simulated cluster whose snippets are local. */
abstract class GuestFilesScene {
  @TempDir Path folder;
  Simulation simulation;
  Map<String, String> environment;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(100));
    environment = new HashMap<>(InProcess.onNode(simulation, folder));
    environment.put("PIVM_ACTOR", "human");
    simulation
        .cluster()
        .change(cluster ->
            cluster.storages().all().stream()
                .filter(one -> !one.id().equals("local"))
                .forEach(one ->
                    one.options()
                        .computeIfPresent(
                            "content", (_, content) -> content.replace(",snippets", ""))));
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  void withTokenOnly() {
    environment.keySet().removeAll(List.of("PIVM_PROXMOX_VIA", "PATH", "PIVM_PROXMOX_PMXCFS"));
    environment.putAll(InProcess.over(simulation));
  }

  Path manifest() {
    return folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE);
  }

  void write(String path, String text) throws IOException {
    SafeFile.write(folder.resolve(path), text);
  }

  void container(String fields) throws IOException {
    SafeFile.write(
        manifest(),
        """
        [{"type": "lxc", "vmid": 210, "hostname": "web-1", "state": "running", "node": "pve-1",
          "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst", %s}]
        """
            .formatted(fields.replace('\'', '"')));
  }

  void vm(String fields) throws IOException {
    SafeFile.write(
        manifest(),
        """
        [{"type": "vm", "vmid": 210, "hostname": "web-1", "state": "running", "node": "pve-1",
          "template": "local:import/debian-13-cloud.qcow2", "storage": "ceph:16", %s}]
        """
            .formatted(fields.replace('\'', '"')));
  }

  InProcess.Result pivm(String... words) {
    simulation.mirror();
    return InProcess.in(folder).with(environment).run(words);
  }

  /** Runs a command that must succeed, and approves what it asks. */
  String done(String... words) {
    simulation.mirror();
    InProcess.Result result = InProcess.in(folder).with(environment).confirmed(words);
    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.DONE);
    return flat(result);
  }

  String said(String... words) {
    return flat(pivm(words));
  }

  private static String flat(InProcess.Result result) {

    return (result.out() + result.err()).replaceAll("\\s+", " ");
  }

  void assertInSync() {
    InProcess.Result plan = pivm("plan", "guests", "--detailed-exitcode");
    assertThat(plan.exit()).as(plan.toString()).isEqualTo(ExitCode.DONE);
  }

  <T> T guest(int vmid, Function<Guest, T> read) {
    return simulation
        .cluster()
        .with(cluster -> read.apply(Objects.requireNonNull(cluster.findGuest(vmid))));
  }

  String value(String key) {
    return guest(210, one -> one.config().get(key, ""));
  }
}
