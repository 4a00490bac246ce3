package pivm.cli.laws;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Undoes changes that were made in Proxmox. */
class ChangeUndoTest {
  private static final String UNDO = "pivm undo --yes ";
  private static final String IN_SYNC = "pivm plan --detailed-exitcode";
  private static final String RULE =
      "pvesh create /cluster/firewall/rules --type in --action ACCEPT --proto tcp --enable 1 --dport ";
  private static final String RELOAD = "; pvesh set /nodes/pve-1/network; alter wait 1";

  @TempDir Path folder;
  private SimulatedTestbed testbed;
  private Scene scene;
  private Clicks clicks;

  @BeforeEach
  void begin() throws IOException {
    testbed = new SimulatedTestbed("2", folder);
    scene = new Scene(testbed, folder);
    clicks = new Clicks(scene);
  }

  @AfterEach
  void end() {
    testbed.close();
  }

  private String undo(String id) {
    scene.type(UNDO + id);
    return scene.lastOutput().replaceAll("\\s+", " ");
  }

  @Test
  void eachSettingGetsItsOldValueWithoutAManifest() {
    scene.prepare("export PIVM_SIMULATOR=");
    clicks.undoEach(Clicks.SETTINGS);
  }

  @Test
  void soDoThoseOfTheWholeCluster() {
    scene.prepare(
        ("pvesh create /nodes/pve-1/network --iface vmbr8 --type bridge --cidr 192.0.2.1/24"
                + RELOAD)
            .split("; "));
    scene.prepare(
        "pvesh create /cluster/sdn/zones --zone lab --type simple",
        "pvesh create /cluster/sdn/vnets --vnet lab1 --zone lab",
        "pvesh set /cluster/sdn",
        "pvesh create /cluster/ha/resources --sid ct:101 --state started --max_restart 3 --failback 0",
        "pvesh set /access/acl --path /vms/100 --users laws@pve --roles PVEVMUser",
        RULE + 22,
        "alter wait 1");
    clicks.newRows();
    clicks.undoEach(
        """
        qm migrate 100 pve-2
        pvesh set /cluster/options --keyboard de
        pvesh set /nodes/pve-1/dns --search other.example --dns1 192.0.2.53
        pvesh set /cluster/ha/resources/ct:101 --max_restart 5 --failback 1
        pvesh delete /cluster/ha/resources/ct:101
        pvesh create /cluster/ha/resources --sid vm:100 --state stopped
        pvesh set /access/acl --path /vms/100 --users laws@pve --roles PVEVMUser --delete 1
        pvesh set /access/users/laws@pve --enable 0
        pvesh create /access/groups --groupid ops
        pvesm remove laws-spare
        pvesh delete /cluster/firewall/rules/0
        pvesh create /cluster/firewall/aliases --name office --cidr 192.0.2.0/24
        pvesh set /cluster/sdn/zones/lab --mtu 1400; pvesh set /cluster/sdn; alter wait 1
        pvesh delete /cluster/sdn/vnets/lab1; pvesh set /cluster/sdn; alter wait 1
        pvesh set /nodes/pve-1/network/vmbr8 --type bridge --cidr 192.0.2.2/24 --mtu 1400%1$s
        pvesh delete /nodes/pve-1/network/vmbr8%1$s
        pvesh create /nodes/pve-1/network --iface vmbr9 --type bridge%1$s
        """
            .formatted(RELOAD));
  }

  @Test
  void whatWasChangedAgainStaysAndTheUndoCanBeUndone() {
    String first = clicks.make("pct set 101 --memory 384 --swap 64");
    clicks.make("pct set 101 --swap 128");
    assertThat(undo("")).contains("No recorded run");

    assertThat(undo(first)).contains("swap stays 128: it has been changed since", "Verified");
    assertThat(scene.config("memory")).isEqualTo("256");
    scene.prepare(UNDO);
    assertThat(scene.config("memory") + " " + scene.config("swap")).isEqualTo("384 128");

    String rule = clicks.make(RULE + 22);
    clicks.make(RULE + 23);
    assertThat(undo(rule)).contains("rules changed again", "exit BLOCKED");
    assertThat(undo(first + " " + rule)).contains("one change at a time");
    assertThat(undo("x0000000")).contains("No change x0000000");
  }

