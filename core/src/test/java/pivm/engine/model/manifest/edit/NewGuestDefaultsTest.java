package pivm.engine.model.manifest.edit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.proxmox.GuestType;

class NewGuestDefaultsTest {
  private static final String IMAGE = "local:import/debian-13-genericcloud-amd64.qcow2";

  @ParameterizedTest
  @CsvSource({
    "ssh_keys=from:100, true",
    "cloud_init.password=env:ROOT, true",
    "memory=4096, false",
    "options.description=keeps passwords, false"
  })
  void anAssistantsVmOnlyGetsAUserWhoCanLogIn(String field, boolean hasUser) {
    var defaults = new NewGuestDefaults(Map.of());
    assertThat(defaults.of(GuestType.QEMU, IMAGE, List.of(field))).containsKey("cloud_init.user");
    assertThat(
            defaults
                .forAssistant(GuestType.QEMU, IMAGE, List.of(field))
                .containsKey("cloud_init.user"))
        .isEqualTo(hasUser);
  }
}
