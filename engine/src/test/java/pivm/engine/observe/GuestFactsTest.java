package pivm.engine.observe;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

class GuestFactsTest {
  @ParameterizedTest
  @CsvSource({"QEMU, VM 100", "LXC, CT100"})
  void aDeletedNameIsGoneBeforeTheResourceListShowsIt(GuestType type, String name) {
    var listed =
        new ObservedGuest(
            type,
            100,
            "db",
            "pve-1",
            PowerState.STOPPED,
            false,
            null,
            0,
            0,
            0,
            null,
            new TreeSet<>(),
            null,
            null,
            null,
            null);

    assertThat(GuestFacts.with(listed, GuestConfig.of(type, new TreeMap<>())).name())
        .isEqualTo(name);
  }
}
