package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import pivm.engine.model.inventory.AccessRights;
import pivm.server.manager.plan.PlanFilter;

class ManifestLinesTest {
  @Test
  void onlyRootReadsTheTextOfANodesFile() {
    List<String> lines =
        List.of("+ {\"id\": \"*/etc/a\", \"text\": \"me \\\"hunter2\", \"mode\": \"0600\"}");
    SortedSet<String> audit =
        new TreeSet<>(
            List.of(
                "VM.Audit",
                "Sys.Audit",
                "Datastore.Audit",
                "Pool.Audit",
                "SDN.Audit",
                "Mapping.Audit"));
    var auditor = new AccessRights(false, new TreeMap<>(Map.of("/", audit)));
    assertThat(PlanFilter.manifestLines(lines, auditor))
        .containsExactly("+ {\"id\": \"*/etc/a\", \"text\": (hidden), \"mode\": \"0600\"}");
    assertThat(PlanFilter.manifestLines(lines, AccessRights.all())).isEqualTo(lines);
  }
}
