package pivm.engine.model.operation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import pivm.engine.model.plan.DestructiveAction;
import pivm.proxmox.GuestType;

class CallFactsTest {

  @Test
  void aCallThatStatesNothingNeedsAnAdministratorAndAPersonsApproval() {
    var facts =
        new CallFacts(
            new Operation.Start(GuestType.QEMU, 100), "starting", to -> to.post("/status/start"));

    assertThat(facts.privileges())
        .containsExactly(RequiredPrivileges.on("/", "send start", "Sys.Modify"));
    assertThat(facts.destroys())
        .extracting(DestructiveAction::kind)
        .singleElement()
        .matches(kind -> !kind.isCoveredByRestartAllowed() && !kind.ofAssistants());
    assertThat(CallFacts.Trait.values()).noneMatch(facts::has);
    assertThat(facts.changedFields()).isEmpty();
  }
}
