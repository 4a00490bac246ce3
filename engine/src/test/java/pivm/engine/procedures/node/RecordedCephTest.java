package pivm.engine.procedures.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import pivm.engine.procedures.maintenance.MaintainedCluster;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.SimulatedCluster;

/**
 * Judges the output of {@code ceph status}, which Proxmox passes on, of a real Ceph 16.2 with three
 * OSDs: clean, with {@code noout}, with an OSD down, and during its recovery.
 */
class RecordedCephTest {
  private static Json.Obj recorded(String name) throws IOException {
    try (InputStream file =
        RecordedCephTest.class.getResourceAsStream("/pivm/ceph/" + name + ".json")) {
      return JsonText.read(
              new String(Objects.requireNonNull(file).readAllBytes(), StandardCharsets.UTF_8))
          .asObject();
    }
  }

  private static CephHealth.Recovery judged(String name) throws IOException {
    Json.Obj status = recorded(name);
    return CephHealth.recovery(CephHealth.problem(status), status.get("pgmap").asObject());
  }

  @Test
  void theWarningAboutNooutIsNoReasonToWait() throws IOException {
    assertThat(recorded("noout").get("health").asObject().text("status")).isEqualTo("HEALTH_WARN");
    assertThat(judged("noout").problem()).isNull();
    assertThat(judged("clean").problem()).isNull();
  }

  @Test
  void aRecoveryIsFollowedByItsPlacementGroups() throws IOException {
    CephHealth.Recovery down = judged("down");
    CephHealth.Recovery recovering = judged("recovering");

    assertThat(down.problem()).contains("undersized", "1 osds down");
    assertThat(recovering.problem()).contains("15 placement groups recovery_wait, degraded");
    assertThat(recovering.progress()).startsWith("1 of 17 placement groups");
    assertThat(recovering.isAhead(down)).isTrue();
    assertThat(down.isAhead(recovering)).isFalse();
  }

  @Test
  void theSimulatorOnlyUsesMembersOfTheRealAnswer() throws IOException {
    SimulatedCluster cluster = MaintainedCluster.nodes(16, "pve-1", "pve-2", "pve-3").build();
    cluster.change(all -> {
      all.ceph().install(Duration.ofMinutes(1));
      all.ceph().flag("noout", true);
      all.node("pve-2").online(false);
    });
    Json simulated =
        new SimulatedProxmox(cluster, null).call(ApiCall.get("/nodes/pve-1/ceph/status"));

    assertThat(paths("", simulated).toList())
        .hasSizeGreaterThan(10)
        .isSubsetOf(paths("", recorded("down")).toList());
  }

  private static Stream<String> paths(String path, Json json) {
    return switch (json) {
      case Json.Obj object ->
          object.members().entrySet().stream()
              .flatMap(member -> paths(path + "." + member.getKey(), member.getValue()));
      case Json.Arr array -> array.elements().stream().flatMap(one -> paths(path + "[]", one));
      default -> Stream.of(path + " " + json.getClass().getSimpleName());
    };
  }
}
