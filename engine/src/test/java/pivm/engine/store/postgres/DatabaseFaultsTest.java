package pivm.engine.store.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.engine.model.settings.DatabaseAddress;
import pivm.engine.store.Store;

class DatabaseFaultsTest extends ManagersFixture {
  @Test
  void aBrokenCommitHasOneEffect() throws IOException {
    try (var relay = new CommitCutter(test.server().port())) {
      Store store =
          new PostgresStore(test.open(test.address(relay.port()), TestDatabase.KEY), files("a"));
      try (Store.Lines lines = store.append("run")) {
        relay.lose(CommitCutter.Loss.ANSWER, () -> addHold(store("b"), "b"));
        addHold(store, "a");
        for (var loss : List.of(CommitCutter.Loss.REQUEST, CommitCutter.Loss.ANSWER)) {
          relay.lose(loss, () -> {});
          addHold(store, "c");
          assertThat(relay.hasCut()).isTrue();
          relay.lose(loss, () -> {});
          lines.write("line", true);
          assertThat(relay.hasCut()).isTrue();
        }
      }
    }
    assertThat(store("b").read("consents")).isEqualTo(text("abcc"));
    assertThat(store("b").journal("run")).isEqualTo("line\nline\n");
  }

  @Test
  void aPausedManagerLosesItsRowLockAndOverwritesNothing() {
    Store other = new PostgresStore(test.open(), files("b"));
    assertThatThrownBy(() ->
            store("a")
                .change(
                    "consents",
                    _ -> {
                      addHold(other, "b");
                      return text("a");
                    }))
        .hasMessageContaining("wasn't stored");
    assertThat(other.read("consents")).isEqualTo(text("b"));
  }

  @Test
  void noLineIsLostWhenTheServerCrashes() throws IOException {
    try (var server = new TestServer();
        var own = new TestDatabase(server)) {
      Store store = new PostgresStore(own.open(), files("a"));
      try (var _ = store.lock("apply");
          Store.Lines lines = store.append("run")) {
        lines.write("one", true);
        server.stop();
        lines.write("two", true);
        lines.write("three", false);
        assertThat(lines.obstacle()).contains("can't be reached");
      }
      assertThatThrownBy(() -> store.lock("apply")).hasMessageContaining("can't be reached");
      findsThePrimaryAfter(server.port());
      server.start();
      store.lock("apply").close();
      assertThat(new PostgresStore(own.open(), files("b")).journal("run"))
          .isEqualTo("one\ntwo\nthree\n");
    }
  }

  @Test
  void anInterruptedRunStillWrites() {
    Store store = new PostgresStore(test.open(), files("a"));
    Thread.currentThread().interrupt();
    try {
      addHold(store, "a");
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
    assertThat(store("b").read("consents")).isEqualTo(text("a"));
  }

  @Test
  void aHostThatHangsDoesNotHideThePrimary() throws IOException {
    try (var silent = new ServerSocket(0, 20, InetAddress.getLoopbackAddress())) {
      findsThePrimaryAfter(silent.getLocalPort());
    }
  }

  /**
   * The relay gives the primary an address of its own. For ten seconds, the driver skips an address
   * at which another test's login has failed.
   */
  private void findsThePrimaryAfter(int otherPort) throws IOException {
    try (var relay = new CommitCutter(test.server().port())) {
      String both = test.url(relay.port()).replace("@", "@127.0.0.1:" + otherPort + ",");
      var address = DatabaseAddress.parse(both).withPassword(TestServer.PASSWORD);
      assertThat(test.open(address, TestDatabase.KEY).id()).isEqualTo(database.id());
    }
  }

  @Test
  void nothingIsWrittenIntoAHalfRestoredDump() {
    addHold(store("a"), "a");
    test.execute("alter table pivm_documents drop constraint pivm_documents_pkey");
    String before = test.dump();
    assertThatThrownBy(() -> addHold(store("a"), "b"))
        .hasMessageContaining("until its restore has ended");
    assertThat(test.dump()).isEqualTo(before);
  }
}
