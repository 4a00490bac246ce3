package pivm.engine.store.postgres;

import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import pivm.engine.model.settings.DatabaseAddress;
import pivm.engine.store.StoreUnavailable;

/** Creates PIVM's tables, and checks that this release and this key may use them. */
final class Tables {
  private static final int VERSION = 1;
  private static final String CREATE =
      """
      create table pivm_installation (version int not null, id text primary key, key_check bigint not null);
      create table pivm_stores (name text primary key, closed boolean not null default false);
      create table pivm_documents (
        store text, name text, body bytea, version bigint not null default 0,
        changes bigint[] not null default '{}', primary key (store, name));
      create table pivm_journals (
        id bigint generated always as identity primary key, store text not null,
        name text collate "C" not null, ended boolean not null default false, unique (store, name));
      create index on pivm_journals (store, id);
      create index on pivm_journals (store, id) where not ended;
      create index on pivm_journals (store, reverse(name));
      create table pivm_lines (
        journal bigint, writer bigint, number int, position bigint generated always as identity,
        body bytea not null, primary key (journal, writer, number));
      create table pivm_mentions (tag bigint, journal bigint, primary key (tag, journal));
      create table pivm_leases (
        name text collate "C" primary key, owner text not null, token text not null,
        holder bytea not null, expires timestamptz not null)
      """;

  private record Installation(int version, String id, long keyCheck) {}

  static void createIfMissing(Sql sql, StoreKey key) throws SQLException {
    if (exist(sql)) {
      return;
    }
    // Managers may start at the same time. This lock ends with the transaction.
    sql.texts("select pg_advisory_xact_lock(1885959789)::text");
    if (!exist(sql)) {
      String id = UUID.randomUUID().toString();
      sql.update(CREATE);
      sql.update("insert into pivm_installation values (?, ?, ?)", VERSION, id, key.tag(id));
    }
  }

  private static boolean exist(Sql sql) throws SQLException {
    return !sql.texts(
            "select 1 from pg_tables where tablename = 'pivm_installation' and schemaname = any(current_schemas(false))")
        .isEmpty();
  }

  /** Returns the id that the tables got when they were created. */
  static String check(Sql sql, StoreKey key, DatabaseAddress address) throws SQLException {
    List<Installation> rows =
        sql.list(
            "select version, id, key_check from pivm_installation",
            row -> new Installation(row.getInt(1), row.getString(2), row.getLong(3)));
    if (rows.size() != 1) {
      throw new StoreUnavailable(
          "the table pivm_installation in the database "
              + address
              + " is damaged; restore the database from a backup");
    }
    Installation found = rows.getFirst();
    if (found.version() > VERSION) {
      throw new StoreUnavailable(
          "the database "
              + address
              + " has a newer schema ("
              + found.version()
              + ") than this release knows ("
              + VERSION
              + "); upgrade PIVM on this machine");
    }
    if (found.keyCheck() != key.tag(found.id())) {
      throw new StoreUnavailable(
          "store.key is not the key that the database "
              + address
              + " is encrypted with; copy the key from another manager");
    }
    return found.id();
  }

  private Tables() {}
}
