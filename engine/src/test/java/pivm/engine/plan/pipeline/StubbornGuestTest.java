package pivm.engine.plan.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Question;
import pivm.engine.run.progress.RunResult;
import pivm.proxmox.ApiCall;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.Kind;

/** Guests that don't react to a shutdown request. */
class StubbornGuestTest {
  private SimulatedCluster cluster;
  private Manager manager;

  @BeforeEach
  void start(@TempDir Path state) {
    cluster =
        Manager.cluster()
            .guest(
                Kind.QEMU,
                109,
                "pve-01",
                "name: db\nmemory: 1024\nscsi0: local-lvm:vm-109-disk-0,size=8G\n",
                true)
            .guest(
                Kind.LXC,
                209,
                "pve-01",
                """
                arch: amd64
                hostname: web
                memory: 512
                rootfs: local-lvm:vm-209-disk-0,size=8G
                """,
                true)
            .build();
    manager = new Manager(cluster, state);
    stubborn(true);
  }

  private void stubborn(boolean is) {
    cluster.change(all -> {
      Objects.requireNonNull(all.findGuest(109)).cooperative(!is);
      Objects.requireNonNull(all.findGuest(209)).cooperative(!is);
    });
  }

  private void underHa(String service) {
    manager.proxmox.call(
        ApiCall.post("/cluster/ha/resources").with("sid", service).with("state", "started"));
  }

  private PlanningResult planned(int vmid, GuestActionPlanner action) throws InterruptedException {
    var named = new TreeSet<>(List.of(vmid));
    return manager.pipeline.planDirectly(
        Manager.read("[]"),
        named,
        (inventory, _) -> action.plan(Objects.requireNonNull(inventory.guest(vmid)), inventory),
        Pipeline.ReviewInput.forGuests(named));
  }

  private static String question(PlanningResult planned) {
    return planned.reviewed().openConfirmations().stream()
        .map(Question::question)
        .findFirst()
        .orElse("");
  }

  private long uptimeOf(int vmid) {
    return manager.proxmox.call(ApiCall.get("/cluster/resources")).objects().stream()
        .filter(one -> one.integer("vmid", 0) == vmid)
        .mapToLong(one -> one.integer("uptime", 0))
        .findFirst()
        .orElse(0);
  }

  @Test
  void aContainerThatDoesNotEndIsNotKilledByItsRestart() throws Exception {
    long before = uptimeOf(209);

    RunResult result = manager.run(planned(209, new GuestActionPlanner.Reboot(60)));

    assertThat(result.succeeded()).isFalse();
    assertThat(result.steps().toString()).contains("container did not stop");
    assertThat(uptimeOf(209)).isGreaterThanOrEqualTo(before + 60);
  }

  @Test
  void aContainerThatEndsIsStartedAgain() throws Exception {
    stubborn(false);

    RunResult result = manager.run(planned(209, new GuestActionPlanner.Reboot(60)));

    assertThat(result.succeeded()).as("%s", result.steps()).isTrue();
    assertThat(uptimeOf(209)).isBetween(0L, 30L);
    assertThat(
            manager
                .proxmox
                .call(ApiCall.get("/nodes/pve-01/lxc/209/status/current"))
                .asObject()
                .text("status"))
        .isEqualTo("running");
  }

  /** HA powers the VM off regardless of PIVM's request, so the question must mention it. */
  @Test
  void whoShutsDownAVmOfHaReadsThatItIsPoweredOff() throws Exception {
    assertThat(question(planned(109, new GuestActionPlanner.Shutdown(90)))).doesNotContain("HA");
    underHa("vm:109");

    PlanningResult planned = planned(109, new GuestActionPlanner.Shutdown(90));
    RunResult result = manager.run(planned);

    assertThat(question(planned)).contains("HA powers it off after 90 s");
    assertThat(result.succeeded()).as("%s", result.steps()).isTrue();
  }

  @Test
  void theRestartOfAContainerOfHaSaysThatItMayBeKilled() throws Exception {
    underHa("ct:209");

    assertThat(question(planned(209, new GuestActionPlanner.Reboot(60))))
        .contains("killed if it has not ended after 60 s");
  }
}
