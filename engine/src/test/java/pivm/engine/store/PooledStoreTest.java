package pivm.engine.store;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.store.postgres.Database;
import pivm.engine.store.postgres.PostgresStore;
import pivm.engine.store.postgres.TestDatabase;
import pivm.engine.store.postgres.TestPooler;

class PooledStoreTest extends StoreContract {
  @TempDir Path folder;
  private final TestDatabase test = new TestDatabase();
  private final TestPooler pooler = new TestPooler(test.server());
  private final Database database = test.open(test.address(pooler.port()), TestDatabase.KEY);

  @AfterEach
  void close() {
    test.close();
    pooler.close();
  }

  @Override
  Store open() {
    return new PostgresStore(database, new FileStore(folder));
  }
}
