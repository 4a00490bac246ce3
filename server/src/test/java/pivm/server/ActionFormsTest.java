package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.config.Kind;
import pivm.simulator.state.Access;

/** The forms that are derived from declared actions. */
class ActionFormsTest {
  private static final String VM =
      "{\"type\": \"vm\", \"vmid\": 101, \"template\": \"EXISTING\", \"node\": \"pve-2\"}";

  @TempDir Path folder;

  @Test
  void aGuestsFormsOfferRealChoicesAndItsEntryFollowsAMove() throws Exception {
    try (var site = new Site(folder, VM)) {
      Visitor root = site.root();
      assertThat(root.get("/guests/101").body())
          .contains("<option value=\"pve-1\">", ">scsi0 on local-lvm<", "value=\"move-disk\"")
          .doesNotContain(
              "<option value=\"pve-2\">", "<option value=\"local-lvm\">", "delete-snapshot");
      assertThat(root.get("/plan?do=move-disk&of=101&with=scsi0&with=local").body())
          .contains("Move a disk of vm101", "kept as an unused disk");

      root.post("/apply", root.answers("/plan?do=move&of=101&with=pve-3"));
      site.awaitIdle();

      assertThat(folder.resolve("compute/guest/proxmox_dsc_state.json"))
          .content()
          .contains("pve-3");
    }
  }

  @Test
  void aServiceIsOnlyOfferedToBeRestartedWhereThatCanWork() throws Exception {
    try (var site = new Site(folder, VM)) {
      var cluster = site.simulation.cluster();
      cluster.addGuest(Kind.QEMU, 150, "pve-1", "agent: 1\n", true);
      cluster.addGuest(Kind.QEMU, 151, "pve-1", "agent: 1\n", false);
      cluster.addGuest(Kind.QEMU, 152, "pve-1", "agent: 0\n", true);
      cluster.addGuest(Kind.QEMU, 153, "pve-1", "agent: 1\nostype: win11\n", true);
      cluster.change(all -> all.statistics().update());
      Visitor root = site.root();

      assertThat(root.get("/guests/150").body()).contains("restart-unit");
      // The container 100 runs, but a token has no way into it.
      for (int vmid : List.of(151, 152, 153, 100)) {
        assertThat(root.get("/guests/" + vmid).body())
            .as("%d", vmid)
            .doesNotContain("restart-unit");
      }
      assertThat(site.user("mara", "/vms/150", "PVEVMUser").get("/guests/150").body())
          .contains("Console")
          .doesNotContain("restart-unit");
    }
  }

  @Test
  void anOrphanIsDeletedFromItsStoragesPage() throws Exception {
    try (var site = new Site(folder, VM)) {
      site.simulation
          .cluster()
          .handle(
              SimRequest.of("POST", "/nodes/pve-2/storage/local-lvm/content")
                  .root()
                  .with("vmid", "900")
                  .with("filename", "vm-900-disk-0")
                  .with("size", "5G"));
      Visitor root = site.root();
      String plan = "/plan?do=delete-volume&of=local-lvm%3Avm-900-disk-0%40pve-2&with=";
      assertThat(root.get("/storages/local-lvm").body())
          .contains(plan.replace("&", "&amp;"))
          .containsOnlyOnce("do=delete-volume");
      assertThat(root.get(plan).body()).contains("Type <strong>vm-900-disk-0</strong>");

      root.post("/apply", root.answers(plan));
      site.awaitIdle();

      assertThat(root.get("/run").body()).contains("deleted");
      assertThat(
              site.simulation
                  .cluster()
                  .<Boolean>with(
                      all -> all.storages().find("pve-2", "local-lvm:vm-900-disk-0") == null))
          .isTrue();
    }
  }

  @Test
  void aUserOnlyGetsWhatTheirRightsAllow() throws Exception {
    try (var site = new Site(folder, VM)) {
      site.simulation
          .cluster()
          .change(cluster -> {
            cluster.access().addUser("mara@pve").password("mara");
            cluster
                .access()
                .grant(new Access.Entry("/vms/101", "user", "mara@pve", "PVEVMUser", true));
            cluster
                .access()
                .grant(new Access.Entry("/storage", "user", "mara@pve", "PVEDatastoreAdmin", true));
          });
      var user = new Visitor(site);
      user.login("mara@pve", "mara");

      assertThat(user.get("/guests/101").body()).doesNotContain("Show the plan");
      assertThat(user.get("/plan?do=move-disk&of=101&with=scsi0&with=local").statusCode())
          .isEqualTo(403);
      assertThat(user.get("/plan?do=delete-volume&of=local-lvm:vm-103-disk-0").statusCode())
          .isEqualTo(403);
    }
  }
}
