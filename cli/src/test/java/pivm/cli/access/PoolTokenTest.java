package pivm.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.fixture.RestoreScene;
import pivm.engine.model.firewall.MaintainedSet;
import pivm.simulator.shape.Shape;

/** Privileges that come from a pool begin once a guest is in it, and go with the guest. */
class PoolTokenTest {
  private static final String TEMPLATE = "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst";

  @TempDir Path folder;

  private static void grant(RestoreScene scene, String path, String roles) {
    scene.api("PUT", "/access/acl", "path=" + path, "users=ops@pve", "roles=" + roles);
  }

  /** Limits the token to the pool, and lets it create a tagged container there. */
  private RestoreScene scene() throws IOException {
    var scene = new RestoreScene(Shape.SINGLE, folder);
    scene.api("POST", "/pools", "poolid=lab");
    grant(scene, "/vms", "PVEAuditor");
    grant(scene, "/pool/lab", "PIVM");
    scene.run(
        "guest add 300 type=lxc hostname=web memory=128 storage=local-lvm:1 pool=lab tags=web"
            + " mp0=local-lvm:1,mp=/srv,backup=1 template="
            + TEMPLATE);
    assertThat(scene.run("apply 300 --yes")).endsWith("exit DONE");
    assertThat(scene.config(300)).contains("tags: web");
    return scene;
  }

  @Test
  void aGuestIsOnlyReplacedIfItsBackupCanBeReadWithoutIt() throws IOException {
    try (var scene = scene()) {
      scene.run("guest set 300 state=running");
      scene.api("POST", "/nodes/pve-1/lxc/300/status/start");
      assertThat(scene.run("guest recreate 300 --yes"))
          .contains("VM.Backup on /vms to read its backups", "Nothing was changed")
          .doesNotContain("/vms/", "won't be stopped");
      scene.api("POST", "/access/roles", "roleid=Backups", "privs=VM.Backup");
      grant(scene, "/vms", "Backups");
      assertThat(scene.approved("guest recreate 300 --yes")).endsWith("exit DONE");
      assertThat(scene.config(300)).contains("tags: web", "mp0: ");
    }
  }

  @Test
  void aGuestOutsideHaKeepsItsBackupJobAlthoughHaCannotBeRead() throws IOException {
    try (var scene = scene()) {
      scene.api("POST", "/cluster/backup", "id=own", "vmid=300", "storage=local", "schedule=1:00");
      scene.api("POST", "/access/roles", "roleid=Backups", "privs=VM.Backup");
      grant(scene, "/vms", "Backups");
      grant(scene, "/storage", "PIVM");
      grant(scene, "/nodes", "PIVM");
      scene.api("PUT", "/access/acl", "path=/", "users=ops@pve", "roles=PIVM", "delete=1");

      assertThat(scene.run("guest recreate 300")).doesNotContain("may lose", "Also destroyed");
      assertThat(scene.approved("guest recreate 300 --yes")).endsWith("exit DONE");
      assertThat(scene.api("GET", "/cluster/backup/own")).contains("300");
    }
  }

  @Test
  void aPoolThatTheTokenCannotSeeIsNotCalledMissing() throws IOException {
    try (var scene = scene()) {
      scene.api("POST", "/access/roles", "roleid=Viewer", "privs=VM.Audit");
      grant(scene, "/pool", "Viewer");
      scene.api("PUT", "/access/acl", "path=/pool/lab", "users=ops@pve", "roles=PIVM", "delete=1");

      assertThat(scene.run("plan")).contains("Pool.Audit on /pool/lab").doesNotContain("pvesh");
    }
  }

  @Test
  void aRemovalSaysWhoCanRestoreTheGuest() throws IOException {
    try (var scene = scene()) {
      assertThat(scene.approved("guest remove 300 --yes"))
          .contains("so only an administrator can restore it")
          .doesNotContain("pivm guest restore")
          .endsWith("exit DONE");
      assertThat(scene.run("guest restore 300")).contains("VM.Backup on /vms/300");
    }
  }

