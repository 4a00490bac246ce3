package pivm.engine.plan.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Reading;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.proxmox.ApiCall;

/** Volumes used by another guest are never removed, whether that guest is declared or not. */
class SharedVolumeTest {
  private static final String TEMPLATE = "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst";

  private Manager manager;

  @BeforeEach
  void twoContainers(@TempDir Path state) {
    manager = new Manager(Manager.cluster().build(), state);
    done(container(210, "web").with("mp0", "local-lvm:1,mp=/data"));
    done(container(300, "db"));
  }

  private static ApiCall container(int vmid, String name) {
    return ApiCall.post("/nodes/pve-01/lxc")
        .with("vmid", vmid)
        .with("hostname", name)
        .with("ostemplate", TEMPLATE)
        .with("rootfs", "local-lvm:1");
  }

  private void done(ApiCall call) {
    manager.proxmox.call(call);
    manager.proxmox.sleep(Duration.ofMinutes(5));
  }

  private static ApiCall config(int vmid) {
    return ApiCall.put("/nodes/pve-01/lxc/" + vmid + "/config");
  }

  private PlanningResult plan(int vmid, GuestActionPlanner action) throws InterruptedException {
    var named = new TreeSet<>(List.of(vmid));
    return manager.pipeline.planDirectly(
        Manager.read("[]"),
        named,
        (inventory, _) -> {
          ObservedGuest guest = inventory.guest(vmid);
          if (guest == null) {
            throw new AssertionError(vmid + " is not there");
          }
          return action.plan(guest, inventory);
        },
        Pipeline.ReviewInput.forGuests(named));
  }

  private static List<String> refusals(PlanningResult planned) {
    return planned.reviewed().verdicts().stream()
        .filter(one -> one.rail() == Rail.DESTRUCTIVE && one.isBlocked())
        .map(Verdict::message)
        .toList();
  }

  private static List<String> neededBy(PlanningResult planned) {
    return Objects.requireNonNull(planned.preflights().get(210)).dependents()
            instanceof Reading.Known(var all)
        ? all
        : List.of();
  }

  @Test
  void aGuestWhoseDiskAnotherMountsIsNotDestroyed() throws Exception {
    String disk = String.valueOf(manager.config("/nodes/pve-01/lxc/210", "mp0")).split(",")[0];
    done(config(300).with("mp0", disk + ",mp=/shared"));

    PlanningResult planned = plan(210, new GuestActionPlanner.Destroy());

    assertThat(refusals(planned))
        .containsExactly(
            disk
                + " of lxc 210 web is also mp0 of lxc 300 db, which would lose it; detach the volume from the other guest first");
    assertThat(neededBy(planned)).containsExactly("mp0 of lxc 300 db (" + disk + ")");
  }

  @Test
  void aSnapshotOfAnotherGuestCountsToo() throws Exception {
    String disk = String.valueOf(manager.config("/nodes/pve-01/lxc/210", "mp0")).split(",")[0];
    done(config(300).with("mp0", disk + ",mp=/shared"));
    done(ApiCall.post("/nodes/pve-01/lxc/300/snapshot").with("snapname", "before"));
    done(config(300).with("delete", "mp0"));

    assertThat(refusals(plan(210, new GuestActionPlanner.Destroy())))
        .singleElement()
        .asString()
        .contains("mp0 of lxc 300 db in its snapshot before");
  }

  @Test
  void whatAnotherGuestDoesNotUseGoesAsBefore() throws Exception {
    PlanningResult planned = plan(210, new GuestActionPlanner.Destroy());

    assertThat(refusals(planned)).isEmpty();
    assertThat(neededBy(planned)).isEmpty();
    assertThat(manager.run(planned).succeeded()).isTrue();
  }

  @Test
  void whoBeginsToUseADiskAfterThePlanIsNotHarmed() throws Exception {
    PlanningResult planned = plan(210, new GuestActionPlanner.Destroy());
    String disk = String.valueOf(manager.config("/nodes/pve-01/lxc/210", "mp0")).split(",")[0];
    done(config(300).with("mp0", disk + ",mp=/shared"));

    assertThat(manager.run(planned).succeeded()).isFalse();
    assertThat(manager.config("/nodes/pve-01/lxc/210", "mp0")).contains(disk);
  }

  @Test
  void aTemplateIsNeededByItsLinkedClones() throws Exception {
    done(
        ApiCall.post("/nodes/pve-01/qemu")
            .with("vmid", 900)
            .with("name", "base")
            .with("scsi0", "local:1,format=qcow2"));
    done(ApiCall.post("/nodes/pve-01/qemu/900/template"));
    done(ApiCall.post("/nodes/pve-01/qemu/900/clone").with("newid", 901).with("name", "copy"));

    PlanningResult planned = plan(900, new GuestActionPlanner.Destroy());

    assertThat(refusals(planned)).singleElement().asString().contains("the linked clone vm 901");
  }

  @Test
  void guestsOfASilentNodeAreNamedAndNotTakenForStrangers() throws Exception {
    done(
        ApiCall.post("/nodes/pve-02/lxc")
            .with("vmid", 400)
            .with("hostname", "far")
            .with("ostemplate", TEMPLATE)
            .with("rootfs", "local-lvm:1"));
    manager.proxmox.cluster().change(cluster -> cluster.node("pve-02").online(false));

    PlanningResult planned = plan(210, new GuestActionPlanner.Destroy());

    assertThat(neededBy(planned)).containsExactly("perhaps lxc 400 far (pve-02 is offline)");
    // Without quorum, the change can only be approved for later.
    assertThat(planned.reviewed().laterConfirmations()).isNotEmpty();
    assertThat(planned.reviewed().verdicts())
        .anyMatch(one -> one.message().contains("PIVM can't tell whether"));
  }

  @Test
  void aDetachedDiskThatAnotherGuestUsesIsNotDeleted() throws Exception {
    String disk = String.valueOf(manager.config("/nodes/pve-01/lxc/210", "mp0")).split(",")[0];
    done(config(300).with("mp0", disk + ",mp=/shared"));
    done(config(210).with("delete", "mp0"));

    PlanningResult planned =
        manager.plan(
            """
            [{"type": "lxc", "vmid": 210, "hostname": "web", "template": "EXISTING",
              "snapshot": "unavailable-accepted", "options": {"unused0": null}}]
            """);

    assertThat(refusals(planned))
        .singleElement()
        .asString()
        .startsWith(disk + " of lxc 210 web is also mp0 of lxc 300 db");
  }

  @Test
  void aTemplateGoesInOneRunWithItsLinkedClone() throws Exception {
    done(
        ApiCall.post("/nodes/pve-01/qemu")
            .with("vmid", 900)
            .with("name", "base")
            .with("scsi0", "local:1,format=qcow2"));
    done(ApiCall.post("/nodes/pve-01/qemu/900/template"));
    done(ApiCall.post("/nodes/pve-01/qemu/900/clone").with("newid", 901).with("name", "copy"));

    PlanningResult planned =
        manager.plan(
            """
            [{"type": "vm", "vmid": 900, "hostname": "base", "state": "absent"},
             {"type": "vm", "vmid": 901, "hostname": "copy", "state": "absent"}]
            """);
    assertThat(refusals(planned)).isEmpty();
    assertThat(planned.plan().steps().getLast().after()).contains("901/destroy");
  }
}
