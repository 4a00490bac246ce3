package pivm.engine.plan.stored;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.model.plan.RunOptions;
import pivm.engine.orders.assistant.AssistantGate;
import pivm.engine.orders.assistant.AssistantLimits;
import pivm.engine.orders.assistant.AssistantPolicy;
import pivm.engine.orders.assistant.HourlyCount;
import pivm.engine.plan.stored.PlanRecord.State;
import pivm.engine.rails.Actor;
import pivm.engine.store.FileStore;
import pivm.proxmox.json.Json;

/** What people have said to a plan counts for it alone, and once. */
class PlanRecordsTest {
  private static final int MOST = 3;
  private static final Instant NOW = Instant.parse("2026-12-01T10:00:00Z");
  private static final Actor MARA = new Actor.Human("mara@pve");

  @TempDir Path folder;
  private PlanRecords records;

  @BeforeEach
  void start() {
    records = new PlanRecords(new FileStore(folder));
    SortedSet<String> all = new TreeSet<>();
    AssistantPolicy.limit(records.store(), new AssistantLimits(all, all, all, all, MOST));
  }

  private PlanRecord planned(String task, Instant at) {
    return keep(
        "a1b2c3d4e5f0",
        "assistant:gemini",
        OrderForm.read(Json.object().put("task", task).build()),
        at);
  }

  private PlanRecord changed(String id, String by, String... set) {
    var edit = new Edit(Edit.Verb.CHANGE, Edit.GUEST, "105", List.of(set));
    return keep(id, by, new Order(null, List.of(edit), null, RunOptions.USUAL, null), NOW);
  }

  private PlanRecord keep(String id, String by, Order order, Instant at) {
    return records.keep(
        new PlanRecord(
            id,
            order,
            List.of(order),
            by,
            "",
            at,
            folder,
            Map.of(),
            PlanRecord.Progress.open(PlanRecord.Needs.PERSON)));
  }

  @Test
  void aNewerPlanForTheSameFieldsReplacesTheOlderOne() {
    PlanRecord older = changed("a1b2c3d4e5f1", "assistant:gemini", "memory=512");
    PlanRecord other = changed("a1b2c3d4e5f2", "assistant:gemini", "cores=2");
    PlanRecord ofAnother = changed("a1b2c3d4e5f3", "assistant:claude", "memory=512");
    PlanRecord approved = changed("a1b2c3d4e5f4", "assistant:gemini", "swap=512");
    records.approve(approved, MARA, List.of());
    changed("a1b2c3d4e5f5", "assistant:gemini", "memory=768", "swap=0");
    assertThat(now(older).state()).isEqualTo(State.STALE);
    assertThat(now(older).resultText()).contains("a1b2c3d4e5f5");
    assertThat(List.of(now(other), now(ofAnother), now(approved)))
        .extracting(PlanRecord::state)
        .containsOnly(State.OPEN);
  }

  @Test
  void onlyWhatNeedsAPersonWaitsForOne() {
    PlanRecord kept = changed("a1b2c3d4e5f1", "assistant:gemini", "memory=512");
    assertThat(now(kept).waitsForPerson()).isTrue();
    records.recordNeeds(kept, PlanRecord.Needs.RETRY);
    assertThat(now(kept).waitsForPerson()).isFalse();
  }

  private PlanRecord now(PlanRecord kept) {
    return Objects.requireNonNull(records.findAssistantPlan(kept.id()));
  }

  @Test
  void anApprovalIsForOneRunHoweverManyCallsHaveSeenIt() {
    PlanRecord first = planned("restart", NOW);
    records.approve(first, MARA, List.of());
    PlanRecord approved = now(first);
    assertThat(AssistantGate.begin(records, approved, List.of(), NOW)).isTrue();
    records.end(first, State.DONE, "", "");
    planned("restart", NOW.plusSeconds(5));
    assertThat(AssistantGate.begin(records, approved, List.of(), NOW)).isFalse();
  }

  @Test
  void nothingElseIsApprovedThatHasComeUnderTheSameId() {
    PlanRecord shown = planned("start", NOW);
    records.expire(shown, "");
    PlanRecord other = planned("roll_back", NOW);
    records.approve(shown, MARA, List.of());
    assertThat(now(other).approved()).isFalse();
    records.approve(other, MARA, List.of());
    assertThat(now(other).approved()).isTrue();
  }

  @Test
  void nobodyIsFloodedWithProposals() {
    int room = 0;
    while (room < 1000 && HourlyCount.proposals(records.store()).add(20, NOW)) {
      room++;
    }
    assertThat(room).isEqualTo(20);
    assertThat(HourlyCount.proposals(records.store()).add(20, NOW.plus(Duration.ofMinutes(61))))
        .isTrue();
  }

  @Test
  void whatWasBegunDoesNotExpire() {
    PlanRecord kept = planned("restart", NOW);
    assertThat(AssistantGate.begin(records, kept, List.of(), NOW)).isTrue();
    assertThat(records.expire(kept, "changed")).isFalse();
    assertThat(now(kept).state()).isEqualTo(State.RUNNING);
  }

  @Test
  void theEndOfARunIsNoneOfThePlanThatWasAskedForSince() {
    PlanRecord first = planned("restart", NOW);
    assertThat(AssistantGate.begin(records, first, List.of(), NOW)).isTrue();
    PlanRecord second = planned("restart", NOW.plusSeconds(5));
    records.end(first, State.DONE, "", "");
    assertThat(now(second).state()).isEqualTo(State.OPEN);
  }

  @Test
  void aLoopOfTheSamePlanNeedsAPersonAfterAWhile() {
    for (int i = 0; i < MOST; i++) {
      PlanRecord again = planned("restart", NOW.plusSeconds(i));
      assertThat(AssistantGate.begin(records, again, List.of(), NOW.plusSeconds(i))).isTrue();
      records.end(again, State.DONE, "", "");
    }
    PlanRecord again = planned("restart", NOW.plusSeconds(MOST));
    assertThat(HourlyCount.unapprovedRuns(records.store()).at(NOW.plusSeconds(MOST)))
        .isEqualTo(MOST);
    assertThat(AssistantGate.begin(records, again, List.of(), NOW.plusSeconds(MOST))).isFalse();
    records.approve(again, MARA, List.of());
    assertThat(AssistantGate.begin(records, now(again), List.of(), NOW.plusSeconds(MOST))).isTrue();

    Instant later = NOW.plus(Duration.ofMinutes(61));
    assertThat(AssistantGate.begin(records, planned("restart", later), List.of(), later)).isTrue();
  }
}
