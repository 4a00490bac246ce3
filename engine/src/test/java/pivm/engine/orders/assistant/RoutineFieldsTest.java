package pivm.engine.orders.assistant;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.plan.stored.Edit;

class RoutineFieldsTest {
  @ParameterizedTest
  @CsvSource({
    "CHANGE, memory=2048,",
    "CHANGE, options.tags=+web,",
    "CHANGE, net0=bridge=vmbr1, net0",
    "CHANGE, storage=+10G, storage",
    "CHANGE, restart=allowed, restart",
    "CREATE, net0=bridge=vmbr1,",
    "CREATE, options.features=nesting=1,",
    "CREATE, options.features=keyctl=1, options.features",
    "CREATE, options.scsi0=local:1, options.scsi0",
    "CREATE, storage=local-lvm:100,",
    "CREATE, storage=local-lvm:101, Disk space of 101 GiB"
  })
  void anEditNeedsAPersonForAnythingButSizesPowerAndLabels(
      Edit.Verb verb, String field, @Nullable String needsPerson) {
    assertThat(RoutineFields.exceededBy(List.of(new Edit(verb, Edit.GUEST, "101", List.of(field)))))
        .isEqualTo(needsPerson);
  }

  @Test
  void theDisksOfAllNewGuestsCountTogether() {
    var guest = new Edit(Edit.Verb.CREATE, Edit.GUEST, "101", List.of("storage=local-lvm:60"));
    assertThat(RoutineFields.exceededBy(List.of(guest, guest.on(List.of(102)))))
        .isEqualTo("Disk space of 120 GiB");
  }
}
