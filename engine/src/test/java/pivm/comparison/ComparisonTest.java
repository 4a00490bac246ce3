package pivm.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.Kind;

/** Tests the comparison itself. A second simulator, with a planted difference, plays Proxmox. */
class ComparisonTest {
  private static final String TOKEN = "root@pam!test";
  private static final Playground PLAYGROUND =
      new Playground(
          "pve-1",
          900,
          909,
          "local-lvm",
          "local-lvm",
          List.of("local", "ceph"),
          "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst",
          null);

  @TempDir Path folder;

  private final SimulatedProxmox cluster =
      new SimulatedProxmox(
          SimulatedCluster.builder()
              .token(TOKEN, "secret")
              .guest(
                  Kind.QEMU,
                  900,
                  "pve-1",
                  "name: somebody\nscsi0: local-lvm:vm-900-disk-0,size=1G\n",
                  false)
              .build(),
          TOKEN + "=secret");

  private Comparison compare(String topics, int calls, UnaryOperator<ApiCall> planted)
      throws Exception {
    var real =
        new Proxmox() {
          @Override
          public Response answer(ApiCall call) {
            return cluster.answer(planted.apply(call));
          }

          @Override
          public void close() {}
        };
    new Recorder(new Side(real, cluster), TOKEN, PLAYGROUND)
        .record(0, topics, calls, Duration.ofDays(1), folder);
    return Comparison.of(Recording.readAll(folder));
  }

  private List<String> everything() {
    return Stream.of(
            "/cluster/resources",
            "/pools",
            "/cluster/backup",
            "/cluster/ha/resources",
            "/cluster/ha/rules",
            "/cluster/replication",
            "/nodes/pve-1/storage/local/content",
            "/nodes/pve-1/storage/local-lvm/content")
        .flatMap(path -> cluster.call(ApiCall.get(path)).objects().stream())
        .map(one -> one.only(List.of("id", "poolid", "sid", "rule", "volid", "name")).toString())
        .toList();
  }

  @Test
  void equalClustersAgreeAndEverythingIsLeftAsItWas() throws Exception {
    List<String> before = everything();

    Comparison comparison = compare(".*", 700, call -> call);

    assertThat(comparison.differences()).as(comparison.report()).isEmpty();
    assertThat(comparison.calls()).isGreaterThanOrEqualTo(700);
    assertThat(everything()).isEqualTo(before);
  }

  @Test
  void aCallThatOnlyTheSimulatorAcceptsIsMarked() throws Exception {
    Comparison comparison =
        compare(
            "vm-life",
            100,
            call -> {
              if (call.method() == ApiCall.Method.POST && call.path().endsWith("/snapshot")) {
                throw new ProxmoxException.Refused(call, 500, "no snapshots today");
              }
              return call;
            });

    assertThat(comparison.lenient()).isNotEmpty();
    assertThat(comparison.report())
        .startsWith("LENIENT ")
        .contains("Proxmox    500: no snapshots today", "simulator  task OK");
  }

  @Test
  void anotherResultingConfigurationIsFound() throws Exception {
    Comparison comparison =
        compare(
            "container-configuration",
            1,
            call -> call.parameters().containsKey("ostemplate") ? call.with("swap", 7) : call);

    assertThat(comparison.report()).contains("STATE ", "Proxmox    swap: 7");
    assertThat(comparison.differences()).as("it only counts once").hasSize(1);
  }
}
