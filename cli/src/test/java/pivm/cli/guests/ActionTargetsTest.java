package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.RestoreScene;
import pivm.simulator.shape.Shape;

/** An action is only about the guests that it names, although other guests' sets follow it. */
class ActionTargetsTest {

  private static final String SET = "/nodes/pve-1/lxc/302/firewall/ipset/pivm_tag_front";

  @TempDir Path folder;

  private RestoreScene scene() throws IOException {
    var scene = new RestoreScene(Shape.SINGLE, folder);
    scene.declare(
        """
        {"defaults": {"type": "lxc", "storage": "local-lvm:2",
          "template": "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst"},
         "guests": [
          {"vmid": 301, "hostname": "front", "net0": "name=eth0,bridge=vmbr0,ip=192.0.2.1/24",
           "options": {"tags": "front"}},
          {"vmid": 302, "hostname": "store", "net0": "name=eth0,bridge=vmbr0,ip=192.0.2.2/24",
           "firewall": ["IN ACCEPT -source @tag:front -p tcp -dport 5432"]}]}
        """);
    assertThat(scene.run("apply --yes")).endsWith("exit DONE");
    assertThat(scene.api("GET", SET)).contains("192.0.2.1");
    return scene;
  }

  private static void assertOnlyFrontIsGone(RestoreScene scene) {
    assertThat(scene.api("GET", SET)).doesNotContain("192.0.2.1");
    assertThat(scene.run("resume --yes")).contains("No interrupted run");
    assertThat(scene.run("plan --detailed-exitcode")).endsWith("exit DONE");
    assertThat(scene.run("list")).contains("store").doesNotContain("301", "hold");
  }

  @Test
  void aRemovalUpdatesTheSetsOfOtherGuests() throws IOException {
    try (var scene = scene()) {
      assertThat(scene.approved("guest remove front")).endsWith("exit DONE");
      assertOnlyFrontIsGone(scene);
    }
  }

  @Test
  void resumeFinishesAKilledRemovalAndDestroysNothingElse() throws IOException {
    try (var scene = scene()) {
      String line = RestoreScene.confirming("guest remove front", scene.run("guest remove front"));
      assertThat(
              scene.killed(
                  line,
                  call -> !call.method().equals("GET") && call.path().contains("/302/firewall")))
          .isTrue();
      assertThat(scene.run("resume --yes")).doesNotContain("to destroy").endsWith("exit DONE");
      assertOnlyFrontIsGone(scene);
    }
  }
}
