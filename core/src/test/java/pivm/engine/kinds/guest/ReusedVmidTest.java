package pivm.engine.kinds.guest;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.plan.Plan;
import pivm.proxmox.GuestType;

class ReusedVmidTest {
  private static final String CARD = "virtio=BC:24:11:00:00:0%d,bridge=vmbr0";
  private static final String UUID = "uuid=6f11ac5d-d703-4742-8260-00000000000%d";

  @ParameterizedTest
  @CsvSource({
    "photos, 2, 2, 'name, UUID and MAC address'",
    "db,     2, 2, UUID and MAC address",
    "photos, 1, 1,",
    "photos, 1, 2,",
    "photos, 2, 1,",
    "db,     1, 2,",
    "db,     2, 1,"
  })
  void anImportedEntryOnlyChangesAGuestThatStillHasOneOfItsMarks(
      String name, int uuid, int mac, @Nullable String marks) {
    Plan plan =
        PlanningWorld.standard()
            .change(
                "stopped vm",
                String.join(
                    "\n",
                    "name: " + name,
                    "smbios1: " + UUID.formatted(uuid),
                    "net0: " + CARD.formatted(mac)),
                "'template': 'EXISTING', 'net0': '%s', 'options': {'smbios1': '%s'}"
                    .formatted(CARD.formatted(1), UUID.formatted(1)));

    if (marks == null) {
      assertThat(plan.obstacles()).isEmpty();
      assertThat(plan.steps()).isNotEmpty();
    } else {
      assertThat(plan.obstacles().getFirst().message()).contains("its " + marks + " differ");
      assertThat(plan.steps()).isEmpty();
    }
  }

  @Test
  void whatAFailedRestoreLeavesIsNotAnotherGuest() {
    String entry =
        PlanningWorld.entry("vm", "'template': 'EXISTING', 'net0': '" + CARD.formatted(1) + "'");
    Plan plan =
        PlanningWorld.standard()
            .guest(GuestType.QEMU, 310, "pve-01", PowerState.STOPPED, null, "memory: 128")
            .plan(entry);
    assertThat(plan.obstacles().toString()).doesNotContain("another guest");
  }
}
