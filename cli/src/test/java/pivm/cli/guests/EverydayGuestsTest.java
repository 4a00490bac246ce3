package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.Simulation;
import pivm.simulator.state.Guest;

/** Finding guests by their network, changing them one by one, and growing file systems. */
class EverydayGuestsTest {
  private static final String KEY =
      "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl mara";

  @TempDir Path folder;
  private Simulation simulation;
  private InProcess pivm;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(200));
    SafeFile.write(folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE), "[]\n");
    pivm =
        InProcess.in(folder)
            .with(
                InProcess.over(
                    simulation,
                    "PIVM_SETUP_STATE_DIR",
                    folder.resolve("state").toString(),
                    "PIVM_ACTOR",
                    "human"));
    put(
        100,
        "net0",
        "name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:64:01,ip=10.0.20.7/24,gw=10.0.20.1,tag=20");
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private <T> T of(int vmid, Function<Guest, T> what) {
    return simulation
        .cluster()
        .with(cluster -> what.apply(Objects.requireNonNull(cluster.findGuest(vmid))));
  }

  private void change(int vmid, Consumer<Guest> how) {
    simulation
        .cluster()
        .change(cluster -> how.accept(Objects.requireNonNull(cluster.findGuest(vmid))));
  }

  private void put(int vmid, String key, String value) {
    change(vmid, guest -> guest.config().put(key, value));
  }

  private String value(int vmid, String key) {
    return of(vmid, guest -> guest.config().get(key, ""));
  }

  private InProcess.Result done(String... words) {
    InProcess.Result result = pivm.run(words);
    assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.DONE);
    return result;
  }

  private void withAgent(int vmid) {
    put(vmid, "agent", "1");
    simulation.cluster().advance(Duration.ofMinutes(1));
  }

  @Test
  void aGuestIsFoundByAnySpellingOfItsNetwork() {
    for (String word :
        List.of(
            "10.0.20.7",
            "10.0.0.0/16",
            "BC-24-11-00-64-01",
            "bc24.1100.6401",
            "VLAN 20",
            "vlan:20")) {
      assertThat(done("guest", "list", word).out())
          .as(word)
          .contains("ct100", "VLAN 20 10.0.20.7/24")
          .doesNotContain("ct104");
    }
    assertThat(done("guest", "list", "10.213.0.106").out())
        .as("by DHCP")
        .contains("ct104")
        .doesNotContain("ct100");
    assertThat(done("guest", "list", "10.213.8.12").err()).contains("pve-2 vmbr0");
  }

  @Test
  void aSearchNamesTheGuestsThatMayHaveTheAddressToo() {
    InProcess.Result none = done("guest", "list", "10.0.20.70");
    assertThat(none.out()).contains("No guest matches");
    assertThat(none.err()).contains("guests 101, 103: they are running, but report no address");
  }

  @Test
  void guestsAreListedInTheOrderOfTheirStart() {
    put(100, "onboot", "1");
    put(103, "onboot", "1");
    put(103, "startup", "up=30,order=2");
    assertThat(done("guest", "list", "node:pve-1", "--show", "start").out())
        .containsSubsequence("vm103", "order 2, then 30 s pause", "ct100", "no order");
  }

  @Test
  void oneByOneStopsAtTheFirstGuestThatIsNotHealthy() {
    withAgent(101);
    done("import");
    done("guest", "set", "101", "health.agent=true", "health.within=1s");
    done("guest", "set", "100,101,104", "options.onboot=1");
    change(101, guest -> guest.cooperative(false));

    InProcess.Result stopped = pivm.run("apply", "--one-by-one", "--yes");

    assertThat(stopped.exit()).as(stopped.toString()).isEqualTo(ExitCode.FAILED);
    assertThat(List.of(value(100, "onboot"), value(101, "onboot"), value(104, "onboot")))
        .containsExactly("1", "1", "");
  }

  @Test
  void aVmsFileSystemOnlyGrowsOnRequest() {
    withAgent(103);
    change(103, guest -> guest.full(true));
    done("import");
    done("guest", "set", "103", "storage=+8G");
    assertThat(pivm.run("plan").out()).contains("doesn't grow with the disk");

    InProcess.Result grown = pivm.run("apply", "--grow-filesystems", "--yes");

    assertThat(grown.exit()).isEqualTo(ExitCode.DONE);
    assertThat(grown.out() + grown.err()).contains("the file system inside was enlarged too");
    assertThat(value(103, "scsi0")).contains("size=40G");
    long unused = of(103, Guest::unusedDisk);
    assertThat(unused).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theAdviceForAFullVmMakesRoomAndKeepsItInSync(boolean hasGrown) {
    withAgent(103);
    change(103, guest -> guest.config().put("scsi0", guest.config().get("scsi0") + ",discard=on"));
    change(103, guest -> guest.full(true));
    done("import");
    if (hasGrown) {
      done("guest", "set", "103", "storage=40", "--apply", "--yes");
    }
    String shown = pivm.run("guest", "show", "103").out();

    done((shown.replaceAll("(?s).*file system: pivm ([^\\n]*).*", "$1") + " --yes").split(" "));

    assertThat(value(103, "scsi0")).contains("size=40G", "discard=on");
    assertThat(pivm.run("guest", "show", "103").out()).doesNotContain("To grow", "To enlarge");
    done("drift", "--detailed-exitcode");
  }

  @Test
  void theBootPartitionIsNotMistakenForARootOnLvm() {
    withAgent(103);
    change(103, guest -> guest.system().rootOnLvm(true));
    done("import");
    done("guest", "set", "103", "storage=+8G");

    InProcess.Result grown = pivm.run("apply", "--grow-filesystems", "--yes");

    assertThat(grown.out() + grown.err())
        .contains("belongs to LVM", "growpart /dev/sda 2 && pvresize /dev/sda2")
        .doesNotContain("growpart /dev/sda 1");
  }

  @Test
  void aSettingEnlargesFileSystemsInEveryRun() {
    withAgent(103);
    change(103, guest -> guest.full(true));
    done("import");
    done("guest", "set", "103", "storage=+8G");
    var variables = new HashMap<>(pivm.environment());
    variables.put("PIVM_PROXMOX_DSC_GROW_FILESYSTEMS", "true");
    pivm = pivm.with(variables);

    done("apply", "--yes");

    long unused = of(103, Guest::unusedDisk);
    assertThat(value(103, "scsi0")).contains("size=40G");
    assertThat(unused).isZero();
  }

  @Test
  void aTaskOfANodesCommandBelongsToItsRun() throws IOException {
    try (Simulation inRealTime = Simulation.start(Simulation.Options.standard())) {
      InProcess root = InProcess.in(folder).with(InProcess.onNode(inRealTime, folder));
      assertThat(root.run("snapshot", "100", "before", "--yes").exit()).isEqualTo(ExitCode.DONE);
      assertThat(root.run("changes").out())
          .containsPattern("(?m)^[0-9a-f]{4} .* PIVM .*snapshot taken");
    }
  }

  @Test
  void aPartOfAFieldChangesAndTheOthersStay() {
    done("import");
    done("guest", "set", "vlan:20", "net0.tag=30");
    done("apply", "--yes");
    assertThat(value(100, "net0")).contains("tag=30", "ip=10.0.20.7/24", "BC:24:11:00:64:01");
    assertThat(pivm.run("guest", "set", "100", "net0.vlan=30").err())
        .contains("not a part of net0");
    assertThat(pivm.run("guest", "set", "100", "net1.tag=30").err())
        .contains("doesn't declare net1");
  }

  @Test
  void aGuestLikeAnotherGetsItsSizesAndKeysButNotItsAddresses() throws IOException {
    done("import");
    done("guest", "set", "100", "memory=768", "ssh_keys=" + KEY);

    done("guest", "add", "twin", "--like", "ct100", "--image", "debian-13", "--yes");

    assertThat(value(106, "memory")).isEqualTo("768");
    assertThat(value(106, "net0"))
        .contains("tag=20", "ip=dhcp")
        .doesNotContain("10.0.20", "00:64:01");
    assertThat(Files.readString(folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE)))
        .containsSubsequence(KEY, "twin", KEY);
  }

  @Test
  void aGuestThatIsAddedByNameCannotTakeOverAnotherGuestsVmid() {
    InProcess.Result refused =
        pivm.run("guest", "add", "web", "vmid=100", "--image", "debian-13", "--yes");
    assertThat(refused.exit()).isEqualTo(ExitCode.WRONG_USAGE);
    assertThat(refused.err()).contains("VMID 100 is taken");
  }
}
