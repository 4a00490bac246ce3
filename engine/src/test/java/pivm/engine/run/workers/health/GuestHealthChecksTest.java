package pivm.engine.run.workers.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.observe.Observer;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.Kind;
import pivm.simulator.state.SimulatedTime;

/** An unreachable service doesn't count as a failed health check. */
class GuestHealthChecksTest {
  private static final GuestHealth ANSWERS =
      new GuestHealth(null, null, true, null, Duration.ofSeconds(10));

  private final SimulatedCluster cluster =
      SimulatedCluster.builder()
          .seed(1)
          .time(SimulatedTime.manual(Instant.parse("2026-11-24T12:00:00Z")))
          .nodes("pve-01")
          .hardware(16, 64L << 30)
          .token("root@pam!pivm", "secret")
          .guest(Kind.QEMU, 101, "pve-01", "name: web\nmemory: 512\nagent: 1\n", true)
          .build();

  private final SimulatedProxmox time = new SimulatedProxmox(cluster, "root@pam!pivm=secret");

  /** Proxmox is unreachable from this time on. */
  private Instant away = Instant.MAX;

  private final Proxmox proxmox =
      new Proxmox() {
        @Override
        public Response answer(ApiCall call) {
          if (!time.now().isBefore(away)) {
            throw new ProxmoxException.Unreachable(call, "no route to host", false, null);
          }
          return time.answer(call);
        }

        @Override
        public void close() {}
      };

  private HealthDiagnosis look() throws InterruptedException {
    var health = new TreeMap<>(Map.of(101, ANSWERS));
    var patients =
        new GuestHealthChecks(
            new HealthCheck(proxmox, time, NodeShell.none()), Observer.over(proxmox), time);
    HealthDiagnosis found = patients.after(health, time.now()).get(101);
    assertThat(found).isNotNull();
    return found == null ? HealthDiagnosis.GOOD : found;
  }

  @Test
  void aGuestDoesNotFailBecauseProxmoxIsAway() throws InterruptedException {
    cluster.advance(Duration.ofMinutes(2));
    assertThat(look().works()).isTrue();
    away = time.now();
    assertThat(look().state()).isEqualTo(HealthDiagnosis.State.UNKNOWN);
  }

  @Test
  void whatIsSeenLastCounts() throws InterruptedException {
    cluster.advance(Duration.ofMinutes(2));
    cluster.change(all -> Objects.requireNonNull(all.findGuest(101)).config().put("agent", "0"));
    assertThat(look().fails()).isTrue();
    away = time.now().plusSeconds(5);
    assertThat(look().state()).isEqualTo(HealthDiagnosis.State.UNKNOWN);
  }
}
