package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.RestoreScene;
import pivm.simulator.shape.Shape;

/** What happens to the rules and jobs that name a guest. */
class GoneOrRenamedGuestTest {
  @TempDir Path folder;

  @Test
  void aRuleKeepsTheAddressOfAGuestThatWasRenamedByHand() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.set(101, "net0", "name=eth0,bridge=vmbr0,ip=10.9.0.7/24");
      scene.declare(
          """
          [{"type": "lxc", "vmid": 101, "hostname": "wiki", "template": "EXISTING"},
           {"type": "vm", "vmid": 100, "hostname": "db", "template": "EXISTING",
            "firewall": ["IN ACCEPT -source @wiki -p tcp -dport 5432"]}]
          """);
      assertThat(scene.run("apply --yes")).contains("10.9.0.7").endsWith("exit DONE");
      scene.api("PUT", "/nodes/pve-1/lxc/101/config", "hostname=notes");
      scene.simulation.cluster().advance(Duration.ofMinutes(1));

      assertThat(scene.run("apply 100 --yes")).contains("lacks its declared name");
      assertThat(scene.api("GET", "/nodes/pve-1/qemu/100/firewall/ipset/pivm_wiki"))
          .contains("10.9.0.7");

      scene.set(101, "net0", "name=eth0,bridge=vmbr0,ip=10.9.0.8/24");
      scene.run("apply 100 --yes");
      assertThat(scene.api("GET", "/nodes/pve-1/qemu/100/firewall/ipset/pivm_wiki"))
          .doesNotContain("10.9.0.");
    }
  }

  @Test
  void removingAJobWithItsLastGuestLeavesOtherBackupsCertain() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder, "Sys.Modify", "Datastore.Allocate")) {
      scene.api(
          "POST", "/cluster/backup", "id=own", "vmid=101", "storage=local", "schedule=2099-01-01");
      scene.run("import 101");
      scene.run("guest set 101 state=absent");
      scene.run("backup-job remove own");

      assertThat(scene.run("plan"))
          .contains("1 guest and 1 backup job to destroy")
          .doesNotContain("blocked", "may no longer be backed up");
    }
  }

  @Test
  void anUndoKeepsTheNeedsOfOtherEntriesValid() throws IOException {
    try (var scene = new RestoreScene(Shape.SINGLE, folder)) {
      scene.run("import 100 101");
      scene.run("guest set 100 hostname=data");
      scene.run("guest set 101 needs=data");
      assertThat(scene.run("apply --yes")).endsWith("exit DONE");

      scene.set(100, "lock", "backup");
      assertThat(scene.run("undo --yes"))
          .contains("locked")
          .doesNotContain("invalid", "was reverted");
      scene.guest(100, guest -> String.valueOf(guest.config().remove("lock")));

      assertThat(scene.run("undo --yes"))
          .contains("101: \"needs\": [\"db\"]")
          .endsWith("exit DONE");
      assertThat(scene.run("plan --detailed-exitcode")).endsWith("exit DONE");
    }
  }
}
