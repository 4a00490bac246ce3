package pivm.cli.secrets;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.proxmox.files.ClusterFilesystem;
import pivm.simulator.Simulation;

/** On a node, every process can read the arguments of all others. */
class NoSecretInArgumentsTest {
  private static final String CANARY = "Canary-in-the-mine-1";

  @TempDir Path folder;

  /** Returns the command lines of this process's descendants. */
  private static Stream<String> commandLines() {
    return ProcessHandle.current()
        .descendants()
        .flatMap(process -> process.info().commandLine().stream());
  }

  @Test
  void noProcessShowsAPasswordAndNoConfigKeepsIt() throws IOException {
    SafeFile.write(
        folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        """
        [{"type": "lxc", "vmid": 210, "hostname": "proxy-01", "node": "pve-1",
          "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst",
          "password": {"secret": "env:OPS"}, "ssh_keys": ["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIBmM+/Ywxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx me@here"],
          "memory": 512, "cores": 1, "storage": "local-lvm:8"},
         {"type": "lxc", "vmid": 211, "hostname": "proxy-02", "node": "pve-2",
          "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst",
          "password": {"secret": "env:OPS"}, "memory": 512, "cores": 1, "storage": "local-lvm:8"},
         {"type": "vm", "vmid": 310, "hostname": "worker-01", "node": "pve-1",
          "template": "local:import/debian-13-cloud.qcow2", "memory": 512, "cores": 1,
          "storage": "local-lvm:20",
          "cloud_init": {"enable": true, "user": "ops", "password": {"secret": "env:OPS"},
                         "sshkeys": "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIBmM+/Ywxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx me@here"}}]
        """);
    try (Simulation simulation = Simulation.start(Simulation.Options.standard().withSpeed(200))) {
      // A command's process lives until the cluster has answered it.
      Set<String> seen = new ConcurrentSkipListSet<>();
      simulation
          .cluster()
          .intercept((request, answer) -> {
            commandLines().forEach(seen::add);
            return answer.apply(request);
          });
      Map<String, String> node = new HashMap<>(InProcess.onNodeByProcesses(simulation, folder));
      node.put("OPS", CANARY);
      InProcess root = InProcess.in(folder).with(node);
      InProcess.Result commands = root.run("plan", "--commands");
      assertThat(commands.out()).contains(" --cipassword").doesNotContain(CANARY);
      InProcess.Result applied = root.run("apply", "--yes");
      assertThat(applied.exit()).as(applied.toString()).isEqualTo(ExitCode.DONE);
      assertThat(applied.out() + applied.err()).doesNotContain(CANARY);
      assertThat(seen)
          .anyMatch(line -> line.contains(folder.toString()) && line.contains("--password"))
          .anyMatch(line -> line.contains(folder.toString()) && line.contains("--cipassword"))
          .noneMatch(line -> line.contains(CANARY));

      Path pmxcfs = Path.of(node.get("PIVM_PROXMOX_PMXCFS"));
      String config = Files.readString(pmxcfs.resolve("nodes/pve-1/qemu-server/310.conf"));
      assertThat(config).containsPattern("cipassword: \\$5\\$").doesNotContain(CANARY);
      assertThat(new ClusterFilesystem(pmxcfs).localNode()).isEqualTo("pve-1");
      assertThat(root.run("plan", "--detailed-exitcode").exit()).isEqualTo(ExitCode.DONE);
    }
  }
}
