package pivm.engine.plan.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.rails.OwnSnapshot;
import pivm.proxmox.ApiCall;
import pivm.simulator.config.Kind;

/** ZFS can only roll back to the latest snapshot, which an interrupted run may have left. */
class RollbackOnZfsTest {
  private static final String CONTAINER =
      """
      arch: amd64
      hostname: web
      memory: 512
      rootfs: tank:subvol-209-disk-0,size=8G
      """;

  private Manager manager;

  @BeforeEach
  void begin(@TempDir Path state) {
    manager =
        new Manager(
            Manager.cluster()
                .storage("tank", "zfspool", Map.of("content", "images,rootdir"), 100L << 30)
                .guest(Kind.LXC, 209, "pve-01", CONTAINER, true)
                .build(),
            state);
    snapshot(OwnSnapshot.NAME, OwnSnapshot.MARK + "before the changes of plan 1");
  }

  private void snapshot(String name, String description) {
    manager.proxmox.call(
        ApiCall.post("/nodes/pve-01/lxc/209/snapshot")
            .with("snapname", name)
            .with("description", description));
    manager.proxmox.sleep(Duration.ofMinutes(1));
  }

  private List<String> snapshots() {
    return manager.proxmox.call(ApiCall.get("/nodes/pve-01/lxc/209/snapshot")).objects().stream()
        .map(one -> one.text("name", ""))
        .filter(name -> !name.equals("current"))
        .toList();
  }

  private boolean goesBack() throws InterruptedException {
    var named = new TreeSet<>(List.of(209));
    var action = new GuestActionPlanner.Rollback(OwnSnapshot.NAME);
    var result =
        manager.run(
            manager.pipeline.planDirectly(
                Manager.read("[]"),
                named,
                (inventory, _) ->
                    action.plan(Objects.requireNonNull(inventory.guest(209)), inventory),
                Pipeline.ReviewInput.forGuests(named)));
    return !result.steps().isEmpty() && result.succeeded();
  }

  @Test
  void whatACutOffRunHasLeftIsRemovedBefore() throws Exception {
    snapshot(OwnSnapshot.INTERIM, OwnSnapshot.MARK + "before the changes of plan 2");

    assertThat(goesBack()).isTrue();

    assertThat(snapshots()).containsExactly(OwnSnapshot.NAME);
  }
}
