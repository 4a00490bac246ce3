package pivm.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.SafeFile;
import pivm.engine.procedures.install.UnitFiles;
import pivm.engine.testing.DirectApi;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.simulator.Simulation;
import pivm.simulator.json.Doc;

/** Installs and removes PIVM in a folder that represents a machine. */
@Tag("user")
class SetupCommandTest {
  private static final List<String> UPDATES =
      List.of(
          "etc/pivm/compute/host/proxmox_autoupdate.json",
          "etc/pivm/compute/guest/proxmox_lxc_autoupdate.json");

  @TempDir Path folder;

  private Path machine() throws IOException {
    Path machine = folder.resolve("machine");
    for (String made : List.of("etc/systemd/system", "etc/default", "var/lib", "var/log")) {
      Files.createDirectories(machine.resolve(made));
    }
    return machine;
  }

  private InProcess elsewhere() {
    return InProcess.in(folder);
  }

  /** Unlike {@link InProcess#onNode}, it leaves the connection and the state folder to setup. */
  private InProcess onFreshNode(Simulation simulation) throws IOException {
    Path commands = DirectApi.nodeCommands(simulation, folder.resolve("bin"));
    Path files = simulation.clusterFilesystem(Files.createDirectories(folder.resolve("pve")));
    return elsewhere()
        .with(Map.of("PATH", commands.toString(), "PIVM_PROXMOX_PMXCFS", files.toString()));
  }

  private static List<String> files(Path tree) throws IOException {
    List<String> all = new ArrayList<>();
    try (Stream<Path> files = Files.walk(tree)) {
      files.map(file -> tree.relativize(file).toString()).sorted().forEach(all::add);
    }
    return all;
  }

  @Test
  void aMachineThatIsNoNodeGetsFolderTimersAndRotation() throws IOException {
    Path machine = machine();
    List<String> before = files(machine);

    InProcess.Result dry = elsewhere().run("setup", "--yes", "--root", "machine", "--dry-run");
    assertThat(dry.exit()).as(dry.toString()).isEqualTo(ExitCode.DONE);
    assertThat(dry.out()).contains("/etc/pivm/variables.json", "pivm-drift.timer");
    assertThat(files(machine)).isEqualTo(before);

    InProcess.Result setup = elsewhere().run("setup", "--yes", "--root", "machine");
    assertThat(setup.exit()).as(setup.toString()).isEqualTo(ExitCode.DONE);
    assertThat(setup.err()).contains("this is not a Proxmox VE node", "pivm setup --enable-timers");
    assertThat(files(machine))
        .contains(
            "etc/pivm/compute/guest/proxmox_dsc_state.json",
            "etc/pivm/.git",
            "etc/logrotate.d/pivm",
            "etc/systemd/system/pivm-guests.service")
        .doesNotContain(
            "etc/systemd/system/timers.target.wants/pivm-drift.timer",
            "etc/systemd/system/timers.target.wants/pivm-guests.timer");

    assertThat(elsewhere().run("setup", "--yes", "--root", "machine").err())
        .contains("Everything is already set up");
    assertThat(machine.resolve("etc/systemd/system/pivm-containers.service"))
        .as("a container on hold is no failure")
        .content()
        .contains("SuccessExitStatus=5");
    elsewhere().run("setup", "--yes", "--root", "machine", "--enable-timers");
    assertThat(files(machine)).contains("etc/systemd/system/timers.target.wants/pivm-guests.timer");

    purge();
    assertThat(files(machine)).isEqualTo(before);
  }

