package pivm.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.datacenter.storage.StorageRows;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;
import pivm.proxmox.command.NodeShell;
import pivm.simulator.Simulation;
import pivm.simulator.state.ContainerSystem;

/** Root on the nodes of {@code pivm sim}, with only the variables that it prints. */
@Tag("user")
class SimulatedRootTest {
  private static final String NO_SHELL = "needs a root shell";

  @TempDir Path folder;
  private Simulation simulation;
  private Path root;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(500));
    root = Objects.requireNonNull(simulation.offerRoot(folder.resolve("sim")));
    SafeFile.write(
        folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        """
        [{"type": "lxc", "vmid": 104, "template": "local:vztmpl/EXISTING", "health": {"tcp": 22}}]
        """);
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private InProcess pivm(Simulation connected, String... more) {
    var variables = new HashMap<>(InProcess.over(connected, more));
    variables.put("PIVM_SIMULATOR", root.toString());
    variables.put("PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
    return InProcess.in(folder).with(variables);
  }

  private static String done(InProcess pivm, String... words) {
    InProcess.Result result = pivm.run(words);
    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.DONE);
    return result.out();
  }

  private static String update(InProcess pivm) {
    return pivm.run("update", "containers", "104", "--dry-run").out();
  }

  @Test
  void aBackupIsRehearsedOnAnotherNodeThanTheFirst() {
    done(pivm(simulation), "guest", "backup", "104", "--yes");
    assertThat(done(pivm(simulation), "rehearse", "104", "--yes")).contains("came back");
  }

  @Test
  void aChangeIsTriedOnACopyAndAHealthCommandSucceeds() throws IOException {
    SafeFile.write(
        folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        """
        [{"type": "lxc", "vmid": 104, "template": "local:vztmpl/EXISTING", "memory": 1024,
          "health": {"command": "true"}}]
        """);
    done(pivm(simulation), "guest", "backup", "104", "--yes");

    assertThat(done(pivm(simulation), "plan", "--try")).contains("works with the change");
    assertThat(pivm(simulation).run("apply", "--yes").toString())
        .contains("Verified")
        .doesNotContain("already failing");
  }

  @Test
  void anUpdateListsNoGuestThatAnotherRunHasUpdatedMeanwhile() {
    var slowYes =
        new ByteArrayInputStream(new byte[] {'y', '\n'}) {
          @Override
          public synchronized int read(byte[] bytes, int from, int length) {
            if (pos == 0) {
              done(pivm(simulation), "update", "containers", "100", "--yes");
            }
            return super.read(bytes, from, length);
          }
        };

    InProcess.Result own =
        pivm(simulation)
            .on(new Terminal(true, true, true, 120, false))
            .run(slowYes, new ByteArrayOutputStream(), "update", "containers", "104");

    assertThat(own.exit()).as(own.toString()).isEqualTo(ExitCode.DONE);
    assertThat(own.out()).contains("ct104").doesNotContain("ct100");
    assertThat(done(pivm(simulation), "update", "containers", "--last")).contains("ct100");
  }

  @Test
  void theUndoOfAnUpdateOnlyAdvisesABackupThatExists() {
    done(pivm(simulation), "update", "containers", "104", "--yes");
    simulation
        .cluster()
        .change(state -> {
          var config = Objects.requireNonNull(state.findGuest(104)).config();
          List.copyOf(config.snapshotNames()).forEach(config::removeSnapshot);
        });

    assertThat(pivm(simulation).run("undo", "--dry-run").toString().replaceAll("\\s+", " "))
        .contains("no snapshot of this run was found, and no backup")
        .doesNotContain("guest restore");
  }

  @Test
  void aPackageThatAppearsAfterAnUpdateWaitsForTheNextOne() {
    assertThat(done(pivm(simulation), "update", "containers", "104", "--yes")).contains("upgraded");
    ContainerSystem system =
        simulation.cluster().with(state -> Objects.requireNonNull(state.findGuest(104)).system());
    simulation.cluster().change(_ -> system.publish("openssl", "3.6"));

    update(pivm(simulation));
    assertThat(system.newer()).containsOnlyKeys("openssl");
    done(pivm(simulation), "update", "containers", "104", "--yes");
    assertThat(system.newer()).isEmpty();
  }

  @Test
  void theVariableHasNoEffectOnAnotherCluster() throws IOException {
    assertThat(update(pivm(simulation))).contains("lxc 104").doesNotContain(NO_SHELL);
    try (Simulation other = Simulation.start(Simulation.Options.standard())) {
      assertThat(update(pivm(other))).contains(NO_SHELL);
      String both = simulation.fingerprint() + "," + other.fingerprint();
      assertThat(update(pivm(other, "PIVM_FINGERPRINT", both))).contains(NO_SHELL);
    }
  }

  @Test
  void aFolderThatOthersCanWriteIsNotTrusted() throws IOException {
    Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxrwxrwx"));
    assertThat(update(pivm(simulation))).contains(NO_SHELL);
  }

  @Test
  void theFilesOfAnotherClusterAreNotMixedIn() throws IOException {
    try (Simulation other =
        Simulation.start(Simulation.Options.standard().withSeed(2).withGuests(0))) {
      Path files = other.clusterFilesystem(folder.resolve("pve"));
      for (String via : new String[] {"api", "cli"}) {
        InProcess.Result listed =
            pivm(simulation, "PIVM_PROXMOX_PMXCFS", files.toString(), "PIVM_PROXMOX_VIA", via)
                .run("guest", "list");
        assertThat(listed.out()).contains("ct104");
        assertThat(listed.err()).contains("is ignored");
      }
    }
  }

  @Test
  void noCommandRunsOnThisMachine() throws Exception {
    NodeShell shell = NodeShell.ofSimulator(root.resolve(".socket"));
    Path touched = folder.resolve("touched");
    assertThat(shell.run("pve-1", NodeShell.Task.of("touch", touched.toString())).ok()).isFalse();
    assertThat(shell.run("pve-1", NodeShell.Task.script("touch " + touched)).ok()).isFalse();
    assertThat(touched).doesNotExist();
  }

  @Test
  void rootIsNotOfferedIfOtherMachinesCanReachTheSimulator() throws IOException {
    try (Simulation open =
        Simulation.start(Simulation.Options.standard().withAddress("0.0.0.0", 0))) {
      assertThat(open.offerRoot(folder.resolve("open"))).isNull();
    }
  }

  @Test
  void rootIsAlsoOfferedOnTheDefaultPort() {
    var variables =
        pivm(simulation, "PIVM_ENDPOINT", "https://127.0.0.1:8006", "PIVM_PROXMOX_VIA", "cli")
            .environment();
    // With node commands, nothing connects to that port.
    try (var connection =
        ClusterConnection.open(
            new Workspace(folder, folder, folder, variables, Map.of(), _ -> {}))) {
      assertThat(connection.simulated()).isNotNull();
    }
  }

  @Test
  void nodeCommandsSetWhatOnlyRootMayAndSendSecrets() throws IOException {
    InProcess pivm = pivm(simulation, "PIVM_PROXMOX_VIA", "cli", "SHARE", "hush-hush");
    SafeFile.write(
        folder.resolve(ResourceKinds.GUESTS.path()),
        """
        [{"type": "lxc", "vmid": 102, "template": "EXISTING", "options": {"features": "keyctl=1"}}]
        """);
    SafeFile.write(
        folder.resolve(ResourceKinds.of(StorageRows.STORAGES).path()),
        """
        {"storages": [{"id": "smb", "type": "cifs", "server": "nas", "share": "s", "username": "u",
          "content": ["iso"], "password": {"secret": "env:SHARE"}}]}
        """);

    assertThat(done(pivm, "apply", "--yes")).contains("keyctl", "smb", "Verified");
  }
}