  @Test
  void aLostGuestReturnsToItsPoolAndKeepsItsPlaceInSets() throws IOException {
    try (var scene = scene()) {
      scene.api("POST", "/access/roles", "roleid=More", "privs=VM.Backup,VM.Config.Network");
      grant(scene, "/vms", "More");
      scene.declare(
          """
          [{"type": "lxc", "vmid": 300, "hostname": "web", "pool": "lab", "template": "EXISTING",
            "options": {"tags": "web"}, "net0": "name=eth0,bridge=vmbr0,ip=10.99.0.15/24"},
           {"type": "lxc", "vmid": 301, "hostname": "store", "pool": "lab", "template": "%s",
            "memory": 128, "storage": "local-lvm:1", "firewall": ["IN ACCEPT -source @tag:web"]}]
          """
              .formatted(TEMPLATE));
      assertThat(scene.run("apply 300 301 --yes")).endsWith("exit DONE");
      scene.simulation.cluster().addBackup(300, "local", Duration.ZERO);
      scene
          .simulation
          .cluster()
          .change(cluster -> cluster.removeGuest(Objects.requireNonNull(cluster.findGuest(300))));
      assertThat(scene.run("guest restore 300 --yes")).endsWith("exit DONE");
      assertThat(scene.api("GET", "/pools", "poolid=lab")).contains("lxc/300");
      assertThat(
              scene.api(
                  "GET",
                  "/nodes/pve-1/lxc/301/firewall/ipset/"
                      + Objects.requireNonNull(MaintainedSet.of("@tag:web")).name()))
          .contains("10.99.0.15");
    }
  }

  @Test
  void aBackupThatIsListedButCannotBeReadIsNotCalledDamaged() throws IOException {
    try (var scene = scene()) {
      scene.api(
          "POST", "/access/roles", "roleid=Files", "privs=Datastore.Allocate,Datastore.Audit");
      grant(scene, "/storage/local", "Files");
      scene.simulation.cluster().addBackup(300, "local", Duration.ZERO);
      assertThat(scene.run("guest restore 300 --as 301 --yes"))
          .doesNotContain("to read a backup there");
      scene
          .simulation
          .cluster()
          .change(cluster -> cluster.removeGuest(Objects.requireNonNull(cluster.findGuest(300))));
      assertThat(scene.run("guest restore 300"))
          .contains("the configuration in local:backup/", "requires VM.Backup on /vms/300")
          .doesNotContain("may not be restorable");
    }
  }

  @Test
  void aRecreationSaysThatItCannotSeeHa() throws IOException {
    try (var scene = scene()) {
      scene.api("POST", "/access/roles", "roleid=Backups", "privs=VM.Backup");
      grant(scene, "/vms", "Backups");
      grant(scene, "/nodes", "PVEAuditor");
      grant(scene, "/storage", "PIVM");
      grant(scene, "/", "NoAccess");
      scene.api("POST", "/cluster/ha/resources", "sid=ct:300", "state=stopped");
      assertThat(scene.run("guest recreate 300")).contains("may lose HA settings");
    }
  }

  @Test
  void aStartWaitsForTheMemoryThatTheSamePlanFrees() throws IOException {
    try (var scene = scene()) {
      scene.run(
          "guest add 301 type=lxc hostname=store memory=128 storage=local-lvm:1 pool=lab"
              + " template="
              + TEMPLATE);
      assertThat(scene.run("apply 301 --yes")).endsWith("exit DONE");
      scene.api("POST", "/nodes/pve-1/lxc/300/status/start");
      grant(scene, "/nodes", "NoAccess");
      scene.run("guest set 300 state=stopped");
      assertThat(scene.approved("apply 300 --yes")).endsWith("exit DONE");
      scene.api("POST", "/nodes/pve-1/lxc/301/status/start");
      scene.run("guest set 300 state=running");
      scene.run("guest set 301 state=stopped");
      assertThat(scene.approved("apply 300 301 --yes")).endsWith("exit DONE");
    }
  }
}
