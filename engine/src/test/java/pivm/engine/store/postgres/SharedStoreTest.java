package pivm.engine.store.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import pivm.engine.memory.Run;
import pivm.engine.model.settings.DatabaseAddress;
import pivm.engine.run.history.History;
import pivm.engine.store.Store;
import pivm.engine.store.StoreUnavailable;
import pivm.engine.store.UrgentStore;

class SharedStoreTest extends ManagersFixture {
  @Test
  void theDatabaseSeesNoContents() {
    addHold(store("a"), "hunter2");
    write(store("a"), "run-1", "hunter2");
    try (var _ = store("a").lock("hunter2")) {
      assertThat(test.dump())
          .contains("consents", "run-1")
          .doesNotContain("hunter2", TestDatabase.KEY);
    }
  }

  @Test
  void aValueFromAnotherPlaceIsRefused() {
    addHold(store("a"), "x");
    test.execute("update pivm_documents set name = 'plans'");
    assertThatThrownBy(() -> store("a").read("plans")).hasMessageContaining("damaged");
  }

  private void refuses(Database other, String message) {
    String before = test.dump();
    assertThatThrownBy(() -> addHold(new PostgresStore(other, files("a")), "y"))
        .isInstanceOf(StoreUnavailable.class)
        .hasMessageContaining(message)
        .hasMessageNotContaining("pa55");
    assertThat(test.dump()).isEqualTo(before);
  }

  @Test
  void anUnusableDatabaseIsExplainedAndNothingChanges() {
    addHold(store("a"), "x");
    refuses(test.open(database.address(), "another key"), "store.key is not the key");
    refuses(
        test.open(database.address().withPassword("pa55"), TestDatabase.KEY), "refuses the login");
    var parameters = new HashMap<>(database.address().parameters());
    parameters.put("currentSchema", "missing");
    refuses(
        test.open(
            new DatabaseAddress(
                database.address().servers(), database.address().name(), parameters),
            TestDatabase.KEY),
        "CREATE SCHEMA");
    try (var empty = new TestDatabase()) {
      refuses(empty.open(), "doesn't have the holds");
    }
    test.full(true);
    refuses(database, "is full");
    test.full(false);
    test.readOnly(true);
    refuses(database, "is read-only");
    assertThat(store("b").read("consents")).isEqualTo(text("x"));
    test.readOnly(false);
    test.execute("update pivm_installation set version = 2");
    refuses(database, "upgrade PIVM");
  }

  @Test
  void aLostLeaseStopsTheRunAndKeepsItsLines() {
    Store.Held first = store("a").lock("apply");
    try (Store.Lines lines = store("a").append("run")) {
      assertThatThrownBy(() -> store("b").lock("apply"))
          .isInstanceOf(Store.Busy.class)
          .hasMessageContaining("apply, on ");
      assertThat(lines.obstacle()).isNull();
      test.execute("update pivm_leases set expires = now(), token = 'of a paused manager'");
      try (var _ = store("b").lock("resume")) {
        assertThat(lines.obstacle()).contains("taken over");
        lines.write("late", true);
        assertThatThrownBy(() -> store("a").append("next")).hasMessageContaining("taken over");
        first.close();
        assertThat(store("a").holder()).contains("resume");
      }
    }
    assertThat(store("b").journal("run")).isEqualTo("late\n");
  }

  @Test
  void aLeasePassesOnOnlyAfterItHasExpired() {
    Leases leases = database.leases();
    Duration term = Duration.ofHours(1);
    Leases.Lease first = Objects.requireNonNull(leases.take("x", "a", "", term));
    assertThat(leases.take("x", "b", "", term)).isNull();
    test.expireLeases();
    assertThat(leases.take("x", "b", "", term)).isNotNull();
    assertThat(first.renew()).isFalse();
  }

  @Test
  void theHistoryHasTheOrderOfTheDatabase() {
    List<String> names =
        IntStream.range(0, 55)
            .mapToObj(i -> History.runName(Instant.EPOCH.minusSeconds(i), "r" + i))
            .toList();
    names.forEach(name -> write(store("a"), name, END));
    write(
        store("b"),
        names.get(3),
        "{\"at\":\"2026-01-02T03:04:05Z\",\"record\":\"remark\",\"step\":\"101/start\",\"text\":\"late\"}");
    var history = new History(store("b"));
    assertThat(history.runs()).extracting(Run::id).isEqualTo(names.reversed());
    assertThat(history.before(names.get(1))).extracting(Run::id).containsExactly(names.getFirst());
    assertThat(store("b").openJournals()).containsExactly(names.get(3));
    assertThat(history.runsAffecting(101)).extracting(Run::id).containsExactly(names.get(3));
    assertThat(history.runsAffecting(10)).isEmpty();
    assertThat(history.run("r54")).isPresent();
    assertThat(history.run("4")).isEmpty();
  }

  @Test
  void anUrgentRunGoesOnWhileTheDatabaseIsFull() {
    addHold(store("a"), "x");
    test.full(true);
    var urgent = new UrgentStore(store("a"));
    urgent.change("power", _ -> text("101"));
    try (Store.Lines lines = urgent.append("run")) {
      lines.write("off", true);
      assertThat(lines.obstacle()).isNull();
    }
    test.full(false);
    assertThat(store("a").read("power")).isEqualTo(text("101"));
    assertThat(store("a").journals()).containsExactly("run");
  }

  @Test
  void aRunThatArrivesLateHidesNoNewerOne() {
    write(store("a"), "20260102T030400Z-new", END);
    write(store("b"), "20260102T020400Z-late", END.replace("T03", "T02"));
    assertThat(new History(store("a")).activeSince(Instant.parse("2026-01-02T03:00:00Z")))
        .extracting(Run::id)
        .containsExactly("20260102T030400Z-new");
  }

  @Test
  void aPageOfJournalsIsFetchedAtOnce() {
    write(store("a"), "one", "1", "2");
    write(store("a"), "empty");
    UnaryOperator<String> page = store("b").journalReader(List.of("one", "empty"));
    test.away(true);
    assertThat(page.apply("one")).isEqualTo("1\n2\n");
    assertThat(page.apply("empty")).isEmpty();
  }
}
