package pivm.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.engine.plan.result.PlanningResult;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.json.Json;

/** Questions, protection and backups before a guest or one of its disks is destroyed. */
abstract class DestroyedGuests extends RestartedGuests {
  @Test
  void aDiskThatAnotherGuestMountsIsNotTakenFromUnderIt() throws Exception {
    int owner = newId();
    int user = newId();
    operator.apply(container(owner, storage(1) + ", \"memory\": 128"));
    operator.apply(container(user, storage(1) + ", \"memory\": 128"));
    String owned = site().path(GuestType.LXC, owner) + "/config";
    site().directly(ApiCall.put(owned).with("mp0", place().ctStorage() + ":1,mp=/data"));
    String disk = site().config(GuestType.LXC, owner).text("mp0", "").split(",", 2)[0];
    site()
        .directly(
            ApiCall.put(site().path(GuestType.LXC, user) + "/config")
                .with("mp0", disk + ",mp=/shared"));

    PlanningResult planned = operator.plan(container(owner, "\"state\": \"absent\""));

    assertThat(planned.reviewed().blocked()).isTrue();
    assertThat(planned.reviewed().verdicts())
        .anyMatch(one -> one.message().contains(disk) && one.message().contains("lxc " + user));
    // A container keeps a detached volume as unused0, even if it belongs to another guest.
    for (String key : List.of("mp0", "unused0")) {
      assertThat(site().config(GuestType.LXC, user).members()).containsKey(key);
      site()
          .directly(ApiCall.put(site().path(GuestType.LXC, user) + "/config").with("delete", key));
    }
    operator.apply(container(owner, "\"state\": \"absent\""));
  }

  @Test
  void aTemplateStaysWhileALinkedCloneRestsOnIt() throws Exception {
    int template = blankVm();
    operator.apply(vm(template, "\"state\": \"template\""));
    int linked = newId();
    operator.apply(
        """
        [{"type": "vm", "vmid": %d, "hostname": "linked-%d", "template": %d, "clone": "linked"}]
        """
            .formatted(linked, linked, template));

    PlanningResult planned = operator.plan(vm(template, "\"state\": \"absent\""));

    assertThat(planned.reviewed().blocked()).isTrue();
    assertThat(planned.reviewed().verdicts())
        .anyMatch(one -> one.message().contains("the linked clone vm " + linked));
  }

  @Test
  void aGuestThatIsGoneWaitsForADecision() throws Exception {
    int vmid = newId();
    String declared = container(vmid, storage(1) + ", \"memory\": 128");
    operator.apply(declared);
    site().remove(vmid);

    PlanningResult planned = operator.plan(declared);

    assertThat(planned.reviewed().runnable()).isEmpty();
    assertThat(planned.reviewed().verdicts())
        .anyMatch(one -> one.message().contains("pivm guest recreate " + vmid));
  }

  @Test
  void aContainerIsBackedUpBeforeItIsDestroyed() throws Exception {
    int vmid = newId();
    operator.apply(container(vmid, storage(1) + ", \"memory\": 128, \"state\": \"running\""));

    operator.applyBackedUp(container(vmid, "\"state\": \"absent\""));

    assertThat(site().exists(vmid)).isFalse();
    assertThat(site().backups(vmid)).singleElement().satisfies(DestroyedGuests::isKept);
  }

  @Test
  void aVmIsBackedUpBeforeADiskOfItIsDeleted() throws Exception {
    int vmid = blankVm();
    String disk = "\"" + place().vmStorage() + ":1\"";
    operator.apply(vm(vmid, "\"options\": {\"scsi1\": " + disk + "}"));

    operator.applyBackedUp(vm(vmid, "\"options\": {\"scsi1\": null, \"unused0\": null}"));

    assertThat(site().config(GuestType.QEMU, vmid).members()).doesNotContainKey("scsi1");
    assertThat(site().backups(vmid)).singleElement().satisfies(DestroyedGuests::isKept);
  }

  private static void isKept(Json.Obj backup) {
    assertThat(backup.text("notes")).startsWith("PIVM, ").contains("as it was before");
    assertThat(backup.flag("protected")).isTrue();
    assertThat(backup.integer("size")).isPositive();
  }
}
