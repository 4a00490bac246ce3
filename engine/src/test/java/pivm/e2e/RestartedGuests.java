package pivm.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.rails.Question;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;

/** Changes that a restart applies, and the protection while it takes place. */
abstract class RestartedGuests extends OnACluster {
  @Test
  void whoRestartsAVmIsAskedAboutTheDiskThatSomebodyHasRemoved() throws Exception {
    int vmid = blankVm();
    String path = site().path(GuestType.QEMU, vmid) + "/config";
    site().directly(ApiCall.put(path).with("sata0", place().vmStorage() + ":1,format=qcow2"));
    operator.act(vmid, new GuestActionPlanner.Start());
    site().directly(ApiCall.put(path).with("delete", "sata0"));
    assertThat(site().config(GuestType.QEMU, vmid).members()).doesNotContainKey("sata0");

    PlanningResult reboot = operator.planned(vmid, new GuestActionPlanner.Reboot(60));

    List<String> questions =
        reboot.reviewed().openConfirmations().stream().map(Question::question).toList();
    assertThat(questions).singleElement().asString().contains("detach sata0");
  }

  @Test
  void theSnapshotBeforeAChangeIsTheNewestAndAlone() throws Exception {
    int vmid = newId();
    String declared = storage(1) + ", \"memory\": %d";
    operator.apply(container(vmid, declared.formatted(128)));
    operator.apply(container(vmid, declared.formatted(144)));
    operator.apply(container(vmid, declared.formatted(160)));

    assertThat(operator.snapshots(vmid)).extracting(Snapshot::name).contains(OwnSnapshot.NAME);
    assertThat(operator.snapshots(vmid))
        .extracting(Snapshot::name)
        .doesNotContain(OwnSnapshot.INTERIM);
    operator.act(vmid, new GuestActionPlanner.Rollback(OwnSnapshot.NAME));
    assertThat(site().config(GuestType.LXC, vmid).text("memory")).isEqualTo("144");
  }
}
