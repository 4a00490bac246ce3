package pivm.engine.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.migration.MigratingStore;
import pivm.engine.migration.SharedFolder;

@Tag("user")
class FileStoresTest {
  private static final String ONE = "AA:BB:CC:DD:EE:FF:00:11:22:33";
  private static final String OTHER = "AA:BB:CC:DD:EE:FF:00:12:22:33";

  @TempDir private Path state;

  private void ran(String run, String start) {
    try (Store.Lines journal = new FileStore(state).append(run)) {
      journal.write(start, true);
    }
  }

  @Test
  void eachClusterHasItsOwn() {
    assertThat(FileStores.of(state, ONE)).isNotEqualTo(FileStores.of(state, OTHER));
    assertThat(FileStores.of(state, ONE))
        .isEqualTo(FileStores.of(state, ONE.replace(":", "").toLowerCase(java.util.Locale.ROOT)));
    assertThatThrownBy(() -> FileStores.of(state, "AA:BB"))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void whatWasKeptForAllClustersCountsForEachButForOthersRuns() throws IOException {
    Files.writeString(state.resolve("consents.jsonl"), "{\"kind\":\"hold\"}");
    ran("1-unnamed", "{}");
    ran("2-one", "{\"cluster\":\"" + ONE + "\"}");
    ran("3-other", "{\"cluster\":\"" + OTHER + "\"}");

    for (String cluster : List.of(ONE, OTHER)) {
      Store store = new MigratingStore(SharedFolder.filesOf(state, cluster));
      assertThat(store.read("consents").objects())
          .singleElement()
          .satisfies(kept -> assertThat(kept.text("kind")).isEqualTo("hold"));
      assertThat(store.journals())
          .containsExactly("1-unnamed", cluster.equals(ONE) ? "2-one" : "3-other");
    }
    assertThat(FileStores.all(state)).hasSize(2);
  }

  @Test
  void whoNeedsEverythingWaitsForTheRunsOfEachCluster() {
    Store store = FileStores.of(state, ONE);
    try (var _ = store.lock("apply")) {
      assertThatThrownBy(() -> FileStores.lockAll(state, "uninstall"))
          .isInstanceOf(Store.Busy.class);
    }
    try (var _ = FileStores.lockAll(state, "uninstall")) {
      assertThatThrownBy(() -> store.lock("apply")).isInstanceOf(Store.Busy.class);
    }
  }
}
