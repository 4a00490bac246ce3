package pivm.cli.secrets;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.Simulation;

/** Manifests can contain encrypted passwords, which are only set on the guest they are for. */
@Tag("user")
class EncryptedSecretTest {
  private static final String CANARY = "canary-0815";
  private static final String VM =
      """
      {"type": "vm", "vmid": %d, "hostname": "db-%d", "node": "pve-1",
       "template": "local:import/debian-13-cloud.qcow2", "memory": 512, "storage": "local-lvm:20",
       "cloud_init": {"enable": true%s}}\
      """;

  @TempDir Path folder;
  private Simulation simulation;
  private InProcess root;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(100));
    Map<String, String> node = new HashMap<>(InProcess.onNode(simulation, folder));
    node.put("OPS", CANARY);
    root = InProcess.in(folder).with(node);
    declare("[\n" + VM.formatted(310, 310, "") + "\n]\n");
    done("secret", "init");
    done("secret", "encrypt", "310", "--from", "env:OPS");
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private Path manifest() {
    return folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE);
  }

  private void declare(String text) throws IOException {
    SafeFile.write(manifest(), text);
  }

  private InProcess.Result done(String... line) {
    InProcess.Result result = root.run(line);
    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.DONE);
    assertThat(result.out() + result.err()).doesNotContain(CANARY);
    return result;
  }

  @Test
  void theGuestGetsItAndNobodyIsShownIt() throws IOException {
    assertThat(Files.readString(manifest())).contains("\"secret\": \"age:").doesNotContain(CANARY);
    assertThat(done("plan", "310").out()).contains("(secret encrypted)");
    assertThat(done("plan", "--commands").out()).contains("--cipassword").doesNotContain("age:");
    done("apply", "--yes");
    Path pmxcfs = Path.of(root.environment().getOrDefault("PIVM_PROXMOX_PMXCFS", ""));
    assertThat(Files.readString(pmxcfs.resolve("nodes/pve-1/qemu-server/310.conf")))
        .containsPattern("cipassword: \\$5\\$");
    assertThat(done("history", "--json").out()).doesNotContain("age:");
    assertThat(root.run("plan", "--detailed-exitcode").exit()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void writtenIntoAnotherEntryItIsRefused() throws IOException {
    String sealed = Files.readString(manifest()).replaceFirst("(?s).*(\"age:[^\"]+\").*", "$1");
    declare("[" + VM.formatted(311, 311, ", \"password\": {\"secret\": " + sealed + "}") + "]");
    InProcess.Result apply = root.run("apply", "--yes");
    assertThat(apply.exit()).as(apply.toString()).isNotEqualTo(ExitCode.DONE);
    assertThat(apply.out() + apply.err())
        .contains("it was encrypted for cipassword of guest 310")
        .doesNotContain(CANARY);
  }

  @Test
  void theKeyIsMadeOnce() {
    assertThat(done("secret", "init").out())
        .contains("The key already exists")
        .doesNotContain("AGE-SECRET-KEY");
  }

  @Test
  void theOfflineKeyIsShownAlsoWhereItsRecipientsCannotBeWritten(@TempDir Path other)
      throws IOException {
    Files.createDirectories(other.resolve("recipients.txt/held"));
    try (var cluster = Simulation.start(Simulation.Options.standard())) {
      InProcess.Result init =
          InProcess.in(other).with(InProcess.onNode(cluster, other)).run("secret", "init");
      assertThat(init.exit()).as(init.toString()).isNotEqualTo(ExitCode.DONE);
      assertThat(init.out()).contains("AGE-SECRET-KEY-1");
    }
  }

  @Test
  void aVariableNeedsNoApprovalAndOnlyWorksUnderItsName() throws IOException {
    declare(
        """
        [{"type": "lxc", "vmid": 210, "node": "pve-2", "hostname": "web", "storage": "local-lvm:2",
          "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst"}]
        """);
    done("secret", "encrypt", "210", "env.DSN", "--from", "env:OPS");
    done("apply", "--yes");
    done("guest", "show", "210", "--json");
    Path pmxcfs = Path.of(root.environment().getOrDefault("PIVM_PROXMOX_PMXCFS", ""));
    assertThat(pmxcfs.resolve("nodes/pve-2/lxc/210.conf")).content().contains("DSN=" + CANARY);
    declare(Files.readString(manifest()).replace("\"DSN\"", "\"TITLE\""));
    assertThat(root.run("apply", "--yes").toString())
        .contains("encrypted for env.DSN of guest 210");
  }
}
