package pivm.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.Simulation;
import pivm.simulator.api.guest.HaApi;
import pivm.simulator.state.Guest;

/** Backs up guests on request, and restores them beside the original. */
class RestoreTest {

  @TempDir Path folder;
  private Simulation simulation;
  private InProcess pivm;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(500));
    SafeFile.write(folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE), "[]");
    String state = folder.resolve("state").toString();
    pivm =
        InProcess.in(folder)
            .with(InProcess.over(simulation, "PIVM_ACTOR", "human", "PIVM_SETUP_STATE_DIR", state));
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private Map<String, String> config(int vmid) {
    return simulation
        .cluster()
        .with(cluster ->
            new TreeMap<>(Objects.requireNonNull(cluster.findGuest(vmid)).config().values()));
  }

  private void set(int vmid, String key, String value) {
    simulation
        .cluster()
        .change(
            cluster -> Objects.requireNonNull(cluster.findGuest(vmid)).config().put(key, value));
  }

  private String done(String... line) {
    InProcess.Result result = pivm.run(line);
    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.DONE);
    return (result.out() + result.err()).replaceAll("\\s+", " ");
  }

  private String refused(String... line) {
    InProcess.Result result = pivm.run(line);
    assertThat(result.exit()).as(result.toString()).isNotEqualTo(ExitCode.DONE);
    return (result.out() + result.err()).replaceAll("\\s+", " ");
  }

  @Test
  void aCopySharesNothingWithItsOriginal() {
    set(102, "net0", "name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:07,ip=10.0.0.7/24,type=veth");
    set(102, "mp0", "/srv/mail,mp=/mail");
    set(102, "onboot", "1");
    set(102, "protection", "1");
    assertThat(done("guest", "backup", "102", "--yes"))
        .contains("It doesn't contain mp0", "local:backup/vzdump-lxc-102-");
    Map<String, String> before = config(102);

    assertThat(done("guest", "restore", "102", "--as", "900", "--yes"))
        .contains("Guest 900 is a copy of 102. It is stopped and disconnected");

    assertThat(config(102)).isEqualTo(before);
    assertThat(config(900))
        .containsEntry("hostname", "ct102-copy-900")
        .containsEntry("onboot", "0")
        .containsEntry("protection", "0")
        .doesNotContainKey("mp0");
    assertThat(config(900).get("net0"))
        .contains("link_down=1", "ip=10.0.0.7/24")
        .doesNotContain("00:00:07");
  }

  private void listInJob() {
    done("guest", "backup", "101", "--yes");
    var job =
        new TreeMap<>(
            Map.of(
                "id",
                "nightly",
                "type",
                "vzdump",
                "vmid",
                "101",
                "storage",
                "local",
                "schedule",
                "03:00"));
    simulation.cluster().change(cluster -> cluster.backupJobs().put("nightly", job));
  }

  private String listed() {
    return simulation
        .cluster()
        .with(cluster -> String.valueOf(cluster.backupJobs().get("nightly")));
  }

  @Test
  void aRestoredGuestStaysInItsBackupJob() {
    listInJob();
    set(101, "description", "after the backup");
    String plan = refused("guest", "restore", "101");
    assertThat(plan).doesNotContain("backup job");

    done("guest", "restore", "101", "--confirm", plan.replaceFirst(".*--confirm (\\w+).*", "$1"));

    assertThat(config(101)).doesNotContainEntry("description", "after the backup");
    assertThat(listed()).contains("vmid=101");
  }

  /** Runs a command with the confirmation that its plan asks for. */
  private String confirmed(String... line) {
    String plan = refused(line);
    assertThat(plan).contains("--confirm");
    String id = plan.replaceFirst(".*--confirm (\\w+).*", "$1");
    return plan
        + done(Stream.concat(Stream.of(line), Stream.of("--confirm", id)).toArray(String[]::new));
  }

  private <T> T guest(int vmid, Function<Guest, T> fact) {
    return simulation
        .cluster()
        .with(cluster -> fact.apply(Objects.requireNonNull(cluster.findGuest(vmid))));
  }

  @Test
  void aGuestInHaKeepsItsHaAndItsBackupJob() {
    listInJob();
    simulation
        .cluster()
        .change(cluster -> HaApi.add(cluster, "vm:101", Map.of("state", "started")));
    set(101, "description", "after the backup");

    assertThat(confirmed("guest", "restore", "101"))
        .contains("keeps its HA")
        .doesNotContain("no longer back it up", "removed from HA");

    assertThat(config(101)).doesNotContainEntry("description", "after the backup");
    assertThat(listed()).contains("vmid=101");
    assertThat(
            simulation
                .cluster()
                .<Set<String>>with(cluster -> Set.copyOf(cluster.haResources().keySet())))
        .contains("vm:101");
    pivm.run("undo", "--yes");
    assertThat(config(101)).isNotEmpty();
  }

  @Test
  void aRepeatedRestoreDoesNotBringBackWhatTheFirstOneReplaced() {
    done("guest", "backup", "102", "--yes");
    set(102, "description", "broken");
    String back =
        confirmed("guest", "restore", "102")
            .replaceFirst(".*To revert: pivm (guest restore 102 --backup \\S+).*", "$1");
    confirmed("guest", "restore", "102");
    assertThat(config(102)).doesNotContainKey("description");

    confirmed(back.split(" ", -1));
    assertThat(config(102).get("description")).startsWith("broken");
  }

  @Test
  void aVmIsRestoredLiveOnAnotherNodeAsACopyAndInItsOwnPlace() {
    simulation
        .cluster()
        .change(cluster ->
            cluster.storages().define("pbs", "pbs", Map.of("content", "backup"), 1L << 40));
    done("guest", "backup", "101", "--storage", "pbs", "--yes");
    Map<String, String> before = config(101);
    assertThat(this.<String>guest(101, Guest::node)).isEqualTo("pve-2");
    String today =
        LocalDate.ofInstant(simulation.cluster().now(), ZoneId.systemDefault()).toString();

    assertThat(
            done(
                "guest", "restore", "101", "--as", "900", "--from", today, "--to", "pve-3",
                "--live", "--yes"))
        .contains("Guest 900 is a copy of 101. It is running and disconnected");
    assertThat(this.<String>guest(900, one -> one.node() + " " + one.isRunning()))
        .isEqualTo("pve-3 true");
    assertThat(config(900).get("net0")).contains("link_down=1");
    assertThat(config(101)).isEqualTo(before);

    assertThat(confirmed("guest", "restore", "101", "--to", "pve-1", "--live"))
        .contains("Guest 101 was restored, and is running");
    assertThat(this.<String>guest(101, one -> one.node() + " " + one.isRunning()))
        .isEqualTo("pve-1 true");
    assertThat(config(101).get("net0")).isEqualTo(before.get("net0"));
  }

  @Test
  void whatCannotBeDoneIsToldBeforeAnythingChanges() {
    done("guest", "backup", "101", "--yes");
    assertThat(refused("guest", "restore", "101", "--as", "102", "--yes"))
        .contains("102 already exists");
    assertThat(refused("guest", "restore", "101", "--from", "2001-01-01"))
        .contains("no backup from that date or earlier");
    assertThat(refused("guest", "restore", "101", "--to", "nowhere")).contains("no node nowhere");
    assertThat(refused("guest", "restore", "101", "--live")).contains("Proxmox Backup Server");
    assertThat(refused("guest", "restore", "101", "--as", "a b")).contains("neither a VMID");
    assertThat(refused("guest", "backup", "101", "--storage", "nas")).contains("no storage nas");
    assertThat(done("guest", "restore", "101", "--as", "old-db", "--yes")).contains("old-db");
  }
}
