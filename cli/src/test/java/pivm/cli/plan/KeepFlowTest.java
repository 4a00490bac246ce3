package pivm.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.assistant.AssistantTools;
import pivm.cli.InProcess;
import pivm.cli.fixture.Typist;
import pivm.cli.terminal.Terminal;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.datacenter.storage.StorageRows;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.settings.FolderKeys;
import pivm.proxmox.TimeSource;
import pivm.proxmox.json.Json;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.Simulation;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.config.Kind;
import pivm.simulator.state.SimulatedTime;

/** What a person answers in a folder that keeps, and what happens while they think. */
class KeepFlowTest {
  private static final String WIKI = "/nodes/pve-1/lxc/101";
  private static final String CONFIG =
      "arch: amd64\ncores: 1\nhostname: %s\nmemory: 256\nnet0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:0%d,type=veth\nrootfs: local-lvm:vm-10%<d-disk-0,size=1G\nunprivileged: 1\n";

  @TempDir Path folder;
  private Simulation simulation;
  private InProcess pivm;

  @BeforeEach
  void start() throws IOException {
    simulation =
        Simulation.start(
            Simulation.Options.standard(),
            SimulatedCluster.builder()
                .nodes("pve-1")
                .guest(Kind.LXC, 101, "pve-1", CONFIG.formatted("wiki", 1), true)
                .guest(Kind.LXC, 102, "pve-1", CONFIG.formatted("vpn", 2), true),
            SimulatedTime.following(Instant.now(), 300));
    pivm = InProcess.asPerson(folder, simulation);
    typed(ExitCode.DONE, "init --no-git --import --storage local-lvm");
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private void proxmox(String line) {
    String[] words = line.split(" ", -1);
    SimRequest request = SimRequest.of(words[0], words[1]);
    for (int i = 2; i < words.length; i += 2) {
      request = request.with(words[i], words[i + 1]);
    }
    var response = simulation.cluster().handle(request.root());
    assertThat(response.isOk()).as("%s", response.reason()).isTrue();
    simulation.cluster().advance(Duration.ofMinutes(1));
  }

  private String done(String line) {
    InProcess.Result result = pivm.run(line.split(" "));
    assertThat(result.exit()).as("%s: %s", line, result).isEqualTo(ExitCode.DONE);
    return result.screen();
  }

  /** Any further question is declined. */
  private String typed(ExitCode exit, String line, Typist.Line... answers) {
    InProcess.Result result =
        pivm.on(new Terminal(true, true, true, 100, false, true, true))
            .run(new Typist(answers), line.split(" "));

    assertThat(result.exit()).as("%s: %s", line, result).isEqualTo(exit);
    return result.screen();
  }

  private static Typist.Line yes() {
    return new Typist.Line("", "y");
  }

  private String text(ResourceKind<?> kind) throws IOException {
    return Files.readString(folder.resolve(kind.path())).replaceAll("[\\s\"]", "");
  }

  private void assertSettled() {
    assertThat(done("plan --detailed-exitcode")).doesNotContain("in Proxmox");
  }

  @Test
  void aFolderFromAScriptKeepsToo(@TempDir Path other) throws IOException {
    pivm = InProcess.asPerson(other, simulation);
    done("init --no-git --storage local-lvm");
    assertThat(Files.readString(other.resolve("variables.json")))
        .contains("\"manual_changes\": \"keep\"");
  }

  @Test
  void oneAnswerAppliesAnEditAndGivesAReusedVmidAFreshEntry() throws IOException {
    proxmox("POST /cluster/backup id nightly vmid 101,102 storage local schedule 2099-01-01");
    done("guest set wiki backup_job=nightly");
    done("import backup-jobs");
    done("guest set vpn cores=2");
    simulation.cluster().addBackup(101, "local", Duration.ofHours(7));
    proxmox("DELETE " + WIKI + " force 1");
    proxmox("POST /nodes/pve-1/qemu vmid 101 name photos description mine");

    assertThat(typed(ExitCode.DONE, "apply", yes()))
        .contains(
            "Your edits",
            "deleted container 101",
            "new VM 101",
            "guest restore 101 --as next",
            "no differences")
        .doesNotContain("blocked");

    assertThat(text(ResourceKinds.GUESTS))
        .contains("photos")
        .doesNotContain("wiki", "absent", "mine");
    assertThat(text(ResourceKinds.BACKUP_JOBS)).contains("101");
    assertSettled();
  }

  @Test
  void aPurgedGuestLeavesItsJobAndPermissionAndFailsNoOtherImport() throws IOException {
    proxmox("POST /cluster/backup id nightly vmid 101,102 storage local schedule 2099-01-01");
    proxmox("POST /access/users userid eva@pve");
    proxmox("PUT /access/acl path /vms/101 users eva@pve roles PVEVMUser");
    done("import backup-jobs permissions");
    proxmox("DELETE " + WIKI + " force 1 purge 1");
    proxmox("PUT /nodes/pve-1/lxc/102/config memory 448");

    assertThat(typed(ExitCode.PARTLY_DONE, "import wiki vpn")).contains("guest forget 101", "448");
    assertThat(typed(ExitCode.DONE, "apply", yes()))
        .contains("goes from the backup job nightly", "no backup")
        .doesNotContain("left as it is");

    assertThat(text(ResourceKinds.BACKUP_JOBS)).doesNotContain("101");
    assertSettled();
  }

  @Test
  void aDeletedGuestThatPivmMadeIsNotMadeAgain() throws IOException {
    done("guest add 130 type=vm hostname=blog memory=128 storage=local-lvm:1 state=stopped");
    done("apply --yes");
    proxmox("DELETE /nodes/pve-1/qemu/130");
    assertThat(done("status")).contains("1 guest differs", "blog").doesNotContain("locked");
    done("guest set vpn cores=2");

    assertThat(typed(ExitCode.DONE, "apply", yes()))
        .contains("deleted VM 130")
        .doesNotContain("blocked");

    assertThat(text(ResourceKinds.GUESTS)).doesNotContain("blog");
    assertSettled();
  }

  @Test
  void objectsComeChangeAndGo() throws IOException {
    done("import network");
    proxmox("POST /pools poolid lab");
    proxmox("PUT /pools poolid lab vms 101");
    proxmox("POST /storage storage spare type dir path /mnt/spare content iso");
    proxmox("POST /nodes/pve-1/network iface vmbr7 type bridge autostart 1");
    proxmox("PUT /nodes/pve-1/network");
    typed(ExitCode.DONE, "apply", yes());
    assertThat(text(ResourceKinds.GUESTS)).contains("pool:lab");
    assertThat(text(ResourceKinds.NETWORK)).contains("vmbr7");
    assertSettled();

    done("storage set spare content=iso,snippets");
    proxmox("PUT /storage/spare content iso,vztmpl");
    proxmox("PUT /nodes/pve-1/network/vmbr7 type bridge autostart 0");
    proxmox("PUT /nodes/pve-1/network");
    typed(ExitCode.DONE, "import", yes());
    assertThat(text(ResourceKinds.of(StorageRows.STORAGES))).contains("iso,snippets,vztmpl");
    done("apply --yes");

    proxmox("DELETE /storage/spare");
    proxmox("DELETE /nodes/pve-1/network/vmbr7");
    proxmox("PUT /nodes/pve-1/network");
    typed(ExitCode.DONE, "apply", yes());
    assertThat(text(ResourceKinds.NETWORK) + text(ResourceKinds.of(StorageRows.STORAGES)))
        .doesNotContain("vmbr7", "spare");
    assertSettled();
  }

  @Test
  void whatEntriesDeclareElsewhereFollowsToo() throws IOException {
    SafeFile.write(
        folder.resolve(ResourceKinds.NETWORK.path()),
        "{\"nodes\": {\"pve-1\": {\"dns\": {\"search\": \"lab\", \"servers\": [\"10.0.0.1\"]}}}}");
    proxmox("PUT /nodes/pve-1/dns search lab dns1 10.0.0.1");
    proxmox("POST /cluster/ha/resources sid ct:101");
    proxmox("POST /cluster/ha/resources sid ct:102");
    proxmox(
        "POST /cluster/ha/rules rule home type node-affinity nodes pve-1 resources ct:101,ct:102");
    done("apply --yes");
    done("guest set wiki ha.rules=home");
    done("import ha");
    assertThat(text(ResourceKinds.GUESTS)).contains("state:started", "home");
    assertSettled();

    proxmox("PUT /nodes/pve-1/dns search lab dns1 10.0.0.2 dns2 10.0.0.3");
    proxmox("PUT /cluster/ha/rules/home type node-affinity resources ct:102");
    done("apply --yes");

    assertThat(text(ResourceKinds.GUESTS)).doesNotContain("home");
    assertThat(text(ResourceKinds.NETWORK)).contains("10.0.0.2,10.0.0.3");
    assertSettled();
  }

  @Test
  void aGuestThatLeftItsJobOrWasShutDownIsNotKeptUnasked() throws IOException {
    proxmox("POST /cluster/backup id nightly vmid 101,102 storage local schedule 2099-01-01");
    done("guest set wiki backup_job=nightly");
    done("import backup-jobs");
    proxmox("PUT /cluster/backup/nightly vmid 102");
    proxmox("POST /nodes/pve-1/lxc/102/status/shutdown");

    assertThat(done("apply --yes")).contains("pivm import 102 backup-job/nightly");
    typed(ExitCode.DONE, "apply", yes());
    assertThat(text(ResourceKinds.GUESTS)).contains("nightly", "stopped");
    done("import backup-job/nightly");
    assertSettled();
  }

  @Test
  void theNamesInAnAnswerKeepWhatIsOnlyImportedByName() throws IOException {
    String job = "backup-0a1b2c3d-4e5f";
    proxmox("POST /cluster/backup id " + job + " vmid 101,102 storage local schedule 2099-01-01");
    done("import backup-jobs");
    done("guest set vpn cores=2");
    proxmox("PUT /cluster/backup/" + job + " vmid 102");
    proxmox("POST /nodes/pve-1/qemu vmid 130 name photos args -no-hpet");
    simulation.cluster().addRawLine(101, "lxc.cgroup2.devices.allow: c 10:200 rwm");

    assertThat(
            typed(
                ExitCode.DONE,
                "apply",
                new Typist.Line("", "y fotos"),
                new Typist.Line("", "y photos backup-0a1b2c3d")))
        .contains("(args: -no-hpet)", "\"y 101 130 backup-0a1b2c3d\"", "fotos is none of these");
    assertThat(text(ResourceKinds.GUESTS)).contains("-no-hpet").doesNotContain("10:200");
    assertThat(text(ResourceKinds.BACKUP_JOBS)).doesNotContain("101");

    done("guest set vpn cores=3");
    typed(ExitCode.UNCONFIRMED, "apply", new Typist.Line("", "wiki"), new Typist.Line("", "n"));
    assertThat(done("plan")).contains("cores 2 → 3");
    done("guest set vpn cores=2");
    typed(ExitCode.DONE, "import", yes(), yes());
    typed(ExitCode.DONE, "apply", new Typist.Line("", "no thanks"));
    assertThat(text(ResourceKinds.GUESTS)).doesNotContain("10:200");

    typed(ExitCode.DONE, "import", new Typist.Line("", "101"));
    assertThat(text(ResourceKinds.GUESTS)).contains("10:200");
    assertSettled();
  }

  @Test
  void aNewNameAndTheStartOfARandomIdWorkAtOnce() throws IOException {
    proxmox("POST /cluster/backup id backup-0a1b2c3d-4e5f vmid 102 storage local schedule sat");
    simulation
        .cluster()
        .handle(SimRequest.of("PUT", WIKI + "/config").with("hostname", "docs").root());
    simulation.cluster().change(cluster -> cluster.statistics().update());
    simulation
        .cluster()
        .handle(SimRequest.of("PUT", WIKI + "/config").with("hostname", "media").root());

    done("guest set media cores=2 --apply --yes");
    done("backup-job set backup-0a1b2c3d vmid=+101 --apply --yes");

    assertThat(text(ResourceKinds.GUESTS)).contains("cores:2");
    assertThat(text(ResourceKinds.BACKUP_JOBS)).contains("101,102");
  }

  @Test
  void aJobThatHasLostAPurgedGuestIsNotWeakerWhenItsVmidIsReused() throws IOException {
    proxmox("POST /cluster/backup id nightly vmid 101,102 storage local schedule 2099-01-01");
    done("import backup-jobs");
    proxmox("DELETE " + WIKI + " force 1 purge 1");
    proxmox("POST /nodes/pve-1/qemu vmid 101 name photos");

    assertThat(typed(ExitCode.DONE, "import", yes())).doesNotContain("weaken");

    assertThat(text(ResourceKinds.BACKUP_JOBS)).doesNotContain("101");
    assertSettled();
  }

  @Test
  void theFirstPermissionIsReportedUntilItIsImported() throws IOException {
    proxmox("POST /access/users userid eva@pve");
    done("import users");
    SafeFile.write(folder.resolve("cluster/permissions.json"), "{\"promises\": []}");
    proxmox("PUT /access/acl path /vms/101 users eva@pve roles PVEVMUser");

    done("apply --yes");
    assertThat(done("apply --yes")).contains("pivm import permission/eva@pve:/vms/101");
    done("import permission/eva@pve:/vms/101");
    assertThat(done("apply --yes")).doesNotContain("eva@pve");
  }

  @Test
  void whatNoEntryDeclaresYetIsSeenToo() throws IOException {
    done("guest add 130 type=vm hostname=blog memory=128 storage=local-lvm:1 state=running");
    proxmox("POST /cluster/backup id nightly vmid 101 storage local schedule 2099-01-01");
    done("apply --yes");
    proxmox("PUT /nodes/pve-1/qemu/130/config onboot 1 vga qxl description private");
    proxmox("PUT /cluster/backup/nightly prune-backups keep-daily=1 compress zstd");
    proxmox("PUT /storage/local max-protected-backups 7");
    simulation.cluster().addRawLine(102, "lxc.cgroup2.devices.allow: c 10:200 rwm");

    assertThat(done("apply --yes"))
        .contains("keep-daily=1", "10:200")
        .doesNotContain("private", "waits");
    assertThat(
            text(ResourceKinds.GUESTS)
                + text(ResourceKinds.BACKUP_JOBS)
                + text(ResourceKinds.of(StorageRows.STORAGES)))
        .contains("onboot:1", "qxl", "zstd", "max-protected-backups:7")
        .doesNotContain("keep-daily", "10:200");

    done("import vpn backup-job/nightly");
    assertThat(text(ResourceKinds.GUESTS) + text(ResourceKinds.BACKUP_JOBS))
        .contains("keep-daily", "10:200");
  }

  @Test
  void eachConflictCanHaveItsOwnAnswer() throws IOException {
    done("guest set wiki cores=2 memory=320");
    proxmox("PUT " + WIKI + "/config cores 3 memory 448");

    typed(
        ExitCode.DONE,
        "apply",
        new Typist.Line("", "pick"),
        new Typist.Line("", "revert"),
        new Typist.Line("", "keep"),
        yes());

    assertThat(text(ResourceKinds.GUESTS)).contains("cores:2", "memory:448");
    assertSettled();
  }

  @Test
  void whatChangesDuringTheQuestionIsNeitherLostNorWritten() throws IOException {
    proxmox("PUT " + WIKI + "/config cores 3 memory 448 cpuunits 77");

    String screen =
        typed(
            ExitCode.PARTLY_DONE,
            "apply",
            new Typist.Line(
                "",
                () -> {
                  done("guest set wiki cores=2");
                  proxmox("PUT " + WIKI + "/config memory 576");
                  return "y";
                }));

    assertThat(screen).startsWith("3 changes in Proxmox to keep").contains("in the meantime");
    assertThat(text(ResourceKinds.GUESTS))
        .contains("cores:2", "cpuunits:77")
        .doesNotContain("448", "576");
    assertThat(done("plan"))
        .contains("256 → 576 MiB", "cores is 3 in Proxmox and 2 in the manifest");
  }

  @Test
  void anUndoAndAHoldLeaveWhatWasKept() throws IOException {
    done("guest hold vpn");
    done("guest set wiki tags=mine");
    proxmox("PUT " + WIKI + "/config memory 448");
    proxmox("PUT /nodes/pve-1/lxc/102/config memory 576");
    done("apply --yes");
    done("undo --yes");

    assertThat(text(ResourceKinds.GUESTS)).contains("448", "576").doesNotContain("mine");
    assertSettled();
    assertThat(pivm.run("status").screen()).containsIgnoringCase("hold");
  }

  @Test
  void anEntryThatOthersNeedStaysAndTheRestIsWritten() throws IOException {
    done("guest set vpn needs=wiki");
    proxmox("DELETE " + WIKI + " force 1");
    proxmox("PUT /nodes/pve-1/lxc/102/config memory 576");

    assertThat(typed(ExitCode.PARTLY_DONE, "apply", yes())).contains("Not written: lxc 101 wiki");

    assertThat(text(ResourceKinds.GUESTS)).contains("hostname:wiki", "576");
  }

  @Test
  void aDeletedGuestIsOnlyBlockedIfNoApplyOffersToRemoveItsEntry() throws InterruptedException {
    proxmox("DELETE " + WIKI + " force 1");
    assertThat(pivm.run("status").out()).contains("Differs").doesNotContain("Blocked");
    var workspace = new Workspace(folder, folder, folder, pivm.environment(), Map.of(), _ -> {});
    try (var tools = new AssistantTools(workspace, "test", TimeSource.system())) {
      assertThat(tools.call("gemini-cli", "cluster_status", Json.object().build()).text())
          .contains("1 differs")
          .doesNotContain("blocked");
    }

    done("config set " + FolderKeys.MANUAL_CHANGES.path() + "=revert");
    assertThat(pivm.run("status").out()).contains("Blocked");
  }
}
