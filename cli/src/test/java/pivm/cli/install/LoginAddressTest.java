package pivm.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoginAddressTest {
  @ParameterizedTest
  @CsvSource({
    "pve, pve:8006 pve:443",
    "https://PVE.example.org, pve.example.org:443 pve.example.org:8006",
    "pve/#v1:0:18, pve:443 pve:8006",
    "https://pve:8006/#v1:0:=lxc%2F101:4, pve:8006",
    "https://pve:443/api2/json?x=1, pve:443",
    "[fd00::1], [fd00::1]:8006 [fd00::1]:443",
    "pve:99999, ''",
    "root@pve, ''",
    "two words, ''"
  })
  void anAddressIsTakenAsTypedOrPasted(String typed, String tried) {
    assertThat(String.join(" ", LoginAddress.candidates(typed)).replace("https://", ""))
        .isEqualTo(tried);
  }
}
