package pivm.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.fixture.RestoreScene;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.shape.Shape;
import pivm.simulator.state.Guest;

/** A single node that is rebooted, or taken out of service, from another machine. */
class OnlyNodeRebootTest {
  private static final String REBOOT = "node reboot pve-1";

  @TempDir Path folder;
  private RestoreScene scene;
  private List<String> before;

  @BeforeEach
  void start() throws IOException {
    scene = new RestoreScene(Shape.SINGLE, folder, "Sys.PowerMgmt");
    scene.set(100, "onboot", "1");
    scene.set(101, "onboot", "0");
    scene.run("import");
    before = guests();
  }

  @AfterEach
  void stop() {
    scene.close();
  }

  private List<Integer> running() {
    return scene
        .simulation
        .cluster()
        .with(all -> all.guests().stream().filter(Guest::isRunning).map(Guest::vmid).toList());
  }

  private List<String> guests() {
    return scene
        .simulation
        .cluster()
        .with(all ->
            all.guests().stream()
                .map(one ->
                    "%d %s %s %s"
                        .formatted(
                            one.vmid(),
                            one.isRunning(),
                            one.config().get("onboot"),
                            one.config().get("startup")))
                .toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"101 tags=alone", "100 needs=101"})
  void itsGuestsComeBackWithoutThatMachine(String entry) {
    scene.run("guest set " + entry);
    List<Integer> running = running();
    String line = RestoreScene.confirming(REBOOT, scene.run(REBOOT));
    var gone = new AtomicBoolean();
    scene
        .simulation
        .cluster()
        .intercept((call, answer) -> {
          SimResponse response = gone.get() ? SimResponse.empty(401, "") : answer.apply(call);
          // Any guest may be the router.
          gone.compareAndSet(false, call.isWrite() && call.path().matches(".*/status(/.*)?"));
          return gone.get() ? SimResponse.empty(401, "gone") : response;
        });
    scene.run(line);
    scene.simulation.cluster().advance(Duration.ofMinutes(10));

    assertThat(running()).isEqualTo(running);

    scene.simulation.cluster().intercept((call, answer) -> answer.apply(call));
    scene
        .simulation
        .cluster()
        .change(all -> all.pools().keySet().removeIf(pool -> pool.startsWith("pivm-lock-")));
    assertThat(scene.run("plan")).doesNotContain("in Proxmox");
    assertThat(scene.run("node maintenance pve-1 --end --yes")).endsWith("exit DONE");
    assertThat(guests()).isEqualTo(before);
  }

  @Test
  void theNodeStopsAGuestBeforeTheOneThatItNeeds() {
    scene.set(100, "startup", "order=1,up=5");
    scene.run("import 100");
    scene.run("guest set 100 needs=101");
    scene
        .simulation
        .cluster()
        .change(all -> Objects.requireNonNull(all.access().roles().get("PIVM")).add("Sys.Modify"));
    before = guests();
    List<String> atReboot = new CopyOnWriteArrayList<>();
    scene
        .simulation
        .cluster()
        .intercept((call, answer) -> {
          if (call.isWrite() && call.path().matches(".*/status(/.*)?")) {
            atReboot.addAll(guests());
          }
          return answer.apply(call);
        });

    assertThat(scene.approved(REBOOT)).endsWith("exit DONE");

    assertThat(atReboot).contains("100 true 1 order=2,up=5", "101 true 1 order=1");
    assertThat(guests()).isEqualTo(before);
  }

  @Test
  void aGuestStillStopsBeforeAVmWhoseOrderTheTokenMayNotChange() {
    scene.run("guest set 101 needs=100");
    List<String> stopped = new CopyOnWriteArrayList<>();
    scene
        .simulation
        .cluster()
        .intercept((call, answer) -> {
          if (call.path().endsWith("/shutdown")) {
            stopped.add(call.path());
          }
          return answer.apply(call);
        });

    assertThat(scene.approved(REBOOT)).endsWith("exit DONE");

    assertThat(stopped).containsExactly("/nodes/pve-1/lxc/101/status/shutdown");
    assertThat(guests()).isEqualTo(before);
  }

  @Test
  void itsMaintenanceIsNoChangeInProxmox() {
    assertThat(scene.approved("node maintenance pve-1")).endsWith("exit DONE");

    assertThat(scene.run("status")).contains("Next: pivm node maintenance pve-1 --end");
    assertThat(scene.run("apply --yes")).contains("out of service").doesNotContain("←", "unknown");
    assertThat(scene.run("drift")).doesNotContain("keep the changes");

    assertThat(scene.run("node maintenance pve-1 --end --yes")).endsWith("exit DONE");
    assertThat(scene.run("plan --detailed-exitcode")).endsWith("exit DONE");
  }
}
