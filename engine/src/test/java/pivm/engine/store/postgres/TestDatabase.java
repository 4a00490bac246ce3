package pivm.engine.store.postgres;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.settings.DatabaseAddress;
import pivm.engine.store.JournalLines;

/**
 * An empty database for one test. The tests of a JVM share a server, unless they bring their own.
 */
public final class TestDatabase implements AutoCloseable {
  public static final String KEY = "a key that only the managers of these tests know";
  private static final AtomicInteger COUNT = new AtomicInteger();
  private final TestServer server;
  private final String name = "test" + COUNT.incrementAndGet();
  private final List<Database> opened = new CopyOnWriteArrayList<>();

  private static @Nullable TestServer shared;

  private static synchronized TestServer sharedServer() {
    if (shared == null) {
      shared = new TestServer();
    }
    return shared;
  }

  public TestDatabase() {
    this(sharedServer());
  }

  public TestDatabase(TestServer server) {
    this.server = server;
    server.execute("postgres", "create database " + name);
  }

  public TestServer server() {
    return server;
  }

  /** Returns the URL for a port, which may be that of a relay or pooler. */
  public String url(int port) {
    return "postgres://pivm@127.0.0.1:" + port + "/" + name;
  }

  public DatabaseAddress address(int port) {
    return DatabaseAddress.parse(url(port)).withPassword(TestServer.PASSWORD);
  }

  /** Returns the variables that make PIVM use this database. */
  public Map<String, String> environment() {
    return Map.of(
        "PIVM_STORE_URL",
        url(server.port()),
        "PIVM_STORE_PASSWORD",
        TestServer.PASSWORD,
        "PIVM_STORE_KEY",
        KEY);
  }

  /** Connects like another manager. */
  public Database open() {
    return open(address(server.port()), KEY);
  }

  public Database open(DatabaseAddress address, String key) {
    var database = new Database(address, key);
    opened.add(database);
    return database;
  }

  public void execute(String statements) {
    server.execute(name, statements);
  }

  /**
   * Changes the name of each store, and the text of each document and journal line. It goes past
   * {@link Database}, so that the rows keep the format in which a release has written them.
   */
  public void rewrite(UnaryOperator<String> change) {
    var key = new StoreKey(KEY);
    try (Connection connection = server.connect(name)) {
      var sql = new Sql(connection);
      for (Row one :
          sql.list(
              "select 'document', store, name, body, 0 from pivm_documents where body is not null",
              row -> Row.of(row, key))) {
        sql.update(
            "update pivm_documents set body = ? where store = ? and name = ?",
            one.changed(key, change),
            one.store(),
            one.name());
      }
      for (Row one :
          sql.list(
              "select 'journal', store, name, body, position from pivm_lines join pivm_journals on id = journal",
              row -> Row.of(row, key))) {
        sql.update(
            "update pivm_lines set body = ? where position = ?",
            one.changed(key, change),
            one.position());
        for (String vmid : JournalLines.guests(one.text()).toList()) {
          sql.update(
              "update pivm_mentions set tag = ? where tag = ?",
              key.tag("guest " + change.apply(one.store()) + "/" + vmid),
              key.tag("guest " + one.store() + "/" + vmid));
        }
      }
      for (String store : sql.texts("select name from pivm_stores")) {
        String renamed = change.apply(store);
        sql.update("update pivm_stores set name = ? where name = ?", renamed, store);
        sql.update("update pivm_documents set store = ? where store = ?", renamed, store);
        sql.update("update pivm_journals set store = ? where store = ?", renamed, store);
      }
    } catch (SQLException failed) {
      throw new IllegalStateException(failed);
    }
  }

  /** A decrypted document or journal line. */
  private record Row(String kind, String store, String name, String text, long position) {
    static Row of(ResultSet row, StoreKey key) throws SQLException {
      String kind = row.getString(1);
      String store = row.getString(2);
      String name = row.getString(3);
      String text = key.open(kind + " " + store + "/" + name, row.getBytes(4));
      return new Row(kind, store, name, text, row.getLong(5));
    }

    byte[] changed(StoreKey key, UnaryOperator<String> change) {
      return key.seal(kind + " " + change.apply(store) + "/" + name, change.apply(text));
    }
  }

  /** Lets all leases expire now. */
  public void expireLeases() {
    execute("update pivm_leases set expires = now()");
  }

  /** Ends all connections and refuses new ones, or accepts them again. */
  public void away(boolean away) {
    alter("allow_connections " + !away);
  }

  public void readOnly(boolean readOnly) {
    alter("set default_transaction_read_only = " + readOnly);
  }

  private void alter(String change) {
    server.execute("postgres", "alter database " + name + " " + change);
    server.execute(
        "postgres",
        "select pg_terminate_backend(pid, 5000) from pg_stat_activity where datname = '"
            + name
            + "'");
  }

  /**
   * Makes writes fail with the error of a full disk, which an ordinary user can't set up. Leases
   * still fit into their pages.
   */
  public void full(boolean full) {
    if (!full) {
      execute("drop function no_space cascade");
      return;
    }
    execute(
        "create function no_space() returns trigger language plpgsql as $$ begin raise disk_full using message = 'No space left on device'; end $$");
    for (String table : List.of("documents", "journals", "lines")) {
      execute(
          "create trigger no_space before insert or update on pivm_"
              + table
              + " execute function no_space()");
    }
  }

  /** Returns all rows, with binary values as escaped text. */
  public String dump() {
    return TestServer.finish(
        server.shell(
            "PGOPTIONS='-c bytea_output=escape' PGPASSWORD=$(cat password) pg_dump -a -h 127.0.0.1 -U pivm -p "
                + server.port()
                + " "
                + name
                + " | grep -v 'restrict '"));
  }

  @Override
  public void close() {
    opened.forEach(Database::close);
    Database.shared(address(server.port()), KEY).close();
  }
}
