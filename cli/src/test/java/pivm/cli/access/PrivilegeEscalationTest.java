package pivm.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.manifests.SafeFile;
import pivm.engine.testing.DirectApi;
import pivm.simulator.Simulation;

/** Neither the set-up nor PIVM's advice lets a token raise its own privileges. */
class PrivilegeEscalationTest {
  private static final String NODE_TOKEN = "pivm@pve!pivm-pve-1";

  /** Maps the arguments to the API like src/PVE/CLI/pveum.pm in pve-access-control. */
  private static final String PVEUM =
"""
pveum() {
  verb="$1 $2" name=$3
  shift 3
  case $verb in
    "role add") pvesh create /access/roles --roleid "$name" "$@" ;;
    "role modify") pvesh set "/access/roles/$name" "$@" ;;
    "user add") pvesh create /access/users --userid "$name" "$@" ;;
    "acl modify") pvesh set /access/acl --path "$name" "$@" ;;
    "acl delete") pvesh set /access/acl --path "$name" --delete 1 "$@" ;;
    *) exit 1 ;;
  esac
}
""";

  @TempDir Path folder;
  private Simulation simulation;
  private Path bin;
  private InProcess root;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withNodes(1).withSpeed(200));
    bin = DirectApi.nodeCommands(simulation, folder.resolve("bin"));
    Path files = simulation.clusterFilesystem(Files.createDirectories(folder.resolve("pve")));
    root =
        InProcess.in(folder)
            .with(Map.of("PATH", bin.toString(), "PIVM_PROXMOX_PMXCFS", files.toString()));
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private String onNode(String commands) throws IOException, InterruptedException {
    var shell = new ProcessBuilder("/bin/sh", "-ec", PVEUM + commands).redirectErrorStream(true);
    shell.environment().merge("PATH", bin.toString(), (usual, first) -> first + ":" + usual);
    Process process = shell.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(commands + ": " + output).isZero();
    return output;
  }

  private Set<String> privileges(String principal, String path) {
    var found = new TreeSet<String>();
    simulation
        .cluster()
        .change(cluster -> found.addAll(cluster.access().permissions(principal, path).keySet()));
    return found;
  }

  private InProcess as(String token) {
    Map<String, String> environment = new HashMap<>(InProcess.over(simulation));
    environment.put("PIVM_TOKEN", token);
    environment.put("PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
    return InProcess.in(folder).with(environment);
  }

  private InProcess withNodeToken() throws IOException {
    return as(Files.readString(folder.resolve("machine/var/lib/pivm/token")).strip());
  }

  private static String commands(InProcess.Result result) {
    String text = result.out();
    assertThat(text).contains("pveum ");
    return text.substring(text.indexOf("pveum ")).lines().findFirst().orElseThrow();
  }

  private void assertModifiesAllButAccess(String principal) {
    assertThat(privileges(principal, "/")).contains("Sys.Modify");
    assertThat(privileges(principal, "/nodes/pve-1")).contains("Sys.Modify");
    assertThat(privileges(principal, "/access")).contains("Sys.Audit").doesNotContain("Sys.Modify");
  }

  @Test
  void theSetupKeepsThePrivilegeFromAccessAndRemovesItsLimitAgain() throws Exception {
    root.run("setup", "--yes", "--root", "machine");
    onNode("pveum user add ci@pve; pveum acl modify / --users ci@pve --roles PIVM");
    root.run("setup", "--yes", "--root", "machine", "--also", "Sys.Modify");
    assertModifiesAllButAccess(NODE_TOKEN);
    assertModifiesAllButAccess("ci@pve");
    assertThat(withNodeToken().run("doctor").out()).contains("can't be raised by this token");

    root.run("uninstall", "--yes", "--root", "machine");
    assertThat(onNode("pvesh get /access/users --output-format json")).doesNotContain("pivm@pve");
    assertModifiesAllButAccess("ci@pve");
  }

  @Test
  void theTokensOfAnAdministratorAreLimitedAndTheAdministratorIsNot() throws Exception {
    onNode("pveum user add anna@pve; pveum acl modify / --users anna@pve --roles Administrator");
    Files.writeString(folder.resolve("password"), "simulated\n");
    as("")
        .run(
            "setup --token-only --yes --password file:password --user anna@pve --also Sys.Modify"
                .split(" "));
    assertModifiesAllButAccess("anna@pve!change");
    assertThat(privileges("anna@pve", "/access")).contains("Sys.Modify", "User.Modify");
  }

  @Test
  void theDoctorFindsAnEarlierGrantAndItsCommandsCloseIt() throws Exception {
    root.run("setup", "--yes", "--root", "machine");
    onNode("pveum role modify PIVM --append 1 --privs Sys.Modify");
    InProcess.Result doctor = withNodeToken().run("doctor");
    assertThat(doctor.out()).containsOnlyOnce("can make itself an administrator with Sys.Modify");
    onNode(commands(doctor));
    assertModifiesAllButAccess(NODE_TOKEN);
    assertThat(withNodeToken().run("doctor").out()).doesNotContain("administrator");
  }

  @Test
  void theDoctorAlsoClosesRolesOnAccessItself() throws Exception {
    root.run("setup", "--yes", "--root", "machine");
    onNode("pveum acl modify /access/groups --users pivm@pve --roles PVEUserAdmin");
    onNode(commands(withNodeToken().run("doctor")));
    assertThat(privileges(NODE_TOKEN, "/access/groups")).doesNotContain("User.Modify");
  }

  @Test
  void theSetupMendsAnEarlierGrant() throws Exception {
    root.run("setup", "--yes", "--root", "machine");
    onNode(
        "pveum role add PIVM-0a1b2c --privs Sys.Modify;"
            + " pveum acl modify / --users pivm@pve --roles PIVM-0a1b2c");
    root.run("setup", "--yes", "--root", "machine");
    assertModifiesAllButAccess(NODE_TOKEN);
    assertThat(root.run("setup", "--yes", "--root", "machine").err()).contains("already set up");
  }

  @Test
  void theAdviceOfAPlanGrantsThePrivilegeOnlyWhereItIsNeeded() throws Exception {
    root.run("setup", "--yes", "--root", "machine");
    SafeFile.write(
        folder.resolve("cluster/backup-jobs.json"),
        "{\"backup_jobs\": [{\"id\": \"nightly\", \"schedule\": \"02:00\", \"all\": true, \"storage\": \"local\"}]}");
    onNode(commands(withNodeToken().run("plan", "backup-jobs")));
    assertThat(privileges(NODE_TOKEN, "/access")).doesNotContain("Sys.Modify");
    InProcess.Result applied = withNodeToken().run("apply", "backup-jobs", "--yes");
    assertThat(applied.exit()).as(applied.toString()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void theDoctorFindsAGroupWithTheRole() throws Exception {
    root.run("setup", "--yes", "--root", "machine", "--also", "Sys.Modify");
    onNode(
        "pvesh create /access/groups --groupid ops; pveum user add anna@pve --groups ops; pveum acl modify / --groups ops --roles PIVM");

    onNode(commands(withNodeToken().run("doctor")));

    assertModifiesAllButAccess("anna@pve");
  }
}
