package pivm.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.fixture.RestoreScene;
import pivm.engine.testing.ShortWaits;
import pivm.simulator.config.Kind;
import pivm.simulator.shape.Shape;
import pivm.simulator.state.Guest;

/** A VM with a volume of Kubernetes, which moves such volumes between VMs. */
class ForeignVolumesTest {
  private static final String VOLUME = "local-lvm:vm-9999-pv-db";
  private static final String DECLARED = ", 'options': {'scsi1': '" + VOLUME + ",backup=0'}";

  private RestoreScene scene;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    scene = new RestoreScene(Shape.SINGLE, folder);
    // The nightly job must not run in the middle of a test.
    scene.api("PUT", "/cluster/backup/nightly", "schedule=2099-01-01");
    scene
        .simulation
        .cluster()
        .addGuest(
            Kind.QEMU,
            200,
            "pve-1",
            "name: work-200\nscsi0: local-lvm:vm-200-disk-0,size=4G\nscsi1: "
                + VOLUME
                + ",backup=0,size=1G\n",
            true);
  }

  @AfterEach
  void stop() {
    scene.close();
  }

  private static String entry(int vmid, String fields) {
    return "{'type': 'vm', 'vmid': %d, 'hostname': 'work-%<d', 'storage': 'local-lvm:4'%s}"
        .formatted(vmid, fields)
        .replace('\'', '"');
  }

  private void declare(String fields) throws IOException {
    scene.declare("[" + entry(200, fields) + "]");
  }

  /** Returns the question and the run. */
  private String approved(String line) {
    String plan = scene.run(line);
    return plan + scene.run(RestoreScene.confirming(line, plan));
  }

  private void detach() {
    scene.api("PUT", "/nodes/pve-1/qemu/200/config", "delete=scsi1");
  }

  private void moveToAnotherVm() {
    detach();
    scene.set(Shape.VM, "scsi1", VOLUME);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", DECLARED})
  void aRecreatedVmGetsItBackUnderItsName(String fields) throws IOException {
    declare(fields);
    assertThat(approved("guest recreate 200"))
        .contains("under that name")
        .doesNotContain("t loses")
        .endsWith("exit DONE");
    assertThat(scene.config(200)).contains("scsi1: " + VOLUME + ",backup=0");
  }

  @Test
  @ShortWaits
  void anInterruptedRecreationRemembersIt() throws IOException {
    declare("");
    String line = RestoreScene.confirming("guest recreate 200", scene.run("guest recreate 200"));
    assertThat(
            scene.killed(
                line, call -> call.method().equals("POST") && call.path().endsWith("/qemu")))
        .isTrue();
    assertThat(scene.run("resume --yes")).endsWith("exit DONE");
    assertThat(scene.config(200)).contains(VOLUME);
  }

  @Test
  void noRouteAttachesItWhileAnotherVmRunsOnIt() throws IOException {
    declare(DECLARED);
    scene.run("snapshot 200 before --yes");
    moveToAnotherVm();
    for (String line : new String[] {"apply", "guest recreate 200", "rollback 200 --to before"}) {
      assertThat(scene.run(line + " --yes"))
          .contains("scsi1 of vm 100 db")
          .doesNotContain("--confirm", "exit DONE");
      assertThat(scene.<Boolean>guest(200, guest -> guest.config().has("scsi1"))).isFalse();
      assertThat(scene.<Boolean>guest(200, Guest::isRunning)).isTrue();
    }
  }

  @Test
  void anUndoDoesNotTakeItBack() throws IOException {
    declare(", 'options': {'scsi1': null}");
    assertThat(approved("apply --yes")).endsWith("exit DONE");
    scene.set(Shape.VM, "scsi1", VOLUME);
    scene.run("undo --yes");
    assertThat(scene.<Boolean>guest(200, guest -> guest.config().has("scsi1"))).isFalse();
  }

  @Test
  void twoEntriesShareItAfterAnApproval() throws IOException {
    scene.declare(
        "[" + entry(200, DECLARED) + "," + entry(201, DECLARED + ", 'state': 'running'") + "]");
    assertThat(approved("apply --yes")).contains("two writers").endsWith("exit DONE");
    assertThat(scene.config(201)).contains(VOLUME);
  }

  @Test
  void aPassedThroughDiskCountsToo() throws IOException {
    scene.set(Shape.VM, "scsi2", "/dev/sdb");
    declare(", 'options': {'scsi2': '/dev/sdb'}");
    assertThat(scene.run("plan --json")).contains("scsi2 of vm 100 db");
    scene.set(200, "scsi2", "/dev/sdb");
    assertThat(scene.run("health")).contains("also writes to /dev/sdb");
  }

  @Test
  void anImportLeavesItToItsTool() {
    assertThat(scene.run("import 200")).contains("the entry ignores it");
    moveToAnotherVm();
    assertThat(scene.run("plan --detailed-exitcode")).endsWith("exit DONE");
  }

  @Test
  void itIsNeitherRenamedNorCopiedUnasked() throws IOException {
    scene.api("PUT", "/storage/local", "content=images");
    assertThat(scene.run("guest move-disk 200 scsi1 local --yes"))
        .contains("another owner's volume", "--confirm");
    declare(", 'state': 'template', 'snapshot': 'unavailable-accepted'");
    assertThat(scene.run("plan")).contains("would rename");
  }

  @Test
  void aRestoreAttachesItAgain() {
    scene.run("guest backup 200 --yes");
    assertThat(approved("guest restore 200"))
        .contains("is kept with its present data")
        .endsWith("exit DONE");
    assertThat(scene.config(200)).contains("scsi1: " + VOLUME);
  }

  @Test
  void anIdleOneIsNoOrphan() {
    detach();
    assertThat(scene.run("storages local-lvm"))
        .contains("made by another tool")
        .doesNotContain("orphaned");
    assertThat(scene.run("volume delete " + VOLUME)).contains("may still need it");
  }

  @Test
  void aVmIsNotDestroyedIfItsVolumeCouldNotBeAttachedAgain() throws IOException {
    declare("");
    scene
        .simulation
        .cluster()
        .change(cluster -> {
          var privileges =
              new TreeSet<>(Objects.requireNonNull(cluster.access().roles().get("PIVM")));
          privileges.remove("Datastore.Audit");
          cluster.access().roles().put("PIVM", privileges);
        });
    assertThat(scene.run("guest recreate 200"))
        .contains("Datastore.Audit on /storage/local-lvm")
        .contains(VOLUME + " again needs")
        .doesNotContain("--confirm");
  }

  @Test
  void itDoesNotTurnTheWayBackIntoACopy() throws IOException {
    declare("");
    String run = scene.run("guest backup 200 --yes").replaceFirst(".* Run (\\S+):.*", "$1");
    assertThat(scene.run("history " + run))
        .contains("pivm guest restore 200 --backup")
        .doesNotContain("as a copy");
  }

  @Test
  void oneThatItsStorageCannotListIsNotTakenForMissing() throws IOException {
    scene.api("POST", "/storage", "storage=ctdata", "type=dir", "path=/mnt/ct", "content=rootdir");
    scene.declare(
        """
        [{"type": "lxc", "vmid": 201, "hostname": "files", "storage": "local-lvm:4",
          "template": "EXISTING", "options": {"mp0": "ctdata:9999/vm-9999-disk-0.raw,mp=/data"}}]
        """);
    scene
        .simulation
        .cluster()
        .addGuest(
            Kind.LXC,
            201,
            "pve-1",
            "hostname: files\nrootfs: local-lvm:vm-201-disk-0,size=4G\n",
            false);
    assertThat(scene.run("plan")).contains("ctdata:9999/").doesNotContain("has no such volume");

    scene.api("PUT", "/storage/ctdata", "content=rootdir,images");
    assertThat(scene.run("plan")).contains("has no such volume");
  }

  @Test
  void aSnapshotThatReleasesItDoesNotShiftTheVolumeThatARunDeletes() throws IOException {
    declare(", 'options': {'scsi2': 'local-lvm:1'}");
    assertThat(scene.run("apply 200 --yes")).endsWith("exit DONE");
    detach();
    declare(", 'options': {'scsi2': null, 'unused0': null}");

    assertThat(approved("apply 200")).contains(VOLUME + " back as unused").endsWith("exit DONE");
    assertThat(scene.config(200)).contains("unused1: " + VOLUME).doesNotContain("vm-200-disk-1");
  }
}
