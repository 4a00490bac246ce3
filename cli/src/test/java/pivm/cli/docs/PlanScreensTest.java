package pivm.cli.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.cli.terminal.Terminal;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.Simulation;

/** What plans, refusals and differences look like for a dozen guests, with 80 columns. */
class PlanScreensTest {
  private static final String SHOP =
"""
{"type": "lxc", "vmid": 40%1$d, "hostname": "shop-%1$d", "memory": "2 GiB",
 "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst", "storage": "local-lvm:8 GiB",
 "net0": "name=eth0,bridge=%2$s,tag=30,ip=10.0.0.1%1$d/24"}\
""";
  private static final String OTHERS =
"""
{"type": "vm", "vmid": 101, "template": "local:iso/EXISTING", "memory": 16384,
 "options": {"tags": "a-tag-that-is-too-long-to-fit"}},
{"type": "lxc", "vmid": 102, "template": "local:vztmpl/EXISTING", "state": "absent"}\
""";

  @TempDir Path folder;
  private Simulation simulation;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withGuests(12).withSpeed(50));
    declare();
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private void declare(String... entries) throws IOException {
    SafeFile.write(
        folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE),
        "[" + String.join(",", entries) + "]");
  }

  private void declareShops(String bridge) throws IOException {
    declare(
        SHOP.formatted(1, bridge), SHOP.formatted(2, bridge), SHOP.formatted(3, bridge), OTHERS);
  }

  private String see(String line) {
    return InProcess.in(folder)
        .with(
            InProcess.over(simulation, "PIVM_SETUP_STATE_DIR", folder.resolve("state").toString()))
        .on(new Terminal(false, true, true, 80, false))
        .confirmed(line.split(" "))
        .screen();
  }

  private String words(String line) {
    return see(line).replaceAll("\\s+", " ");
  }

  @Test
  void aPlanCountsItsActionsAndDescribesNewGuestsInBothFormats() throws IOException {
    declareShops("vmbr0");
    String plan = see("plan");
    String markdown = see("plan --markdown");

    assertThat(List.of(plan, markdown))
        .allSatisfy(text ->
            assertThat(text)
                .contains(
                    "3 guests to create, 1 to change, 1 to destroy",
                    "partly live",
                    "memory 2 → 16 GiB")
                .containsOnlyOnce("From debian-13-standard_13.1-2, 8 GiB disk on local-lvm.")
                .contains("10.0.0.11 to 10.0.0.13/24 on vmbr0 in VLAN 30.")
                .doesNotContain("created", "destroyed", "no disturbance"));
    assertThat(plan).containsPattern("vm101 +vm 101, pve-2\n").contains("pivm plan 401");
    assertThat(plan.lines()).allMatch(line -> line.length() <= 80);
    assertThat(markdown)
        .contains("| `-` **destroy** | ct102 | rootfs, 8 GiB |", "**shop-1 to shop-3**: ");
  }

  @Test
  void aMissingBridgeIsNamedFirstAndOnce() throws IOException {
    declareShops("vmbr9");
    assertThat(words("plan"))
        .containsOnlyOnce("can't be placed: pve-1 has no bridge vmbr9")
        .contains("3 more are blocked");
  }

  @Test
  void aMissingShellIsSaidOnce() {
    assertThat(words("update all"))
        .containsOnlyOnce("root shell")
        .contains("Next: run this as root")
        .doesNotContain("not known");
  }

  @Test
  void missingBackupsAreSaidOnceWithOneCommand() {
    assertThat(see("rehearse"))
        .startsWith("No backup can be rehearsed.")
        .contains("pivm guest backup 100-111\n")
        .hasLineCount(3);
    assertThat(see("rehearse 100-102 104"))
        .containsOnlyOnce("No backup")
        .contains("pivm guest backup 100-102 104\n");
    assertThat(see("backups")).contains("12 guests (100-111): no backup").hasLineCount(2);
  }

  @Test
  void driftTellsEditsFromChangesInProxmox() {
    see("import 100 104");
    see("guest set 100 memory=1.5GiB");
    simulation
        .cluster()
        .change(cluster ->
            Objects.requireNonNull(cluster.findGuest(104)).config().putAll(Map.of("cores", "3")));

    assertThat(words("drift"))
        .contains(
            "1 only has edits",
            "memory 512 MiB 1.5 GiB manifest",
            "cores 3 1 Proxmox",
            "pivm apply 104")
        .doesNotContain("git");
    assertThat(words("plan --try")).contains("ct100 isn't tried: no backup");

    see("apply 100 --yes");
    see("guest set 100 memory=1GiB");
    assertThat(words("drift")).contains("memory 1.5 GiB 1 GiB manifest", "cores 3 1 Proxmox");
  }

  @Test
  void actionsAreCalledWhatTheyAre() {
    assertThat(see("snapshot 100 test --yes"))
        .contains("new snapshot test")
        .doesNotContain("snapshot first");
    assertThat(see("guest stop 100 101 103 --yes"))
        .containsOnlyOnce("powered off")
        .doesNotContain("shut down");
  }
}
