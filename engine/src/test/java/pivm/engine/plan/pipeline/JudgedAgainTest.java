package pivm.engine.plan.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.model.settings.RailPolicy;
import pivm.engine.plan.books.ClusterBooks;
import pivm.engine.rails.Hold;
import pivm.engine.run.progress.RunResult;
import pivm.engine.run.progress.StepResult;
import pivm.engine.store.FileStore;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.Kind;

/** Conditions that have changed between the plan and its steps. */
class JudgedAgainTest {
  private static final String CHANGED =
      """
      [{"type": "vm", "vmid": 101, "hostname": "one", "template": "local:iso/EXISTING",
        "memory": 2048, "restart": "window"},
       {"type": "vm", "vmid": 102, "hostname": "two", "template": "local:iso/EXISTING",
        "memory": 2048, "restart": "window"}]
      """;

  /** Opens at 12:00, the start time of the cluster's clock. */
  private static final RailPolicy POLICY =
      open(
          RailPolicy.defaults(),
          new RailPolicy.MaintenanceWindow("12:00 UTC", Duration.ofMinutes(30)));

  @TempDir private Path folder;

  private final SimulatedCluster cluster =
      Manager.cluster()
          .guest(Kind.QEMU, 101, "pve-01", vm("one"), true)
          .guest(Kind.QEMU, 102, "pve-01", vm("two"), true)
          .build();

  static RailPolicy open(RailPolicy policy, RailPolicy.MaintenanceWindow window) {
    return new RailPolicy(
        policy.ramHeadroomPercent(),
        policy.ramBasis(),
        policy.foreign(),
        policy.requireBackupBeforeDestroy(),
        policy.recentBackup(),
        policy.fallbackBackupMaxAge(),
        policy.backupStorage(),
        policy.blastSharePercent(),
        policy.blastMinimum(),
        policy.maxFailures(),
        policy.lockWait(),
        window,
        RailPolicy.defaults().keepUpdateSnapshot(),
        false);
  }

  private static String vm(String name) {
    return "name: " + name + "\nmemory: 1024\nagent: 1\n";
  }

  /** Runs an action after the first call of a certain type. */
  private Manager manager(String pathEnd, Runnable meanwhile) {
    Function<SimulatedProxmox, Proxmox> way =
        proxmox ->
            new Proxmox() {
              @Override
              public Response answer(ApiCall call) {
                Response answer = proxmox.answer(call);
                if (!call.isRead() && call.path().endsWith(pathEnd)) {
                  meanwhile.run();
                }
                return answer;
              }

              @Override
              public void close() {}
            };
    return new Manager(cluster, folder, way, Manager.TOKEN, POLICY);
  }

  private static StepResult step(RunResult result, String id) {
    return result.steps().stream().filter(one -> one.step().equals(id)).findFirst().orElseThrow();
  }

  @Test
  void noRestartIsSentOnceTheWindowHasClosed() throws Exception {
    Manager manager = manager("101/status/reboot", () -> cluster.advance(Duration.ofMinutes(31)));

    RunResult result = manager.apply(CHANGED);

    assertThat(step(result, "101/reboot").done()).isTrue();
    assertThat(step(result, "102/configure").done()).isTrue();
    assertThat(step(result, "102/reboot"))
        .satisfies(one -> {
          assertThat(one.status()).isEqualTo(StepStatus.REFUSED);
          assertThat(one.message()).contains("window: ", "opens at 2026-11-25T12:00:00Z");
        });
  }

  @Test
  void noRestartBeginsThatMayNotEndBeforeTheWindowCloses() throws Exception {
    Manager manager = manager("101/status/reboot", () -> cluster.advance(Duration.ofMinutes(28)));

    assertThat(step(manager.apply(CHANGED), "102/reboot").message())
        .contains("closes in ", "but the step may take 180");
  }

  @Test
  void aGuestThatIsHeldDuringTheRunIsLeftAlone() throws Exception {
    DesiredGuest held = Manager.read(CHANGED).guests().getLast();
    var hold =
        new Hold(
            102,
            Instant.parse("2026-11-24T12:00:00Z"),
            Hold.Cause.HELD,
            "held by ann",
            Hold.entry(held));
    Manager manager =
        manager("101/config", () -> ClusterBooks.offline(new FileStore(folder)).hold(hold));

    RunResult result = manager.apply(CHANGED);

    assertThat(step(result, "101/configure").done()).isTrue();
    assertThat(result.steps())
        .filteredOn(one -> one.step().startsWith("102/"))
        .isNotEmpty()
        .noneMatch(StepResult::done);
  }
}