  @Test
  void thePageIsServedWhereThatIsAskedForAndStaysSo() throws IOException {
    Path machine = machine();
    List<String> before = files(machine);
    Path unit = machine.resolve("etc/systemd/system/pivm-serve.service");
    elsewhere().run("setup", "--yes", "--root", "machine");
    assertThat(unit).doesNotExist();
    assertThat(elsewhere().run("setup", "--yes", "--root", "machine", "--serve", "8007").exit())
        .isEqualTo(ExitCode.WRONG_USAGE);
    elsewhere().run("setup", "--yes", "--root", "machine", "--serve", "0.0.0.0:8007");
    assertThat(unit).content().contains("pivm serve --node-cert --listen 0.0.0.0:8007");
    assertThat(files(machine))
        .contains("etc/systemd/system/multi-user.target.wants/pivm-serve.service");
    assertThat(elsewhere().run("setup", "--yes", "--root", "machine").err())
        .contains("Everything is already set up");
    purge();
    assertThat(files(machine)).isEqualTo(before);
  }

  @Test
  void thePageLeavesTheBackupServerItsPortUnlessItHasItAlready() throws IOException {
    Path machine = machine();
    Path unit = machine.resolve("etc/systemd/system/pivm-serve.service");
    Path server = machine.resolve("usr/lib/systemd/system/proxmox-backup-proxy.service");
    String[] serving = {"setup", "--yes", "--root", "machine", "--serve", "0.0.0.0:8007"};
    Files.createDirectories(server.getParent());
    Files.createFile(server);
    assertThat(elsewhere().run(serving).err()).contains("use --serve 0.0.0.0:8008");
    assertThat(unit).doesNotExist();

    Files.delete(server);
    elsewhere().run(serving);
    Files.createFile(server);
    assertThat(elsewhere().run(serving).exit()).isEqualTo(ExitCode.DONE);
    assertThat(unit).content().contains("--listen 0.0.0.0:8007");
  }

