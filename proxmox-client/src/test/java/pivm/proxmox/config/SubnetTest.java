package pivm.proxmox.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SubnetTest {
  @ParameterizedTest
  @CsvSource({
    "10.0.0.1, true",
    "0.0.0.0, true",
    "fd00::01, true",
    "0064:ff9b::1, true",
    "10.0.0.01, false",
    "01.0.0.1, false",
    "10.0.0.256, false",
    "10.0.1, false",
    "[fd00::1], false",
    "fe80::1%eth0, false",
    "nas, false"
  })
  void anAddressIsValidIfProxmoxAcceptsIt(String address, boolean valid) {
    assertThat(Subnet.isValidAddress(address)).isEqualTo(valid);
    assertThat(Subnet.isValid(address + "/24")).isEqualTo(valid);
  }

  @ParameterizedTest
  @CsvSource({
    "0.0.0.0/0, true",
    "fd00::/128, true",
    "10.0.0.0/33, false",
    "10.0.0.0/024, false",
    "10.0.0.0, false"
  })
  void thePrefixMustFitTheAddress(String network, boolean valid) {
    assertThat(Subnet.isValid(network)).isEqualTo(valid);
  }
}
