package pivm.cli.secrets;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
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
import pivm.engine.workspace.GuestManifests;
import pivm.engine.workspace.SafeFile;
import pivm.proxmox.files.ClusterFilesystem;
import pivm.simulator.Simulation;

/** On a node, every process can read the arguments of all others. */
class NoSecretInArgumentsTest {
  private static final String CANARY = "Canary-in-the-mine-1";

  @TempDir Path folder;

  /** Collects the command lines of all processes that contain the secret. */
  private static final class Watch implements AutoCloseable {
    private final Set<String> seen = new ConcurrentSkipListSet<>();
    private final Thread thread = Thread.ofPlatform().daemon().unstarted(this::look);
    private volatile boolean over;

    Watch() {
      thread.start();
    }

    private void look() {
      while (!over) {
        try (Stream<Path> processes = Files.list(Path.of("/proc"))) {
          processes.map(process -> process.resolve("cmdline")).forEach(this::read);
        } catch (IOException | java.io.UncheckedIOException ended) {
          // The process has ended; others are found by the next check.
        }
      }
    }

    private void read(Path arguments) {
      try {
        String line = Files.readString(arguments, StandardCharsets.ISO_8859_1);
        if (line.contains(CANARY)) {
          seen.add(line.replace('\0', ' '));
        } else if (line.contains("--password") || line.contains("--cipassword")) {
          seen.add("asked");
        }
      } catch (IOException ended) {
        // The process has ended.
      }
    }

    @Override
    public void close() {
      over = true;
    }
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
    try (Simulation simulation = Simulation.start(Simulation.Options.standard());
        var watch = new Watch()) {
      Map<String, String> node = new HashMap<>(InProcess.onNode(simulation, folder));
      node.put("OPS", CANARY);
      InProcess root = InProcess.in(folder).with(node);
      InProcess.Result commands = root.run("plan", "--commands");
      assertThat(commands.out()).contains(" --cipassword").doesNotContain(CANARY);
      InProcess.Result applied = root.run("apply", "--yes");
      assertThat(applied.exit()).as(applied.toString()).isEqualTo(ExitCode.DONE);
      assertThat(applied.out() + applied.err()).doesNotContain(CANARY);
      assertThat(watch.seen).containsExactly("asked");

      Path pmxcfs = Path.of(node.get("PIVM_PROXMOX_PMXCFS"));
      String config = Files.readString(pmxcfs.resolve("nodes/pve-1/qemu-server/310.conf"));
      assertThat(config).containsPattern("cipassword: \\$5\\$").doesNotContain(CANARY);
      assertThat(new ClusterFilesystem(pmxcfs).localNode()).isEqualTo("pve-1");
      assertThat(root.run("plan", "--detailed-exitcode").exit()).isEqualTo(ExitCode.DONE);
    }
  }
}
