package pivm.engine.answers;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.report.UpdateStatus;
import pivm.engine.report.UpdateStatus.LastUpdate;

class UpdateQueriesTest {
  private static String shownTo(String... privileges) {
    var failed =
        new LastUpdate(true, 150, "wiki", "pve-1", false, "down since: payroll", Instant.EPOCH);
    var rights =
        new AccessRights(false, new TreeMap<>(Map.of("/", new TreeSet<>(List.of(privileges)))));
    return UpdateQueries.Status.seenBy(
            new UpdateStatus(List.of(), List.of(failed)), new Visibility(rights))
        .guests()
        .getFirst()
        .what();
  }

  @Test
  void aFailedUpdateOnlyNamesServicesToThoseWhoMayEnterTheGuest() {
    assertThat(shownTo("VM.Audit", "VM.Console")).contains("payroll");
    assertThat(shownTo("VM.Audit")).contains("has failed").doesNotContain("payroll");
  }
}
