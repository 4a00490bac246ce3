package pivm.engine.plan.stored;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import pivm.engine.plan.stored.PlanRecord.Needs;
import pivm.engine.plan.stored.PlanRecord.State;
import pivm.engine.request.Request;
import pivm.proxmox.json.JsonText;

/** Plans are stored as released versions wrote them, since managers of both share a cluster. */
class PlanRecordTest {
  private static final String OF_A_PERSON =
      """
      {"id":"f30e0e6e50b4","request":{"request":"undo","run":"a1b2","vmids":[106]},\
      "by":"human:root","at":"2026-12-24T13:30:55.139761732Z","directory":"/home/mara/infra",\
      "options":{"--manifest":"guests.json"}}\
      """;

  private static final String OF_AN_ASSISTANT =
      """
      {"id":"a1b2c3d4e5f0","asked":{"task":"start","targets":["web"]},\
      "wish":{"task":"start","targets":["102"]},"by":"assistant:gemini","user":"ops@pve",\
      "at":"2026-12-01T10:00:00Z","directory":"/etc/pivm","options":{},"state":"DONE",\
      "person":"mara@pve","runs":["20261201T100000Z-c3d4"],"told":"It is done.","needs":"person"}\
      """;

  private static PlanRecord read(String stored) {
    return PlanForm.read(JsonText.read(stored).asObject());
  }

  @Test
  void aPlanThatWasOnlyShownIsStoredAsReleased() {
    assertThat(JsonText.write(PlanForm.write(read(OF_A_PERSON)))).isEqualTo(OF_A_PERSON);
  }

  @Test
  void aPlanOfAnAssistantLosesNothingWhenItIsStoredAgain() {
    PlanRecord plan = read(OF_AN_ASSISTANT);
    assertThat(PlanForm.read(PlanForm.write(plan))).isEqualTo(plan);
    assertThat(plan.run()).isEqualTo("20261201T100000Z-c3d4");
  }

  @Test
  void thePlanOfAPersonHasItsRequest() {
    PlanRecord plan = read(OF_A_PERSON);
    assertThat(plan.order().request())
        .isEqualTo(new Request.Undo("a1b2", new TreeSet<>(List.of(106))));
    assertThat(plan.state()).isEqualTo(State.OPEN);
    assertThat(plan.approved()).isFalse();
  }

  @Test
  void thePlanOfAnAssistantHasItsState() {
    PlanRecord plan = read(OF_AN_ASSISTANT);
    assertThat(plan.state()).isEqualTo(State.DONE);
    assertThat(plan.approver()).isEqualTo("mara@pve");
    assertThat(plan.resultText()).isEqualTo("It is done.");
    assertThat(plan.needs()).isEqualTo(Needs.PERSON);
  }
}
