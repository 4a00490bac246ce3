package pivm.engine.answers.kind;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.plan.stored.Edit;

class UpdatesContractTest {
  @ParameterizedTest
  @CsvSource({"true, health_checks=true", "false, health_check=true"})
  void onlyRootMayDeclareTheCommandThatUpdatesRun(boolean nodes, String command) {
    ResourceKind<?> kind = nodes ? ResourceKinds.HOST_UPDATES : ResourceKinds.CONTAINER_UPDATES;
    SortedSet<String> privileges = new TreeSet<>(List.of("Sys.Modify", "VM.Console"));
    var admin = new AccessRights(false, new TreeMap<>(Map.of("/", privileges)));
    KindContract contract = KindContract.of(kind);
    assertThat(contract.mayDeclare(admin, edit(kind, "reboot=never"))).isTrue();
    assertThat(contract.mayDeclare(admin, edit(kind, command))).isFalse();
    assertThat(contract.mayDeclare(AccessRights.all(), edit(kind, command))).isTrue();
  }

  private static Edit edit(ResourceKind<?> kind, String field) {
    return new Edit(Edit.Verb.CHANGE, kind.entry(), "", List.of(field));
  }
}