  private void purge() {
    InProcess.Result asked = elsewhere().run("uninstall", "--root", "machine", "--purge");
    assertThat(asked.exit()).as(asked.toString()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(asked.out()).contains("Pre-flight check: the following will be deleted permanently");
    String id = asked.err().replaceAll("(?s).*--confirm ([0-9a-f]{8}).*", "$1");
    InProcess.Result gone =
        elsewhere().run("uninstall", "--root", "machine", "--purge", "--confirm", id);
    assertThat(gone.exit()).as(gone.toString()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void aConfirmationIsVoidOnceAManifestHasChanged() throws IOException {
    Path machine = machine();
    elsewhere().run("setup", "--yes", "--root", "machine");
    String id =
        elsewhere()
            .run("uninstall", "--root", "machine", "--purge")
            .err()
            .replaceAll("(?s).*--confirm ([0-9a-f]{8}).*", "$1");
    Files.writeString(machine.resolve("etc/pivm/compute/guest/more.json"), "[]");
    InProcess.Result late =
        elsewhere().run("uninstall", "--root", "machine", "--purge", "--confirm", id);
    assertThat(late.exit()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(late.err()).contains("is no longer valid");
    assertThat(machine.resolve("etc/pivm/compute/guest/more.json")).exists();
  }

  @Test
  void theOperatorsFilesAreNeverOverwrittenAndStay() throws IOException {
    Path machine = machine();
    Path manifest = machine.resolve("etc/pivm/compute/guest/proxmox_dsc_state.json");
    Files.createDirectories(manifest.resolveSibling(""));
    Files.writeString(manifest, "[ /* mine */ ]");
    elsewhere().run("setup", "--yes", "--root", "machine");
    assertThat(Files.readString(manifest)).isEqualTo("[ /* mine */ ]");
    purge();
    assertThat(Files.readString(manifest)).isEqualTo("[ /* mine */ ]");
    assertThat(machine.resolve("etc/pivm/variables.json")).doesNotExist();
  }

  @Test
  void aWrongScheduleIsToldBeforeAnythingIsMade() throws IOException {
    Path machine = machine();
    Map<String, String> wrong = Map.of("PIVM_PROXMOX_DSC_SCHEDULE", "every day");
    InProcess.Result refused = elsewhere().with(wrong).run("setup", "--yes", "--root", "machine");
    assertThat(refused.exit()).isEqualTo(ExitCode.WRONG_USAGE);
    assertThat(refused.err()).contains("proxmox_dsc.SCHEDULE", "not a calendar expression");
    assertThat(machine.resolve("etc/pivm")).doesNotExist();
  }

  @Test
  void thePersonWhoDeclinesHasNothingChanged() throws IOException {
    Path machine = machine();
    var person = new Terminal(true, true, true, 100, false);
    InProcess.Result declined =
        new InProcess(folder, Map.of(), person, "no\n")
            .run("setup", "--root", "machine", "--storage", "local");
    assertThat(declined.exit()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(machine.resolve("etc/pivm")).doesNotExist();
  }

  @Test
  void whatAPipeSaysIsNoAnswer() throws IOException {
    Path machine = machine();
    var piped = new InProcess(folder, Map.of(), Terminal.none(), "yes\nyes\n");
    InProcess.Result setup = piped.run("setup", "--root", "machine");
    assertThat(setup.exit()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(setup.err()).contains("--yes");
    assertThat(machine.resolve("etc/pivm")).doesNotExist();

    piped.run("setup", "--yes", "--root", "machine");
    List<String> before = files(machine);
    assertThat(piped.run("uninstall", "--root", "machine").exit()).isEqualTo(ExitCode.UNCONFIRMED);
    assertThat(files(machine)).isEqualTo(before);
  }

  /** Adds the text to the installation record as if it was written by the installation. */
  private static void wrote(Path machine, Path file, String text) throws IOException {
    var sum = new CRC32();
    sum.update(text.getBytes(StandardCharsets.UTF_8));
    Files.writeString(
        machine.resolve("var/lib/pivm/setup.jsonl"),
        "{\"what\":\"file\",\"name\":\"/"
            + machine.relativize(file)
            + "\",\"progress\":\"made\",\"detail\":\""
            + Long.toHexString(sum.getValue())
            + "-"
            + text.length()
            + "\"}\n",
        StandardOpenOption.APPEND);
  }

  @Test
  void anUpgradeRewritesTheUnitsThatNobodyHasEdited() throws IOException {
    Path machine = machine();
    elsewhere().run("setup", "--yes", "--root", "machine");
    Path unit = machine.resolve("etc/systemd/system/pivm-guests.service");
    Path edited = machine.resolve("etc/systemd/system/pivm-images.service");
    String now = Files.readString(unit);
    assertThat(now).contains("apply guests cluster/ --yes");
    String then = now.replace(" --yes", "");
    Files.writeString(unit, then);
    Files.writeString(edited, Files.readString(edited).replace(" --yes", " --skip-blocked"));
    wrote(machine, unit, then);
    Path agent = machine.resolve("etc/systemd/system/pivm-gitops.service");
    String watching = "[Service]\nExecStart=/usr/bin/pivm gitops watch\n";
    Files.writeString(agent, watching);
    wrote(machine, agent, watching);
    Files.delete(machine.resolve("etc/systemd/system/pivm-rehearse.timer"));
    Files.writeString(machine.resolve("etc/pivm/schemas/guest.json"), "{}");

    InProcess.Result upgrade = elsewhere().run("setup", "--upgrade", "--yes", "--root", "machine");
    assertThat(upgrade.exit()).as(upgrade.toString()).isEqualTo(ExitCode.DONE);
    assertThat(Files.readString(unit)).isEqualTo(now);
    assertThat(upgrade.err())
        .contains("aren't installed: pivm-rehearse.timer. ", "pivm schema --write");
    assertThat(Files.readString(agent)).contains("pivm gitops run");
    assertThat(Files.readString(edited)).contains(" --skip-blocked");
  }

  @Test
  void onANodeUserRoleAndTokenAreMadeAndPlanningWorksWithThem() throws IOException {
    Path machine = machine();
    try (Simulation simulation = Simulation.start(Simulation.Options.standard().withNodes(1))) {
      InProcess root = onFreshNode(simulation);
      InProcess.Result setup = root.run("setup", "--yes", "--root", "machine");
      assertThat(setup.exit()).as(setup.toString()).isEqualTo(ExitCode.DONE);
      assertThat(setup.out()).contains("pivm@pve!pivm-pve-1");

      Path secret = machine.resolve("var/lib/pivm/token");
      assertThat(Files.getPosixFilePermissions(secret)).hasSize(2);
      String told = setup.out() + setup.err();
      String value = Files.readString(secret).strip();
      assertThat(told).doesNotContain(value.substring(value.indexOf('=') + 1));
      assertThat(Files.readString(machine.resolve("etc/pivm/variables.json")))
          .contains("file:/var/lib/pivm/token", "https://127.0.0.1:8006", "fingerprint");

      Map<String, String> token = new HashMap<>();
      token.put("PIVM_ENDPOINT", simulation.endpoint());
      token.put("PIVM_FINGERPRINT", simulation.fingerprint());
      token.put("PIVM_TOKEN", "file:" + secret);
      token.put("PIVM_SETUP_STATE_DIR", folder.resolve("state").toString());
      InProcess pivm = InProcess.in(machine.resolve("etc/pivm")).with(token);
      assertThat(pivm.run("import").exit()).isEqualTo(ExitCode.DONE);
      InProcess.Result plan = pivm.run("plan", "--detailed-exitcode");
      assertThat(plan.exit()).as(plan.toString()).isEqualTo(ExitCode.DONE);
      assertThat(plan.err()).doesNotContain("missing");
      InProcess.Result log = pivm.run("node", "log", "pve-1");
      assertThat(log.exit()).as(log.toString()).isEqualTo(ExitCode.DONE);

      assertThat(pivm.run("doctor").out())
          .contains("sufficient to change guests", "Sys.PowerMgmt for rebooting a host")
          .contains("is allowed", "the same on pve-1 and this machine");

      Path guests = machine.resolve("etc/pivm").resolve(ResourceKinds.GUESTS.path());
      SafeFile.write(
          guests,
          "[{\"type\": \"lxc\", \"vmid\": 900, \"hostname\": \"web\", \"storage\": \"local-lvm:2\", \"template\": \"oci:h.invalid/web:1\"}]");
      assertThat(root.run("setup", "--dry-run", "--root", "machine").toString())
          .contains("Sys.AccessNetwork");
      SafeFile.write(guests, "[]");
      SafeFile.write(
          machine.resolve("etc/pivm").resolve(ResourceKinds.IMAGES.path()),
          "[{\"os\": \"x\", \"url\": \"https://h.invalid/x.iso\"}]\n");
      InProcess.Result again = root.run("setup", "--yes", "--root", "machine");
      assertThat(again.out() + again.err()).contains("it lacks Sys.AccessNetwork");

      assertThat(root.run("uninstall", "--dry-run", "--root", "machine").out())
          .containsPattern("remove\\s+role\\s+PIVM")
          .doesNotContain("keep");
      new SimulatedProxmox(simulation.cluster(), null)
          .call(ApiCall.post("/access/users/pivm@pve/token/laptop"));
      assertThat(root.run("uninstall", "--dry-run", "--root", "machine").out())
          .containsPattern("keep\\s+user\\s+pivm@pve .it has other tokens: laptop")
          .containsPattern("keep\\s+role\\s+PIVM")
          .containsPattern("remove\\s+token");

      InProcess.Result gone = root.run("uninstall", "--yes", "--root", "machine");
      assertThat(gone.exit()).as(gone.toString()).isEqualTo(ExitCode.DONE);
      assertThat(secret).doesNotExist();
      assertThat(pivm.run("plan").exit()).isNotEqualTo(ExitCode.DONE);
      assertThat(machine.resolve("etc/pivm/compute/guest/proxmox_dsc_state.json")).exists();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anEarlierSetupGetsTheRoleForLogsAndStillLeavesNothingBehind(boolean separated)
      throws IOException {
    Path machine = machine();
    try (Simulation simulation = Simulation.start(Simulation.Options.standard().withNodes(1))) {
      InProcess root = onFreshNode(simulation);
      var api = new SimulatedProxmox(simulation.cluster(), null);
      root.run("setup", "--yes", "--root", "machine", "--role", "Operator");
      String token = "pivm@pve!pivm-pve-1";
      var acl = ApiCall.put("/access/acl").with("path", "/");
      api.call(acl.with("users", "pivm@pve").with("roles", "PIVMLog").with("delete", true));
      api.call(ApiCall.delete("/access/roles/PIVMLog"));
      if (separated) {
        api.call(ApiCall.put("/access/users/pivm@pve/token/pivm-pve-1").with("privsep", true));
        api.call(acl.with("tokens", token).with("roles", "Operator"));
      }
      Path record = machine.resolve("var/lib/pivm/setup.jsonl");
      Files.write(
          record,
          Files.readAllLines(record).stream().filter(line -> !line.contains("PIVMLog")).toList());

      assertThat(root.run("setup", "--yes", "--root", "machine").out()).contains("PIVMLog");
      assertThat(api.call(ApiCall.get("/access/permissions").with("userid", token)).toString())
          .contains("Sys.Syslog");
      assertThat(root.run("setup", "--yes", "--root", "machine").toString())
          .contains("Everything is already set up");

      InProcess.Result gone = root.run("uninstall", "--yes", "--root", "machine");
      assertThat(gone.exit()).as(gone.toString()).isEqualTo(ExitCode.DONE);
      assertThat(api.call(ApiCall.get("/access/users")).toString()).doesNotContain("pivm@pve");
      assertThat(api.call(ApiCall.get("/access/roles")).toString())
          .doesNotContain("PIVM", "\"Operator");
    }
  }

  @Test
  void timersFollowOnceThePersonHasSeenThePlanAndAgreed() throws IOException {
    for (String manifest : UPDATES) {
      String shipped = manifest.replace("etc/pivm/", "");
      SafeFile.write(folder.resolve(shipped), Files.readString(Path.of("..", shipped)));
    }
    Path machine = machine();
    try (Simulation simulation = Simulation.start(Simulation.Options.standard().withNodes(1))) {
      Map<String, String> node = new HashMap<>();
      node.put("PIVM_ENDPOINT", simulation.endpoint());
      node.put("PIVM_FINGERPRINT", simulation.fingerprint());
      node.put("PIVM_TOKEN", simulation.token());
      var person = new Terminal(true, true, true, 100, false);
      String[] words = {"setup", "--root", "machine", "--storage", "local-lvm", "--no-proxmox"};
      InProcess.Result no = new InProcess(folder, node, person, "yes\nno\n").run(words);
      assertThat(no.exit()).as(no.toString()).isEqualTo(ExitCode.DONE);
      assertThat(no.out()).contains("to be written to the manifests");
      assertThat(files(machine))
          .contains("etc/systemd/system/timers.target.wants/pivm-drift.timer")
          .doesNotContain("etc/systemd/system/timers.target.wants/pivm-guests.timer");

      InProcess.Result yes = new InProcess(folder, node, person, "yes\n").run(words);
      assertThat(yes.exit()).as(yes.toString()).isEqualTo(ExitCode.DONE);
      assertThat(files(machine))
          .contains("etc/systemd/system/timers.target.wants/pivm-guests.timer");
      assertThat(machine.resolve("etc/pivm/variables.json"))
          .content()
          .contains("\"manual_changes\": \"keep\"");
      for (String manifest : UPDATES) {
        assertThat(machine.resolve(manifest)).content().contains("\"reboot\": \"never\"");
      }
    }
  }

  @Test
  void updatesOnlyRebootAfterAnAnswerOrOptionThatNamesTheirTime() throws IOException {
    Path machine = machine();
    try (Simulation simulation = Simulation.start(Simulation.Options.standard().withNodes(1))) {
      var node =
          Map.of(
              "PIVM_ENDPOINT", simulation.endpoint(),
              "PIVM_FINGERPRINT", simulation.fingerprint(),
              "PIVM_TOKEN", simulation.token());
      var person = new Terminal(true, true, true, 100, false);
      InProcess.Result setup =
          new InProcess(folder, node, person, "yes\nreboot\n")
              .run("setup", "--root", "machine", "--storage", "local-lvm", "--no-proxmox");
      assertThat(setup.err()).containsSubsequence("Sun 01:00", "Sun 04:00", "Type yes or reboot");
      assertThat(files(machine))
          .contains("etc/systemd/system/timers.target.wants/pivm-hosts.timer");
      for (String manifest : UPDATES) {
        assertThat(machine.resolve(manifest)).content().contains("\"reboot\": \"if-required\"");
      }
    }
    Path hosts =
        Files.writeString(machine.resolve(UPDATES.getFirst()), "{\"schedule\": \"Sat 02:00\"}");
    assertThat(elsewhere().run("setup", "--yes", "--root", "machine", "--enable-timers").err())
        .contains("no node reboots unasked");
    assertThat(elsewhere().run("setup", "--yes", "--root", "machine", "--allow-reboots").err())
        .contains("nodes reboot (Sat 02:00)");
    assertThat(hosts).content().contains("if-required");
  }

  @Test
  void theDoctorNamesStaleUnitsAndFarClocks() throws IOException {
    machine();
    elsewhere().run("setup", "--yes", "--root", "machine");
    try (Simulation ahead = Simulation.start(Simulation.Options.standard().withNodes(1))) {
      ahead.cluster().advance(Duration.ofHours(1));
      Map<String, String> here = new HashMap<>(InProcess.over(ahead));
      here.put("PIVM_SETUP_STATE_DIR", folder.resolve("machine/var/lib/pivm").toString());
      InProcess.Result said = elsewhere().with(here).run("doctor");
      assertThat(said.exit()).isEqualTo(ExitCode.FAILED);
      // the machine that runs this test has no installed units
      assertThat(said.out())
          .contains("pivm setup to fix this", "which affects schedules and maintenance windows");
    }
  }

  @Test
  void theDoctorNamesAStateFolderThatIsOpenToOthers() throws IOException {
    Path open = Files.createDirectory(folder.resolve("state"));
    Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rwxrwxrwx"));
    try (Simulation one = Simulation.start(Simulation.Options.standard().withNodes(1))) {
      Map<String, String> here = InProcess.over(one, "PIVM_SETUP_STATE_DIR", open.toString());
      assertThat(elsewhere().with(here).run("doctor").out().replaceAll("\\s+", " "))
          .contains("state folder WRONG", "can be modified by other users");
    }
  }

  @Test
  void theDoctorSaysWhichAddressAnOpenIdProviderHasToKnow() throws IOException {
    try (Simulation one = Simulation.start(Simulation.Options.standard().withNodes(1))) {
      one.cluster()
          .change(cluster ->
              cluster
                  .settings()
                  .table("/access/domains")
                  .put("sso", new Doc().put("realm", "sso").put("type", "openid")));
      Map<String, String> here = InProcess.over(one);
      assertThat(elsewhere().with(here).run("doctor").out().replaceAll("\\s+", " "))
          .contains("realm sso", "register https://PAGE:PORT/openid as a redirect address");
    }
  }

  @Test
  void aTimerThatTheAgentReplacedWasNotRemovedManually() throws IOException {
    Path machine = machine();
    try (Simulation simulation = Simulation.start(Simulation.Options.standard().withNodes(1))) {
      InProcess pivm = elsewhere().with(InProcess.over(simulation));
      String[] words = {
        "setup", "--yes", "--root", "machine", "--storage", "local-lvm", "--no-proxmox"
      };
      InProcess.Result first = pivm.run(words);
      assertThat(first.exit()).as(first.toString()).isEqualTo(ExitCode.DONE);
      Path link = machine.resolve("etc/systemd/system/timers.target.wants/pivm-drift.timer");
      Files.delete(link);
      assertThat(pivm.run(words).out()).contains("removed manually");

      SafeFile.write(machine.resolve("etc/systemd/system/" + UnitFiles.AGENT + ".service"), "");
      assertThat(pivm.run(words).out())
          .contains("the git agent")
          .doesNotContain("removed manually");
      assertThat(Files.isSymbolicLink(link)).isFalse();
    }
  }
}
