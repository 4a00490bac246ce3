package pivm.engine.model.operation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.manifest.Setting;
import pivm.proxmox.GuestType;

class SentValueCheckTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          QEMU | cpuunits   | 20000             | 10000                      | true
          QEMU | cpuunits   | 200               | 10000                      | false
          QEMU | agent      | 1,freeze-fs=0     | 1,freeze-fs-on-backup=0    | true
          QEMU | agent      | 1,freeze-fs=0     | 1                          | false
          LXC  | nameserver | 1.1.1.1,9.9.9.9   | 1.1.1.1 9.9.9.9            | true
          LXC  | nameserver | 1.1.1.1,9.9.9.9   | 9.9.9.9 1.1.1.1            | false
          """)
  void aValueFitsIfItMeansWhatWasSent(
      GuestType type, String key, String sent, String found, boolean fits) {
    assertThat(SentValueCheck.fits(type, key, Setting.of(sent), found)).isEqualTo(fits);
  }
}
