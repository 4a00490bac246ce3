package pivm.engine.procedures.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.model.backup.RehearsalResult;
import pivm.engine.model.operation.RehearsalOperation;
import pivm.engine.orders.apply.TrialReport;
import pivm.engine.rails.PivmRole;
import pivm.proxmox.GuestType;
import pivm.simulator.state.ContainerSystem;

/** Changes are made on copies first, while the guests stay as they are. */
class TrialTest {

  @TempDir Path folder;
  private RehearsalWorld world;

  @BeforeEach
  void start() {
    world = new RehearsalWorld(folder);
  }

  @Test
  void aCopyGetsTheChangesWithoutLeavingItsNetworkAndTheRestIsNamed() throws InterruptedException {
    world.manifest =
        world.manifest.replace(
            "\"needs\"",
            """
                "memory": 768, "storage": "local-lvm:16", "options": {"tags": "new"},
            "net1": "name=eth1,bridge=vmbr0", "needs"
            """);
    String before = world.state();
    List<String> starts = new ArrayList<>();
    world.way =
        call -> {
          if (call.path().endsWith("/9001/status/start")) {
            world.guest(9001, copy -> starts.add(copy.config().text()));
          }
          return world.proxmox.answer(call);
        };

    TrialReport report = world.tryOut(false);

    assertThat(report.summary()).matches("Tested on 1 copy in .*: 1 works.");
    assertThat(report.lines().getFirst())
        .startsWith("web works with the change: port 22 answers after ");
    assertThat(report.untried()).containsExactly("lxc 202 web: rootfs can't be tested on a copy");
    assertThat(starts)
        .hasSize(2)
        .last()
        .asString()
        .contains("memory: 768", "eth1", "pivm-copy-9001")
        .doesNotContain("vmbr0");
    assertThat(world.state()).isEqualTo(before);
  }

  @Test
  void anUpgradeThatBreaksAServiceIsToldApartFromABackupThatWasBrokenBefore()
      throws InterruptedException {
    world.guest(202, web -> web.system().trouble(ContainerSystem.Trouble.LOSES_SERVICE));
    world.backUp(202);
    world.backups(203, backup -> backup.damaged(true));
    String before = world.state();

    TrialReport report = world.tryOut(true);

    assertThat(report.broke()).isTrue();
    assertThat(String.join("\n", report.lines()))
        .contains(
            "packages upgraded",
            "web breaks with the change: port 22 doesn't answer",
            "mail may or may not work with the change: even without the change");
    assertThat(world.result(202).passed()).isTrue();
    assertThat(world.state()).isEqualTo(before);
  }

  @Test
  void patchingOnlyGoesOnWhereTheCopyLived() throws InterruptedException {
    world.guest(202, web -> web.system().trouble(ContainerSystem.Trouble.LOSES_SERVICE));
    world.backUp(202);
    world.manifest = world.manifest.replace("\"health\": {\"command\": \"true\"}", "\"cores\": 1");
    String old = world.version(202);

    world.patch();

    assertThat(world.version(201)).isNotEqualTo(old);
    assertThat(world.version(202)).as("its copy broke").isEqualTo(old);
    assertThat(world.version(203)).as("its copy can't be checked").isEqualTo(old);
  }

  @Test
  void aCardThatMovesToAnotherVlanIsTriedOnAnotherIsolatedBridge() throws InterruptedException {
    world.manifest =
        world.manifest.replace(
            "\"hostname\": \"mail\",",
            "\"hostname\": \"mail\", \"net0\": \"name=eth0,bridge=vmbr0,tag=20,ip=10.0.0.203/24\",");
    String before = world.state();
    assertThat(world.tryOut(false).results()).singleElement().matches(RehearsalResult::passed);
    assertThat(world.state()).isEqualTo(before);
  }

  @Test
  void onlyACommitNeedsTheConsoleAndItsGrantOutlivesTheCopy() {
    var member =
        new RehearsalOperation.Member(
            GuestType.LXC,
            202,
            "web",
            9000,
            "local:backup/x",
            null,
            false,
            RehearsalOperation.Trial.UPGRADE);
    var trial = new RehearsalOperation.Rehearse(List.of(member), null);

    assertThat(trial.privileges("pve-01", false))
        .allMatch(one -> PivmRole.PRIVILEGES.containsAll(one.privileges()));
    assertThat(trial.privileges("pve-01", true))
        .anyMatch(one -> one.privileges().contains("VM.Console"))
        .noneMatch(one -> one.paths().getFirst().equals("/vms/9000"));
  }
}
