package pivm.engine.procedures.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.model.backup.GuestBackup;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.observe.BackupReader;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.Observer;
import pivm.proxmox.ApiCall;

/** Keeps the backups and proofs of a guest apart from those of others with its VMID. */
class ReusedVmidTest {

  @TempDir Path folder;
  private RehearsalWorld world;

  @BeforeEach
  void start() {
    world = new RehearsalWorld(folder);
  }

  private GuestBackup coverage(int vmid) {
    Observer observer = world.context().observer();
    Inventory seen = observer.observe(ObservationRequest.of(new TreeSet<>()));
    return Objects.requireNonNull(
        new BackupReader(world.proxmox)
            .read(seen, world.proxmox.now(), (_, listing) -> listing.get())
            .with(world.records.of(List.of(vmid), seen, observer, world.proxmox))
            .guests()
            .get(vmid));
  }

  @Test
  void aNewGuestInheritsNeitherTheProofNorTheBackupsOfItsVmid() throws InterruptedException {
    world.rehearse(203);
    assertThat(coverage(203).proven()).isNotNull();
    for (ApiCall call :
        List.of(
            ApiCall.post("/nodes/pve-01/lxc/203/status/stop"),
            ApiCall.delete("/nodes/pve-01/lxc/203"),
            ApiCall.post("/nodes/pve-01/lxc")
                .with("vmid", 203)
                .with("hostname", "mail")
                .with("ostemplate", "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst")
                .with("rootfs", "local-lvm:8")
                .with("unprivileged", true)
                .with("net0", "name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:03:01"))) {
      world.proxmox.call(call);
      world.cluster.advance(Duration.ofMinutes(1));
    }

    assertThat(coverage(203).rehearsal()).isNull();
    assertThat(coverage(203).last()).isNull();
    assertThat(world.plan(100).leftOut().get(203)).startsWith("no backup of it was found");

    world.backUp(203);
    world.manifest = "[]";
    world.rehearse(203);
    assertThat(coverage(203).rehearsal()).isNotNull();
    assertThat(coverage(203).proven()).isNull();
  }

  @Test
  void anotherGuestIsRecognizedWhenItsNodeHasForgottenItsCreation() throws InterruptedException {
    world.rehearse(203);
    world.guest(203, mail -> mail.config().put("hostname", "renamed"));
    assertThat(coverage(203).proven()).isNotNull();

    world.guest(
        203,
        other -> other.config().put("net0", "name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:09:09"));
    assertThat(coverage(203).rehearsal()).isNull();
    assertThat(world.plan(100, 203).planned().plan().obstacles().getFirst().message())
        .contains("belongs to mail, which used to have this VMID");
  }

  @Test
  void aGuestKeepsItsBackupsWhenItIsCloned() throws InterruptedException {
    world.proxmox.call(ApiCall.post("/nodes/pve-01/lxc/203/status/stop"));
    world.cluster.advance(Duration.ofMinutes(1));
    world.proxmox.call(ApiCall.post("/nodes/pve-01/lxc/203/clone").with("newid", 204));
    world.cluster.advance(Duration.ofMinutes(5));
    assertThat(world.vmids()).contains(204);
    assertThat(coverage(203).last()).isNotNull();
  }
}
