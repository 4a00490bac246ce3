package pivm.engine.store;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.store.postgres.Database;
import pivm.engine.store.postgres.PostgresStore;
import pivm.engine.store.postgres.TestDatabase;

@Tag("user")
class PostgresStoreTest extends StoreContract {
  @TempDir Path folder;
  private final TestDatabase test = new TestDatabase();
  private final Database database = test.open();

  @AfterEach
  void close() {
    test.close();
  }

  @Override
  Store open() {
    return new PostgresStore(database, new FileStore(folder));
  }
}
