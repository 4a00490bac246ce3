package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.simulator.Seeding;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.config.Kind;
import pivm.simulator.state.Access;
import pivm.simulator.state.Guest;
import pivm.simulator.state.NodeFiles;
import pivm.simulator.state.User;

/** The folders and devices of nodes, as seen from a machine with the API and a root shell. */
class NodePathsTest extends GuestFilesScene {
  private static final String STICK =
      "lxc.mount.entry: /dev/ttyUSB0 dev/ttyUSB0 none bind,create=file";

  @BeforeEach
  void leaveTheNode() throws IOException {
    withTokenOnly();
    environment.put("PIVM_SIMULATOR", String.valueOf(simulation.offerRoot(folder.resolve("sim"))));
  }

  private void on(String node, Consumer<NodeFiles> change) {
    simulation.cluster().change(cluster -> change.accept(new NodeFiles(cluster, node)));
  }

  private void running(String lines) {
    simulation
        .cluster()
        .addGuest(
            Kind.LXC,
            210,
            "pve-1",
            "hostname: media\nonboot: 1\nmemory: 128\nrootfs: ceph:vm-210-disk-0,size=1G\n"
                + lines
                + "\n",
            true);
  }

  private void runningVm(int vmid, String lines) {
    simulation
        .cluster()
        .addGuest(
            Kind.QEMU,
            vmid,
            "pve-1",
            "name: vm-%d\nmemory: 128\nscsi0: ceph:vm-%1$d-disk-0,size=1G\n%s\n"
                .formatted(vmid, lines),
            true);
  }

  private String run(String line) {
    return said(line.split(" ", -1));
  }

  private void assertRefused(String line, String reason) {
    String before = guest(210, one -> one.config().text());
    assertThat(run(line + " --yes")).contains(reason).doesNotContain("--confirm");
    assertThat(this.<String>guest(210, one -> one.config().text())).isEqualTo(before);
    assertThat(this.<Boolean>guest(210, Guest::isRunning)).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          mp0=/srv/medai,mp=/media | /srv/medai doesn't exist on pve-1
          mp1=/srv/medai,mp=/more,shared=1 | /srv/medai doesn't exist on pve-1
          dev0=/dev/ttyUBS0 | /dev/ttyUBS0 doesn't exist on pve-1
          dev1=/dev/net | /dev/net is not a device on pve-1
          lxc=lxc.mount.entry: /srv/medai media none bind | /srv/medai doesn't exist on pve-1
          """)
  void aTypingErrorNeverStopsAContainer(String setting, String reason) {
    running("mp0: /srv/media,mp=/media\ndev0: /dev/ttyUSB0");
    done("import", "210");
    done("guest", "set", "210", "restart=allowed", setting);
    assertRefused("apply --via cli", reason);
  }

  @Test
  void aContainerWhoseRawMountIsGoneOnlyRestartsWithoutThatLine() {
    running(STICK);
    done("import", "210");
    done("sim", "fault", "missing-path", "pve-1:/dev/ttyUSB0");
    assertRefused("guest reboot 210", "/dev/ttyUSB0 doesn't exist on pve-1");
    assertThat(run("health")).contains("wouldn't start again: /dev/ttyUSB0");
    assertThat(run("health --power-cut")).contains("/dev/ttyUSB0 doesn't exist");
    done("guest", "set", "210", "restart=allowed", "lxc=[]");
    done("apply", "--yes", "--via", "cli");
    assertThat(value("lxc.mount.entry")).isEmpty();
  }

  @Test
  void aContainerWhoseFolderIsGoneIsRestoredButNotStarted() {
    running("mp0: /srv/media,mp=/media");
    done("guest", "backup", "210", "--yes");
    done("sim", "fault", "missing-path", "pve-1:/srv/media");
    assertRefused("guest restore 210 --start --via cli", "/srv/media doesn't exist on pve-1");
    done("guest", "restore", "210", "--yes", "--via", "cli");
    assertThat(value("mp0")).startsWith("/srv/media");
  }

  @Test
  void aRollbackSaysThatAContainerWhoseRawMountIsGoneStaysStopped() {
    running(STICK);
    done("snapshot", "210", "one", "--yes");
    done("sim", "fault", "missing-path", "pve-1:/dev/ttyUSB0");
    assertThat(run("rollback 210 --to one --dry-run"))
        .contains("stays stopped, because", "/dev/ttyUSB0 doesn't exist");
  }

  @Test
  void aCloneIsNotMadeToRunWithARawMountThatIsGone() {
    running(STICK);
    done("guest", "shutdown", "210", "--yes");
    on("pve-1", files -> files.remove("/dev/ttyUSB0"));
    assertThat(run("guest clone 210 copy state=running --yes"))
        .contains("/dev/ttyUSB0 doesn't exist")
        .doesNotContain("✓");
  }

  @Test
  void aRestoreNamesTheMissingFolderOfItsBackup() {
    running("mp0: /srv/media,mp=/media");
    done("guest", "backup", "210", "--yes");
    guest(210, one -> one.config().remove("mp0") != null);
    on("pve-1", files -> files.remove("/srv/media"));
    assertRefused("guest restore 210 --start --via cli", "/srv/media doesn't exist on pve-1");
    assertThat(run("guest restore 210 --via cli"))
        .contains("unable to start", "/srv/media doesn't exist on pve-1");
  }

  @Test
  void withoutAShellThePlanSaysWhatIsUncheckedAndStatusFindsTheCause() {
    running("mp0: /srv/media,mp=/media");
    done("import", "210");
    on("pve-1", files -> files.remove("/srv/media"));
    String shell = Objects.requireNonNull(environment.remove("PIVM_SIMULATOR"));
    String unchecked = "only starts if pve-1 has /srv/media (mp0)";
    assertThat(run("guest reboot 210")).contains(unchecked);
    done("guest", "shutdown", "210", "--yes");
    assertThat(run("guest start 210 --yes"))
        .contains("startup for container '210' failed", unchecked);
    assertThat(run("status")).contains(unchecked);
    environment.put("PIVM_SIMULATOR", shell);
    assertThat(run("status")).contains("it can't start: /srv/media doesn't exist on pve-1");
  }

  @Test
  void aFailedStartOnlyBlamesAFolderThatIsMissing() {
    running("mp0: /srv/media,mp=/media\nlxc.hook.pre-start: /root/mount.sh");
    done("guest", "shutdown", "210", "--yes");
    done("sim", "fault", "no-start", "210");
    assertThat(run("guest start 210 --yes"))
        .contains("210/start failed")
        .doesNotContain("/srv/media");
    on("pve-1", files -> files.remove("/srv/media"));
    assertThat(run("guest start 210 --yes"))
        .contains("210/start failed", "/srv/media doesn't exist");
    assertThat(run("status")).contains("/srv/media doesn't exist");
  }

  @ParameterizedTest
  @ValueSource(strings = {STICK, STICK + ",optional"})
  void aContainerIsNotMovedAwayFromItsStick(String line) {
    running(line);
    assertRefused("guest migrate 210 pve-2", "/dev/ttyUSB0");
    assertThat(run("node drain pve-1 --dry-run")).contains("/dev/ttyUSB0", "--shutdown 210");
    environment.remove("PIVM_SIMULATOR");
    String doubt = "it needs /dev/ttyUSB0 (lxc.mount.entry), which pve-";
    assertThat(run("guest migrate 210 pve-2")).contains(doubt);
    assertThat(run("node reboot pve-1 --dry-run")).contains(doubt);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          pve-1 | mp0=/srv/docs,mp=/docs
          pve-2 | mp0=/srv/docs,mp=/docs
          pve-1 | lxc=lxc.mount.entry: /srv/docs docs none bind,optional
          pve-2 | lxc=lxc.mount.entry: /srv/docs docs none bind,optional
          """)
  void aNewContainerGoesWhereItsFolderIs(String node, String setting) {
    done("sim", "fault", "new-path", node + ":/srv/docs");
    done(
        "guest",
        "add",
        "210",
        "type=lxc",
        "hostname=docs",
        "state=running",
        "template=local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst",
        setting);
    done("apply", "--yes", "--via", "cli");
    assertThat(this.<String>guest(210, Guest::node)).isEqualTo(node);
  }

