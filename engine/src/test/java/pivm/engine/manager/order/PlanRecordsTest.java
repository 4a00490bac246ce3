package pivm.engine.manager.order;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.manager.PlanRecord;
import pivm.engine.manager.PlanRecord.State;
import pivm.engine.manager.PlanRecords;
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
  }

  private PlanRecord planned(String task, Instant at) {
    Json.Obj resolved = Json.object().put("task", task).build();
    return PlanTopic.keep(
        records,
        new PlanRecord(
            "a1b2c3d4e5f0",
            resolved,
            resolved,
            "assistant:gemini",
            "",
            at,
            folder,
            Map.of(),
            State.OPEN,
            "",
            "",
            "",
            PlanRecord.Needs.PERSON),
        at);
  }

  private PlanRecord changed(String id, String by, String... set) {
    Json.Obj change =
        Json.object()
            .put("action", "change")
            .put("kind", "guest")
            .put("id", "105")
            .put("set", Json.array(Stream.of(set).map(Json::of).toList()))
            .build();
    Json.Obj resolved = Json.object().put("changes", Json.array(List.of(change))).build();
    return PlanTopic.keep(
        records,
        new PlanRecord(
            id,
            resolved,
            resolved,
            by,
            "",
            NOW,
            folder,
            Map.of(),
            State.OPEN,
            "",
            "",
            "",
            PlanRecord.Needs.PERSON),
        NOW);
  }

  @Test
  void aNewerPlanForTheSameFieldsReplacesTheOlderOne() {
    PlanRecord older = changed("a1b2c3d4e5f1", "assistant:gemini", "memory=512");
    PlanRecord other = changed("a1b2c3d4e5f2", "assistant:gemini", "cores=2");
    PlanRecord ofAnother = changed("a1b2c3d4e5f3", "assistant:claude", "memory=512");
    PlanRecord approved = changed("a1b2c3d4e5f4", "assistant:gemini", "swap=512");
    records.approve(approved, MARA);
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
    records.recordNeeds(kept.id(), PlanRecord.Needs.RETRY);
    assertThat(now(kept).waitsForPerson()).isFalse();
  }

  private PlanRecord now(PlanRecord kept) {
    return Objects.requireNonNull(records.findAssistantPlan(kept.id()));
  }

  @Test
  void anApprovalIsForOneRunHoweverManyCallsHaveSeenIt() {
    PlanRecord first = planned("restart", NOW);
    records.approve(first, MARA);
    PlanRecord approved = now(first);
    assertThat(records.begin(approved, MOST, NOW)).isTrue();
    records.end(first, State.DONE, "", "");
    planned("restart", NOW.plusSeconds(5));
    assertThat(records.begin(approved, MOST, NOW)).isFalse();
  }

  @Test
  void nothingElseIsApprovedThatHasComeUnderTheSameId() {
    PlanRecord shown = planned("start", NOW);
    records.expire(shown.id(), "");
    PlanRecord other = planned("roll_back", NOW);
    records.approve(shown, MARA);
    assertThat(now(other).approved()).isFalse();
    records.approve(other, MARA);
    assertThat(now(other).approved()).isTrue();
  }

  @Test
  void nobodyIsFloodedWithProposals() {
    int room = 0;
    while (room < 1000 && records.proposes(NOW)) {
      room++;
    }
    assertThat(room).isEqualTo(20);
    assertThat(records.proposes(NOW.plus(Duration.ofMinutes(61)))).isTrue();
  }

  @Test
  void whatWasBegunDoesNotExpire() {
    PlanRecord kept = planned("restart", NOW);
    assertThat(records.begin(kept, MOST, NOW)).isTrue();
    assertThat(records.expire(kept.id(), "changed")).isFalse();
    assertThat(now(kept).state()).isEqualTo(State.RUNNING);
  }

  @Test
  void theEndOfARunIsNoneOfThePlanThatWasAskedForSince() {
    PlanRecord first = planned("restart", NOW);
    assertThat(records.begin(first, MOST, NOW)).isTrue();
    PlanRecord second = planned("restart", NOW.plusSeconds(5));
    records.end(first, State.DONE, "", "");
    assertThat(now(second).state()).isEqualTo(State.OPEN);
  }

  @Test
  void aLoopOfTheSamePlanNeedsAPersonAfterAWhile() {
    for (int i = 0; i < MOST; i++) {
      PlanRecord again = planned("restart", NOW.plusSeconds(i));
      assertThat(records.begin(again, MOST, NOW.plusSeconds(i))).isTrue();
      records.end(again, State.DONE, "", "");
    }
    PlanRecord again = planned("restart", NOW.plusSeconds(MOST));
    assertThat(records.unattended(NOW.plusSeconds(MOST))).isEqualTo(MOST);
    assertThat(records.begin(again, MOST, NOW.plusSeconds(MOST))).isFalse();
    records.approve(again, MARA);
    assertThat(records.begin(now(again), MOST, NOW.plusSeconds(MOST))).isTrue();

    Instant later = NOW.plus(Duration.ofMinutes(61));
    assertThat(records.begin(planned("restart", later), MOST, later)).isTrue();
  }
}
