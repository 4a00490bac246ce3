package pivm.engine.store.postgres;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.store.FileStore;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/** A database, and a state folder for each manager. */
abstract class ManagersFixture {
  static final String END =
      "{\"at\":\"2026-01-02T03:04:05Z\",\"record\":\"run-ended\",\"result\":\"done\",\"summary\":\"\"}";
  @TempDir Path folder;
  final TestDatabase test = new TestDatabase();
  final Database database = test.open();

  @AfterEach
  void close() {
    test.close();
  }

  FileStore files(String manager) {
    return new FileStore(folder.resolve(manager).resolve("cluster"));
  }

  Store store(String manager) {
    return new PostgresStore(database, files(manager));
  }

  static Json text(String text) {
    return new Json.Str(text);
  }

  static void addHold(Store store, String hold) {
    store.change("consents", all -> text(Objects.requireNonNullElse(all.asText(), "") + hold));
  }

  static void write(Store store, String journal, String... lines) {
    try (Store.Lines out = store.append(journal)) {
      List.of(lines).forEach(line -> out.write(line, true));
    }
  }
}
