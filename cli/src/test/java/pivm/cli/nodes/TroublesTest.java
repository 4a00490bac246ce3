package pivm.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.fixture.RestoreScene;
import pivm.cli.fixture.Webhook;
import pivm.engine.ExitCode;
import pivm.engine.model.settings.NotificationKeys;
import pivm.simulator.fault.Fault;
import pivm.simulator.fault.Faults;
import pivm.simulator.shape.Shape;
import pivm.simulator.state.ApiError;
import pivm.simulator.state.Cluster;

/** Each trouble is named with its cause, and is gone once it is mended. */
class TroublesTest {
  private RestoreScene scene;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    scene = new RestoreScene(Shape.HOMELAB, folder, "Sys.Modify");
  }

  @AfterEach
  void stop() {
    scene.close();
  }

  private void change(Consumer<Cluster> change) {
    scene.simulation.cluster().change(change);
  }

  private void task(String path, String... parameters) {
    scene.api("POST", "/nodes/pve-1" + path, parameters);
    while (scene
        .simulation
        .cluster()
        .<Boolean>with(cluster -> !cluster.tasks().running().isEmpty())) {
      scene.simulation.cluster().advance(Duration.ofSeconds(1));
    }
    // The list of guests lags behind.
    scene.simulation.cluster().advance(Duration.ofSeconds(15));
  }

  private void isNamed(String... words) {
    assertThat(scene.run("status")).contains(words);
    assertThat(scene.run("health")).contains(words).endsWith("exit DIFFERENCES");
  }

  private void nothingIsBroken() {
    assertThat(scene.run("status"))
        .doesNotContainIgnoringCase("broken")
        .doesNotContain("Not checked");
    assertThat(scene.run("metrics")).contains("pivm_broken 0");
  }

  @Test
  void aFailedBackupStaysUntilEachGuestIsSavedThere() {
    nothingIsBroken();
    change(cluster -> cluster.storages().get("local").space("pve-1").full(true));
    task("/vzdump", "vmid=101,104", "storage=local");
    change(cluster -> cluster.storages().get("local").space("pve-1").full(false));

    isNamed("backup to local", "for wiki, ", "No space left on device");
    assertThat(scene.run("metrics")).contains("pivm_broken 1");
    assertThat(scene.run("backups")).contains("No space left").endsWith("exit DIFFERENCES");
    assertThat(scene.run("guest show wiki")).contains("The backup to local failed");
    String id = scene.run("status").replaceFirst(".*Next: pivm task show (\\w+).*", "$1");
    assertThat(scene.run("tasks --failed")).contains(id, "job errors");
    assertThat(scene.run("task show " + id.substring(0, 4)))
        .contains("ERROR: Backup of VM 104 failed");

    task("/vzdump", "vmid=104", "storage=local");
    isNamed("for wiki: ");
    task("/vzdump", "vmid=101", "storage=local");
    nothingIsBroken();
  }

  @Test
  void aJobThatNeverBeganIsNotClearedByAnotherGuestsBackup() {
    change(cluster ->
        cluster
            .tasks()
            .start(
                "pve-1",
                "vzdump",
                "",
                "root@pam",
                _ -> {
                  throw ApiError.die("could not activate storage 'tank': it is not online");
                }));
    scene.simulation.cluster().advance(Duration.ofMinutes(5));
    task("/vzdump", "vmid=101,104", "storage=tank");
    isNamed("backup to tank", "not online");
    assertThat(scene.run("guest show wiki")).doesNotContain("not online");
    task("/vzdump", "all=1", "storage=tank");
    nothingIsBroken();
  }

  @Test
  void aFailedStartIsExplainedOnceByItsMissingIso() {
    task("/qemu/100/status/stop");
    scene.set(100, "ide0", "local:iso/gone.iso,media=cdrom");
    task("/qemu/100/status/start");
    isNamed("can't start", "gone.iso");
    assertThat(scene.run("status")).startsWith("1 thing is broken.");

    scene.set(100, "ide0", "none,media=cdrom");
    task("/qemu/100/status/start");
    nothingIsBroken();
  }

  @Test
  void rootRemovesAStaleLockWithApproval(@TempDir Path node) throws IOException {
    scene.set(101, "lock", "backup");
    isNamed("no task is running for it", "pct unlock 101");
    assertThat(scene.run("guest unlock wiki --yes")).contains("root shell");

    InProcess root = InProcess.in(node).with(InProcess.onNode(scene.simulation, node));
    assertThat(root.run("status").out()).contains("Next: pivm guest unlock 101");
    assertThat(root.run("unlock", "wiki", "--yes").exit()).isEqualTo(ExitCode.UNCONFIRMED);
    InProcess.Result done = root.confirmed("guest", "unlock", "wiki", "--yes");
    assertThat(done.exit()).as("%s", done).isEqualTo(ExitCode.DONE);
    nothingIsBroken();
  }

  @Test
  void poolsDisksAndServicesAreLookedAt() {
    task("/disks/zfs", "name=tank", "raidlevel=mirror", "devices=/dev/sdb,/dev/sdc");
    scene.run("sim fault failing-disk pve-1");
    scene.run("sim fault failed-service pve-1");
    change(cluster -> {
      cluster.node("pve-1").disks().thinMetadata = 95;
      cluster.node("pve-1").disks().all().getFirst().lifeLeft = 4;
    });
    isNamed(
        "degraded: ata-SIMULATED_SIM1B-part1 is faulted",
        "SMART says FAILED!",
        "96 % worn",
        "metadata is 95 % full",
        "pvescheduler");

    scene.run("sim fault end");
    scene.run("health");
    nothingIsBroken();
  }

  @Test
  void aFailedServiceLeadsToItsLog() throws IOException {
    String command = "node log pve-1 --unit pvescheduler";
    scene.run("sim fault failed-service pve-1");
    isNamed("pivm " + command);
    assertThat(scene.run(command)).contains("requires Sys.Syslog", "--tokens 'ops@pve!t'");
    scene.becomeRoot();
    assertThat(scene.run(command))
        .contains("pvescheduler.service: Failed with result", "1 line from")
        .doesNotContain("kernel");
  }

  @Test
  void spinningDisksAreWokenOnceAndNeverByAPlan() {
    change(cluster -> cluster.node("pve-1").disks().all().getLast().lifeLeft = null);
    var readings = new AtomicInteger();
    var counts = new AtomicInteger();
    scene
        .simulation
        .cluster()
        .intercept((request, answer) -> {
          readings.addAndGet(request.path().endsWith("/disks/list") ? 1 : 0);
          counts.addAndGet(request.path().endsWith("/disks/smart") ? 1 : 0);
          return answer.apply(request);
        });
    scene.run("plan");
    assertThat(readings).hasValue(0);
    Stream.of("status", "health", "metrics").forEach(scene::run);
    assertThat(readings).hasValue(1);
    assertThat(counts).as("once for each disk").hasValue(3);
    scene.run("health --disks");
    assertThat(readings).hasValue(2);
  }

  @Test
  void aPausedVmASlowGuestAndAStoppedSchedulerAreNamed() {
    task("/qemu/100/status/suspend");
    change(cluster -> cluster.node("pve-1").stoppedServices().add("pvescheduler"));
    scene.run("sim fault busy-disk 101");
    isNamed("it is paused", "pvescheduler (stopped)", "waits for its disk");
  }

  @Test
  void theTimerNotifiesOnceEachTimeSomethingBreaks(@TempDir Path node) throws IOException {
    try (var hook = new Webhook()) {
      InProcess root = InProcess.in(node).with(InProcess.onNode(scene.simulation, node));
      root.run("init");
      root.run("import");
      var variables = new HashMap<>(InProcess.onNode(scene.simulation, node));
      variables.putAll(
          Map.of(
              "PIVM_ACTOR",
              "timer:pivm-drift",
              NotificationKeys.WEBHOOK.variable(),
              hook.address()));
      InProcess timer = root.with(variables);
      for (int times = 1; times <= 2; times++) {
        scene.run("sim fault failed-service pve-1");
        timer.run("drift");
        timer.run("drift");
        assertThat(hook.received()).filteredOn(one -> one.contains("pvescheduler")).hasSize(times);
        scene.run("sim fault end");
        timer.run("drift");
      }
    }
  }

  @Test
  void anAddressIsNamedWhileTwoRunningGuestsHaveIt() {
    for (int vmid : List.of(101, 103)) {
      scene.api(
          "PUT",
          "/nodes/pve-1/lxc/" + vmid + "/config",
          "net5=name=eth5,bridge=vmbr0,ip=10.7.7.7/24");
    }
    assertThat(scene.run("status")).contains("also has its address 10.7.7.7");
    task("/lxc/103/status/stop");
    assertThat(scene.run("status")).doesNotContain("10.7.7.7");
  }

  @Test
  void whatWasSwitchedOffOrHasExpiredIsNamed() {
    scene.api("PUT", "/nodes/pve-1/lxc/101/config", "net0=name=eth0,bridge=vmbr0,link_down=1");
    scene.api("PUT", "/cluster/backup/nightly", "enabled=0");
    scene.api("POST", "/access/users", "userid=former@pve", "expire=86400");
    scene.api(
        "POST",
        "/access/users/root@pam/token/grafana",
        "expire=" + Instant.now().minusSeconds(60).getEpochSecond());
    assertThat(scene.run("status"))
        .contains("wiki: it has no network", "nightly is disabled", "root@pam!grafana: expired")
        .doesNotContain("former");
  }

  @Test
  void aFailedTaskIsOvertakenByItsOwnGuestAlone() {
    change(cluster ->
        cluster
            .tasks()
            .start(
                "pve-1",
                "vzsnapshot",
                "101",
                "root@pam",
                _ -> {
                  throw ApiError.die("got timeout");
                }));
    scene.simulation.cluster().advance(Duration.ofMinutes(5));
    task("/lxc/104/snapshot", "snapname=other");
    isNamed("its snapshot failed");
    task("/lxc/101/snapshot", "snapname=again");
    nothingIsBroken();
  }

  @Test
  void aDisabledBackupStorageIsNotBlamedOnAPrivilege() {
    scene.api("PUT", "/storage/tank", "disable=1");
    assertThat(scene.run("status")).contains("tank is disabled").doesNotContain("VM.Backup");
  }

  @Test
  void aGuestWhoseLoadCantBeReadIsNamed() {
    scene.run("sim fault busy-disk 101");
    assertThat(withoutLoad("status")).contains("Not checked", "load of guests");
    assertThat(withoutLoad("health")).contains("load of guests", "not read for 101");
  }

  private String withoutLoad(String command) {
    Faults.in(scene.simulation.cluster())
        .once(call -> call.path().endsWith("/101/rrddata"), new Fault.ErrorResponse(500, "broken"));
    return scene.run(command);
  }

  @Test
  void aDiskWithBadSectorsStaysNamedWhenItFallsSilent() {
    change(cluster -> cluster.node("pve-1").disks().all().getLast().pendingSectors = 24);
    isNamed("/dev/sdc", "24 pending sectors");
    change(cluster -> cluster.node("pve-1").disks().all().getLast().health = "UNKNOWN");
    scene.run("health --disks");
    isNamed("24 pending sectors", "no answer since");
    change(cluster ->
        cluster.node("pve-1").disks().unplug(cluster.node("pve-1").disks().all().getLast()));
    isNamed("24 pending sectors", "missing since");
  }

  @Test
  void aJobThatListsADeletedGuestIsNamed() {
    scene.api(
        "POST",
        "/cluster/backup",
        "id=old",
        "vmid=101,999",
        "storage=local",
        "schedule=2099-01-01");
    task("/vzdump", "vmid=101,999", "storage=local");
    isNamed("guest 999, which no longer exists");
    scene.api("PUT", "/cluster/backup/old", "vmid=101");
    nothingIsBroken();
  }

  @Test
  void noRebootIsPendingForAPinnedKernel(@TempDir Path node) throws IOException {
    change(cluster -> cluster.node("pve-1").kernels().add("6.17.9-1-pve"));
    InProcess root = InProcess.in(node).with(InProcess.onNode(scene.simulation, node));
    assertThat(root.run("health", "--no-outages").out()).contains("a reboot is pending");
    change(cluster ->
        cluster.node("pve-1").host().write("/etc/kernel/proxmox-boot-pin", "6.17.2-1-pve\n"));
    assertThat(root.run("health", "--no-outages").out()).doesNotContain("a reboot is pending");
  }

  @Test
  void aTokenLearnsOfAPinFromAReboot() {
    scene.simulation.cluster().advance(Duration.ofDays(1));
    change(cluster -> cluster.node("pve-1").kernels().add("6.17.9-1-pve"));
    assertThat(scene.run("health --no-outages")).contains("a reboot is pending");
    assertThat(scene.run("health --no-outages")).contains("a reboot is pending");
    scene.run("sim fault node-crash pve-1");
    scene.run("sim fault end");
    scene.simulation.cluster().advance(Duration.ofMinutes(10));
    assertThat(scene.run("health --no-outages")).doesNotContain("a reboot is pending", "offline");
  }
}
