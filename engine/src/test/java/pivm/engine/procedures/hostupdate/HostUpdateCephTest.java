package pivm.engine.procedures.hostupdate;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.engine.model.plan.StepStatus;
import pivm.engine.run.progress.RunResult;

/** Updates nodes that hold data of Ceph. */
class HostUpdateCephTest extends HostUpdateScene {
  @Test
  void aNodeWaitsUntilCephHasRecoveredFromTheOneBefore() throws InterruptedException {
    cluster.change(state -> {
      state.ceph().install(Duration.ofMinutes(20));
      state.ceph().flag("noout", true);
    });
    RunResult result = run(AGREED, null);
    assertThat(result.succeeded()).as(result.toString()).isTrue();
    long[] booted = new long[3];
    for (int i = 0; i < 3; i++) {
      int place = i;
      node("pve-0" + (i + 1), node -> booted[place] = node.bootedMillis() / 60_000);
    }
    assertThat(booted[1] - booted[0]).isGreaterThanOrEqualTo(20);
    assertThat(booted[2] - booted[1]).isGreaterThanOrEqualTo(20);
  }

  @Test
  void nooutIsSetForEachRestartAndALongRecoveryIsWaitedForWhileItProgresses()
      throws InterruptedException {
    cluster.change(state -> state.ceph().install(Duration.ofMinutes(5)));
    // The buckets of the CRUSH map needn't be named like the nodes.
    cluster.change(state -> state.ceph().bucketSuffix("-ssd"));
    List<Boolean> noout = new ArrayList<>();
    cluster.intercept((request, answer) -> {
      if (request.method().equals("POST") && request.path().matches(".*/nodes/[^/]+/status")) {
        noout.add(cluster.with(state -> state.ceph().has("noout")));
      }
      return answer.apply(request);
    });

    RunResult result = run("{\"reboot\": \"always\", \"drain\": \"none\", \"timeout\": 2}", null);

    assertThat(result.succeeded()).as(result.toString()).isTrue();
    noout.add(cluster.with(state -> state.ceph().has("noout")));
    assertThat(noout).containsExactly(true, true, true, false);
  }

  @Test
  void nooutIsSetAlthoughTheConnectedNodeHasNoCeph() throws InterruptedException {
    cluster.change(state -> {
      state.ceph().install(Duration.ZERO);
      state.ceph().minSize(1);
      state.ceph().leaveOut("pve-01");
    });
    List<Boolean> noout = new ArrayList<>();
    cluster.intercept((request, answer) -> {
      if (request.method().equals("POST") && request.path().matches(".*/nodes/[^/]+/status")) {
        noout.add(cluster.with(state -> state.ceph().has("noout")));
      }
      return answer.apply(request);
    });

    RunResult result =
        run("{\"reboot\": \"always\", \"drain\": \"none\", \"timeout\": 2}", null, "pve-02");

    assertThat(result.succeeded()).as(result.toString()).isTrue();
    noout.add(cluster.with(state -> state.ceph().has("noout")));
    assertThat(noout).containsExactly(true, false);
  }

  @Test
  void aNodeIsNotRestartedIfCephCannotDoWithoutItsOsd() throws InterruptedException {
    cluster.change(state -> {
      state.ceph().install(Duration.ZERO);
      state.ceph().minSize(3);
    });

    RunResult result = run("{\"reboot\": \"always\", \"timeout\": 2}", null, "pve-01");

    assertThat(step(result, "node/pve-01/drain").message()).contains("Ceph depends on osd.0");
    node("pve-01", node -> assertThat(node.boots()).isEqualTo(1));
  }

  @Test
  void theUpdateStopsWhereCephDoesNotRecover() throws InterruptedException {
    cluster.change(state -> state.ceph().install(Duration.ofDays(200)));
    RunResult result = run(AGREED, null);
    assertThat(step(result, "node/pve-01/reboot").status()).isEqualTo(StepStatus.DONE);
    assertThat(step(result, "node/pve-02/drain").message())
        .contains("pve-02 was not restarted", "129 placement groups recovering, degraded")
        .contains("the other nodes are not updated");
    node("pve-02", node -> assertThat(node.boots()).isEqualTo(1));
    node("pve-03", node -> assertThat(node.boots()).isEqualTo(1));
  }
}
