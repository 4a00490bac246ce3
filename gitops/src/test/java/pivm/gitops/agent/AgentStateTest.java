package pivm.gitops.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.migration.MigratingStore;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.store.FileStore;
import pivm.proxmox.json.JsonText;

class AgentStateTest {
  private static final Instant NOW = Instant.parse("2026-12-01T09:00:00Z");
  private static final AgentState.Remaining LEFT =
      AgentState.Remaining.of(
          RequestedFields.allOf(List.of(210))
              .and(RequestedFields.allOf(ResourceKinds.IMAGES.object())),
          null);

  @TempDir Path folder;

  private static SyncStatus status(String sentence) {
    return SyncStatus.of(SyncStatus.State.WAITS, sentence, NOW);
  }

  @Test
  void isReadAsItWasWritten() {
    var store = new FileStore(folder);
    AgentState written =
        AgentState.of(store).seeing("b2").applied("a1", LEFT, status("One waits."), NOW);
    written.keep(store);
    assertThat(AgentState.of(store)).isEqualTo(written);
    AgentState.forget(store);
    assertThat(AgentState.of(store).applied()).isNull();
  }

  @Test
  void whatAPersonSaysDuringALookCounts() {
    var store = new FileStore(folder);
    AgentState before = AgentState.of(store);
    AgentState.accept(store, "c3");
    before.applied("a1", LEFT, status("One waits."), NOW).keep(store, before);
    assertThat(AgentState.of(store).applied()).isEqualTo("a1");
    assertThat(AgentState.of(store).accepted()).isEqualTo("c3");
  }

  @Test
  void whatIsLeftIsTriedAfterTwiceAsLongEachTime() {
    AgentState once =
        AgentState.of(new FileStore(folder)).applied("a1", LEFT, status("One waits."), NOW);
    assertThat(once.due(NOW.plusSeconds(60))).isFalse();
    assertThat(once.due(NOW.plus(Duration.ofMinutes(2)))).isTrue();
    AgentState twice = once.applied("a1", LEFT, status("One waits."), NOW);
    assertThat(twice.due(NOW.plus(Duration.ofMinutes(2)))).isFalse();
    assertThat(twice.due(NOW.plus(Duration.ofMinutes(4)))).isTrue();
  }

  /** With a commit every few minutes, nobody would look at the rest any more. */
  @Test
  void aCommitDoesNotPutOffTheNextLookAtTheRest() {
    Instant later = NOW.plusSeconds(300);
    AgentState compared =
        AgentState.of(new FileStore(folder)).compared(status("Nothing differs."), NOW);
    assertThat(compared.applied("a1", LEFT, status("One waits."), later).compared()).isEqualTo(NOW);
    SyncStatus differs = SyncStatus.of(SyncStatus.State.DIFFERS, "One differs.", NOW);
    assertThat(
            compared
                .compared(differs, NOW)
                .applied("a1", LEFT, status("One waits."), later)
                .compared())
        .isEqualTo(Instant.EPOCH);
  }

  /** An approval that nobody reads about is never given. */
  @Test
  void whatACommitWaitsForIsNotForgottenOverWhatDiffers() {
    SyncStatus asks = SyncStatus.of(SyncStatus.State.NEEDS_APPROVAL, "One needs approval.", NOW);
    SyncStatus differs = SyncStatus.of(SyncStatus.State.DIFFERS, "Another differs.", NOW);
    AgentState both =
        AgentState.of(new FileStore(folder)).applied("a1", LEFT, asks, NOW).compared(differs, NOW);
    assertThat(both.outcome()).isEqualTo(asks);
    assertThat(both.plain().status().sentence()).isEqualTo("Another differs.");
    assertThat(both.plain().status().details()).containsExactly("One needs approval.");
    assertThat(both.compared(both.outcome(), NOW).status()).isEqualTo(asks);
    assertThat(both.applied("a1", LEFT, asks, NOW).compared()).isEqualTo(Instant.EPOCH);
  }

  @Test
  void aClockThatWasPutBackHoldsNothingUp() {
    AgentState tried =
        AgentState.of(new FileStore(folder)).applied("a1", LEFT, status("One waits."), NOW);
    assertThat(tried.due(NOW.minus(Duration.ofDays(30)))).isTrue();
  }

  @Test
  void theSameStatusKeepsTheTimeWhenItFirstWasSo() {
    AgentState state = AgentState.of(new FileStore(folder)).with(status("Away."));
    SyncStatus again = SyncStatus.of(SyncStatus.State.WAITS, "Away.", NOW.plusSeconds(600));
    assertThat(state.with(again).status().since()).isEqualTo(NOW);
  }

  @Test
  void theFirstCommitOfAnEarlierReleaseStaysConfirmed() {
    new FileStore(folder)
        .change(
            "gitops-first",
            _ ->
                JsonText.read(
                    "{\"commit\": \"a1\", \"fields\": {\"kinds\": {\"guests\": {\"210\": {\"fields\": {\"memory\": [\"?\"]}}}}, \"commits\": []}}"));
    var store = new MigratingStore(new FileStore(folder));
    AgentState.of(store).seeing("b2").keep(store);

    assertThat(AgentState.of(store).confirmed()).isEqualTo("a1");
    assertThat(FollowedManifests.waiting(store).ofGuest(210).has("memory")).isTrue();
    AgentState.forget(store);
    assertThat(AgentState.of(store).confirmed()).isNull();
  }
}
