package pivm.engine.rails.consequence;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.rails.World.GIB;
import static pivm.proxmox.GuestType.QEMU;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.operation.Operation;
import pivm.engine.rails.World;

/** Each running guest uses 100 MiB of memory, and the storage holds 1,000 GiB. */
class SizeChangesTest {
  private final World world = new World().node("a", 64, 4).storage("thin", "lvmthin", "images");

  private String asked() {
    List<String> found =
        world.review().consequences().stream()
            .filter(Consequence::waits)
            .map(Consequence::finding)
            .toList();
    return String.join("; ", found);
  }

  @ParameterizedTest
  @CsvSource({
    "lxc, true,  64,  it uses 100 MiB of memory and gets only 64 MiB",
    "vm,  true,  64,  it uses 100 MiB of memory and gets only 64 MiB",
    "lxc, true,  128, ''",
    "lxc, false, 64,  ''"
  })
  void lessMemoryThanAGuestUsesNeedsApproval(String type, boolean running, int mib, String said) {
    if (type.equals("vm")) {
      world.vm(200, "db", "a", running, "scsi0: thin:vm-200-disk-0,size=4G");
    } else {
      world.lxc(200, "db", "a", running, "rootfs: thin:vm-200-disk-0,size=4G");
    }
    world.configure(200, "memory=" + mib);
    assertThat(asked()).isEqualTo(said);
  }

  @ParameterizedTest
  @CsvSource({"8192, scsi0 gets 8 TiB on thin, which only holds 1000 GiB", "900, '', ''"})
  void aDiskThatOutgrowsItsStorageNeedsApproval(long gib, String disk, String storage) {
    world.vm(200, "db", "a", true, "scsi0: thin:vm-200-disk-0,size=4G");
    world.step("grow", new Operation.Resize(QEMU, 200, "scsi0", gib * GIB));
    assertThat(asked()).isEqualTo(disk.isEmpty() ? "" : disk + ", " + storage);
  }

  @Test
  void soDoesANewOne() {
    world.step("create", new Operation.Create(QEMU, 200, World.settings("scsi0=thin:9000")));
    assertThat(asked()).contains("scsi0 gets 8.8 TiB");
  }

  @Test
  void oneThatIsAlreadyTooLargeDoesNot() {
    world.vm(200, "db", "a", false, "scsi0: thin:vm-200-disk-0,size=2T");
    world.configure(200, "scsi0=thin:vm-200-disk-0,discard=on");
    assertThat(asked()).isEmpty();
  }
}