  @Test
  void noDataIsLostAndNoOtherGuestIsChanged() {
    assertThat(undo(clicks.make("pct resize 101 rootfs 3G")))
        .contains("can't shrink", "exit BLOCKED");
    scene.prepare(UNDO + clicks.make("qm set 100 --scsi2 local-lvm:1"));
    scene.target = Target.VM;
    assertThat(scene.config("unused0")).isEqualTo("local-lvm:vm-100-disk-1");

    String edit = clicks.make("qm set 100 --memory 512");
    assertThat(undo(clicks.make("vzdump 100 --storage local; qm destroy 100")))
        .contains("pivm guest restore 100", "vzdump-qemu-100");
    scene.prepare("qm create 100 --name db --memory 512");
    assertThat(undo(edit)).contains("replaced", "exit BLOCKED");
    assertThat(undo(clicks.newRows().getFirst())).contains("never destroys");
    assertThat(scene.config("memory")).isEqualTo("512");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anEntryOnlyGoesBackIfItHasAdoptedTheChange(boolean adopted) {
    String[] imports = {
      "pivm import 101", "pivm import pools", "pivm import firewall", "pivm import network"
    };
    clicks.make(RULE + 22);
    scene.prepare(imports);
    Map<String, String> before = scene.manifestTexts();
    List<String> ids =
        Stream.of(
                "pct set 101 --memory 384 --cpuunits 200 --delete onboot --tags web",
                "pvesh set /pools --poolid laws --comment Other",
                RULE + 23,
                "pvesh set /nodes/pve-1/network/eth0 --type eth --mtu 9000" + RELOAD)
            .map(clicks::make)
            .toList();
    scene.prepare(adopted ? imports : new String[0]);

    ids.forEach(id -> scene.prepare(UNDO + id));

    scene.prepare(IN_SYNC);
    if (adopted) {
      assertThat(scene.manifestTexts().toString())
          .contains("onboot")
          .doesNotContain("384", "cpuunits", "9000");
    } else {
      assertThat(scene.manifestTexts()).isEqualTo(before);
    }
  }

  @Test
  void aVmLeavesAMissingBridgeThatWouldFailItsBackup() {
    clicks.make("pvesm set laws-spare --content images,backup");
    clicks.make("qm set 100 --scsi2 laws-spare:1,format=raw");
    clicks.undoEach("qm set 100 --net0 virtio,bridge=vmbr77");
  }

  @Test
  void whatCannotBePendingAsksForARestart() {
    for (String line :
        List.of(
            "pct migrate 101 pve-2 --restart 1",
            "alter raw-line 101 'lxc.cgroup2.devices.allow: c 10:200 rwm'")) {
      String id = clicks.make(line);
      assertThat(scene.pivm(List.of("undo", id, "--yes")).err()).contains("--confirm");
      scene.prepare(UNDO + id);
    }

    assertThat(scene.nodeOf("101")).isEqualTo("pve-1");
    assertThat(scene.dump().guest("101", "lxc.cgroup2.devices.allow")).isEmpty();
    assertThat(scene.dump().runs("101")).isTrue();
  }

  @Test
  void aFolderThatKeepsChangesDoesNotAdoptAnUndoneOneAgain() {
    scene.prepare(
        "export PIVM_FOLDER_MANUAL_CHANGES=keep",
        "pivm import 100 101",
        "pivm import pools",
        IN_SYNC);
    Map<String, String> before = scene.manifestTexts();
    String guest = clicks.make("pct set 101 --memory 384 --cpuunits 200");
    String pool = clicks.make("pvesh set /pools --poolid laws --comment Other");
    scene.prepare("pivm apply --yes");
    assertThat(scene.manifestTexts().toString()).contains("384", "Other");

    scene.prepare(UNDO + guest, UNDO + pool, IN_SYNC, "pivm apply --yes");

    assertThat(scene.manifestTexts()).isEqualTo(before);
    assertThat(scene.config("memory")).isEqualTo("256");
  }

  @Test
  void anUnappliedEditStays() {
    clicks.make(RULE + 22);
    scene.prepare(
        "pivm import 101",
        "pivm import firewall",
        "pivm guest set 101 memory=768",
        "pivm firewall add cluster 'IN ACCEPT -p tcp -dport 80'");
    Map<String, String> edited = scene.manifestTexts();

    scene.prepare(UNDO + clicks.make("pct set 101 --memory 384"), UNDO + clicks.make(RULE + 23));

    assertThat(scene.config("memory")).isEqualTo("256");
    assertThat(scene.manifestTexts()).isEqualTo(edited);
  }

  @Test
  void aRepositoryGetsAProposal() throws Exception {
    String id = clicks.make("pct set 101 --memory 384");
    scene.prepare("pivm import 101", "follow");

    String said = scene.pivm(List.of("undo", id, "--yes")).toString();

    assertThat(scene.proposed(said)).containsPattern("(?m)^\\+.*\"memory\": 256");
  }

  @Test
  void anUndoThatHasFailedIsResumed() {
    String id = clicks.make("pct stop 101");
    scene.prepare("alter no-start 101 'tty: 3'", "pct set 101 --tty 3");
    assertThat(undo(id)).contains("exit FAILED");

    scene.prepare("alter cure 101", "pivm resume --yes");

    assertThat(scene.dump().runs("101")).isTrue();
  }
}
