package pivm.engine.rails.backup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.proxmox.GuestType;

class BackupNameTest {

  @ParameterizedTest
  @CsvSource({
    "local:backup/vzdump-qemu-210-2026_01_17.vma.zst, true,  false",
    "local:backup/vzdump-lxc-210-2026_01_17.tar.zst,  false, true",
    "pbs:backup/vm/210/2026-01-17T12:00:00Z,          true,  false",
    "pbs:backup/ct/210/2026-01-17T12:00:00Z,          false, true",
    "local:backup/renamed.zst,                        true,  true"
  })
  void theNameTellsOfWhatTypeTheGuestWas(String volume, boolean vm, boolean container) {
    assertThat(BackupName.mayHold(GuestType.QEMU, volume)).isEqualTo(vm);
    assertThat(BackupName.mayHold(GuestType.LXC, volume)).isEqualTo(container);
  }
}