  @Test
  void aContainerWaitsForTheScriptThatMakesItsFolder() throws IOException {
    container("'options': {'mp0': '/srv/docs,mp=/docs'}");
    done("node-script", "add", "pve-1/docs", "text=mkdir -p /srv/docs");
    assertThat(
            InProcess.in(folder)
                .with(environment)
                .confirmed("apply", "--yes", "--via", "cli")
                .out())
        .contains("Verified");
    assertInSync();
  }

  @Test
  void aNewStorageDoesNotHideAMissingDevice() throws IOException {
    container("'options': {'dev0': '/dev/dri/card7'}");
    done("storage", "add", "spare", "type=dir", "path=/srv/spare", "content=iso");
    assertThat(InProcess.in(folder).with(environment).run("plan", "--via", "cli").out())
        .contains("/dev/dri/card7 doesn't exist");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /dev/sda | pve-1 itself has a file system
          /dev/sdb | scsi1 of vm 211
          /dev/sdc | that is also its scsi1
          /dev/sdx | /dev/sdx doesn't exist on pve-1
          ceph:vm-210-disk-7 | pve-1 has no such volume
          """)
  void aVmGetsNoDiskThatIsMissingOrInUse(String disk, String reason) {
    runningVm(210, "scsi1: /dev/disk/by-id/ata-SIMULATED_SIM1C,backup=0");
    runningVm(211, "scsi1: /dev/disk/by-id/ata-SIMULATED_SIM1B");
    done("import", "210");
    done("guest", "set", "210", "scsi3=" + disk);
    assertRefused("apply --via cli", reason);
  }

  @Test
  void aFreeDiskIsPassedWithItsSize() {
    runningVm(210, "");
    done("import", "210");
    done("guest", "set", "210", "scsi3=/dev/sdb");
    done("apply", "--yes", "--via", "cli");
    assertThat(value("scsi3")).isEqualTo("/dev/sdb,size=1000G");
    assertInSync();
  }

  @ParameterizedTest
  @ValueSource(ints = {210, 777})
  void aNewVmIsNotPlannedWithPastedVolumes(int owner) throws IOException {
    vm("'options': {'scsi1': 'local-lvm:vm-" + owner + "-disk-1,size=64G'}");
    assertThat(run("plan")).contains("pve-1 has no such volume");
  }

  @Test
  void aRunningVmIsNotMovedToABridgeWithASmallerMtu() {
    simulation
        .cluster()
        .handle(
            SimRequest.of("PUT", "/nodes/pve-2/network/vmbr0")
                .root()
                .with("type", "bridge")
                .with("mtu", "1400"));
    simulation.cluster().handle(SimRequest.of("PUT", "/nodes/pve-2/network").root());
    simulation.cluster().advance(Duration.ofMinutes(1));
    runningVm(210, "net0: virtio=BC:24:11:00:02:10,bridge=vmbr0");
    assertRefused("guest migrate 210 pve-2", "MTU of 1500, but vmbr0 on pve-2 only takes 1400");
    done("guest", "shutdown", "210", "--yes");
    done("guest", "migrate", "210", "pve-2", "--yes");
  }

  @Test
  void aFailedMoveDoesNotSayThatItsVmKeepsRunning() {
    runningVm(210, "");
    done("sim", "fault", "no-start", "210");
    assertThat(run("guest migrate 210 pve-2 --yes")).contains("failed while moving to pve-2:");
  }

  @Test
  void aSnippetThatTheTokenCannotListIsLookedForOrNamed() {
    runningVm(210, "");
    simulation
        .cluster()
        .change(all -> {
          all.access()
              .addUser("ops@pve")
              .tokens()
              .put("t", new User.Token("secret", false, 0, null));
          for (String role :
              List.of("PVEVMAdmin", "PVEDatastoreUser", "PVEAuditor", "PVEPoolAdmin")) {
            all.access().grant(new Access.Entry("/", "user", "ops@pve", role, true));
          }
        });
    environment.put("PIVM_TOKEN", "ops@pve!t=secret");
    done("import", "210");
    done(
        "guest",
        "set",
        "210",
        "restart=allowed",
        "cloud_init.enable=true",
        "cloud_init.cicustom=vendor=local:snippets/v.yaml");
    assertRefused("apply", "v.yaml (cicustom) is missing on pve-1");
    simulation
        .cluster()
        .change(
            all -> Seeding.putSnippet(all, "pve-1", "local:snippets/v.yaml", "#cloud-config\n"));
    assertThat(run("plan")).doesNotContain("(cicustom)");
    environment.remove("PIVM_SIMULATOR");
    assertThat(run("plan")).contains("v.yaml (cicustom), which PIVM can't check");
  }

  @Test
  void aFileServersHookLeavesItsOwnShare() throws IOException {
    running("net0: name=eth0,bridge=vmbr0,ip=10.213.8.5/24");
    runningVm(211, "onboot: 1\nhookscript: shared:snippets/h.sh");
    simulation
        .cluster()
        .change(all -> {
          all.storages().get("shared").options().put("content", "images,rootdir,snippets");
          Seeding.putSnippet(all, "pve-1", "shared:snippets/h.sh", "#!/bin/sh\n");
        });
    done("import", "210");
    simulation
        .cluster()
        .change(all ->
            Objects.requireNonNull(all.findGuest(210))
                .config()
                .put("hookscript", "shared:snippets/h.sh"));
    assertRefused("guest reboot 210", "this guest serves itself");
    assertThat(run("health --power-cut"))
        .contains("this guest serves itself")
        .containsPattern("vm-211[^.]*served by a guest that stays down");
    write("h.sh", "#!/bin/sh\n");
    done("guest", "set", "210", "hook=h.sh");
    done("apply", "--yes", "--via", "cli");
    assertThat(value("hookscript")).startsWith("local:");
  }

  @Test
  void aRemovalPromisesNoStartThatAMissingFolderPrevents() {
    running("mp0: /srv/media,mp=/media");
    assertThat(run("guest remove 210")).contains("started again if the backup fails");
    on("pve-1", files -> files.remove("/srv/media"));
    assertThat(run("guest remove 210"))
        .contains("stays off if the backup fails, because /srv/media doesn't exist");
  }

  @Test
  void aVmIsNotRestartedWithoutTheFolderOfItsMapping() {
    on("pve-1", files -> files.make("/srv/share"));
    done("directory-mapping", "add", "share", "map=node=pve-1,path=/srv/share");
    done("apply", "--yes");
    runningVm(210, "virtiofs0: share");
    assertThat(run("guest reboot 210 --dry-run")).doesNotContain("/srv/share");
    on("pve-1", files -> files.remove("/srv/share"));
    assertRefused("guest reboot 210", "/srv/share doesn't exist on pve-1");
  }
}
