package pivm.engine.store.postgres;

import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.store.DocumentMerge;
import pivm.engine.store.FileStore;
import pivm.engine.store.Store;
import pivm.engine.store.StoreFiles;
import pivm.engine.store.StoreUnavailable;
import pivm.proxmox.json.Json;

/** A store in the database that managers share. Opening it needs no connection. */
public final class PostgresStore implements Store {
  private final Database database;
  private final StoreFiles former;
  private final FileStore files;
  private final DocumentRows documents;
  private final JournalRows journals;
  private final Outbox outbox;
  private final ShutdownCopy shutdown;
  private volatile String admitted = "";

  /**
   * @param files this machine's folder for the store, whose name is also the store's name
   */
  public PostgresStore(Database database, FileStore files) {
    this(database, new StoreFiles(files, null));
  }

  /**
   * @param former the files that would be used without the database
   */
  public PostgresStore(Database database, StoreFiles former) {
    this.database = database;
    this.former = former;
    files = former.own();
    shutdown = new ShutdownCopy(local(files));
    documents = new DocumentRows(database.key(), files.name());
    journals = new JournalRows(database.key(), files.name());
    outbox =
        new Outbox(
            local(files).folder().resolve("outbox"),
            (journal, writer, earlier, lines) ->
                writing(sql -> journals.add(sql, journal, writer, earlier, lines)));
  }

  private <T> T reading(Database.Work<T> work) {
    return database.repeatable(sql -> {
      admit(sql, "");
      return work.run(sql);
    });
  }

  private <T> T writing(Database.Work<T> work) {
    return database.repeatable(sql -> {
      sql.update("insert into pivm_stores values (?) on conflict (name) do nothing", files.name());
      admit(sql, " for share");
      return work.run(sql);
    });
  }

  /** Refuses the database if the current records are somewhere else. */
  private void admit(Sql sql, String lock) throws SQLException {
    if (sql.list(
            "select closed from pivm_stores where name = ?" + lock,
            row -> row.getBoolean(1),
            files.name())
        .contains(true)) {
      throw new StoreUnavailable(
          "the records "
              + files.name()
              + " have left the database "
              + database.address()
              + ", or their copy is unfinished. On the machine that copied them, remove store.url to use its files, or run: pivm store copy --to database");
    }
    if (!admitted.equals(database.id())) {
      former.yieldTo(database.id(), database.address().toString());
      admitted = database.id();
    }
  }

  private <T> T history(Database.Work<T> work) {
    outbox.offer();
    return reading(work);
  }

  /** Delivers what this machine has kept while the database was away. */
  public void deliver() {
    outbox.deliver();
    if (shutdown.read().isUnsent()) {
      change(ShutdownCopy.DOCUMENT, same -> same);
    }
  }

  /**
   * Returns the store for shutting down and starting the cluster.
   *
   * @param warning gets the reason when the store begins to do without the database
   */
  public Store forPower(Consumer<String> warning) {
    return new PowerStore(this, files, shutdown, warning);
  }

  /** Reads all documents, by name. */
  public Map<String, Json> documents() {
    return reading(sql -> {
      var all = new TreeMap<String, Json>();
      for (String name : documents.names(sql)) {
        all.put(name, documents.read(sql, name));
      }
      return all;
    });
  }

  /** Includes what an urgent run could only write to this machine. The next change stores it. */
  @Override
  public Json read(String document) {
    return document.equals(ShutdownCopy.DOCUMENT)
        ? shutdown.read(() -> readRow(document))
        : readRow(document);
  }

  private Json readRow(String document) {
    return DocumentMerge.of(reading(sql -> documents.read(sql, document)), local().read(document));
  }

  @Override
  public void change(String document, UnaryOperator<Json> change) {
    if (document.equals(ShutdownCopy.DOCUMENT)) {
      shutdown.change(both -> changeRow(document, both), change);
    } else {
      changeRow(document, change);
    }
  }

  private void changeRow(String document, UnaryOperator<Json> change) {
    Json own = local().read(document);
    writing(documents.change(document, all -> change.apply(DocumentMerge.of(all, own))));
    if (!own.isNull()) {
      local().change(document, _ -> Json.Null.NULL);
    }
  }

  @Override
  public List<String> journals() {
    return history(journals::names);
  }

  @Override
  public List<String> journalPage(@Nullable String before, int limit) {
    return history(sql -> journals.page(sql, before, limit));
  }

  @Override
  public String journalsVersion() {
    return String.join(" ", journalPage(null, 1));
  }

  @Override
  public List<String> openJournals() {
    return history(journals::open);
  }

  @Override
  public List<String> journalsEndingWith(String suffix) {
    return history(sql -> journals.endingWith(sql, suffix));
  }

  @Override
  public Stream<String> journalsMentioning(int vmid) {
    return history(sql -> journals.mentioning(sql, vmid)).stream();
  }

  @Override
  public String journal(String name) {
    return journalReader(List.of(name)).apply(name);
  }

  @Override
  public UnaryOperator<String> journalReader(List<String> names) {
    return reading(sql -> journals.reader(sql, names));
  }

  @Override
  public Lines append(String journal) {
    RunLease lease = RunLease.of(files);
    String lost = lease == null ? null : lease.obstacle();
    if (lost != null) {
      throw new StoreUnavailable(lost);
    }
    deliver();
    writing(sql -> journals.add(sql, journal, 0, 0, List.of()));
    return outbox.append(journal, () -> lease == null ? null : lease.obstacle());
  }

  @Override
  public Lines appendUrgently(String journal) {
    return outbox.append(journal, null);
  }

  @Override
  public Held lock(String purpose) {
    writing(_ -> true);
    deliver();
    return RunLease.take(database.leases(), files, purpose);
  }

  @Override
  public Place enqueue(boolean first) {
    return files.enqueue(first);
  }

  @Override
  public @Nullable String holder() {
    String own = files.holder();
    return own != null ? own : RunLease.otherHolder(database.leases(), files);
  }

  @Override
  public Path folder() {
    return files.folder();
  }

  @Override
  public Store local() {
    return local(files);
  }

  static FileStore local(FileStore files) {
    return new FileStore(files.folder().resolve(StoreFiles.LOCAL));
  }
}
