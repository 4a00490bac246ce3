package pivm.engine.kinds.guest.create;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.kinds.guest.PlanningWorld;

class WizardFieldsTest {
  @ParameterizedTest
  @CsvSource({"lvm, 20, 15", "lvm, 60, 32", "lvmthin, 20, 32"})
  void aSmallStorageThatReservesItsDisksGetsASmallOne(String type, long free, int size) {
    var world =
        new PlanningWorld()
            .node("pve-1", 64)
            .storage("ssd", type, false, "images")
            .free("ssd", free << 30);
    var entries =
        PlanningWorld.read(
            "{'defaults': {'storage': 'ssd'}, 'guests': [{'type': 'vm', 'vmid': 310, 'hostname': 'db', 'template': 'local:import/debian-13-genericcloud.qcow2'}]}"
                .replace('\'', '"'));

    assertThat(WizardFields.storage(entries.guests().getFirst(), world.inventory()))
        .contains("storage=ssd:" + size);
  }
}
