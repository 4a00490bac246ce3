package pivm.engine.store.postgres;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.engine.store.StoreFiles;
import pivm.engine.store.StoreUnavailable;

/**
 * Copies a store between files and the database. Both sides are closed during the copy, and only
 * the target is opened afterwards, so nobody works with half of the records or with outdated ones.
 * An interrupted copy can be repeated.
 */
public final class StoreCopy {
  private static final String NOTE = "copy";

  /** Where records are. */
  public enum Side {
    FILES,
    DATABASE
  }

  /**
   * The names of the records to copy.
   *
   * @param conflicts those that aren't copied, because the target has another version
   */
  public record Differences(List<String> documents, List<String> journals, List<String> conflicts) {
    static final Differences NONE = new Differences(List.of(), List.of(), List.of());
  }

  /**
   * What this machine remembers of its last copy.
   *
   * @param closer true if it has closed the records in the database
   * @param sending true if a copy to the database is unfinished
   * @param shared true if that copy includes the cluster file system
   */
  private record Progress(boolean closer, boolean sending, boolean shared) {}

  private final Database database;
  private final StoreFiles files;
  private final Side to;
  private final @Nullable Side preferred;
  private final Store notes;

  /**
   * @param preferred the side that wins a conflict; null to refuse conflicts
   */
  public StoreCopy(Database database, StoreFiles files, Side to, @Nullable Side preferred) {
    this.database = database;
    this.files = files;
    this.to = to;
    this.preferred = preferred;
    notes = PostgresStore.local(files.own());
  }

  public String name() {
    return files.own().name();
  }

  /**
   * @throws Store.Busy if any manager has a run in progress
   */
  public Store.Held lock() {
    return RunLease.take(database.leases(), files.own(), "store copy");
  }

  /**
   * Returns what {@link #run} would copy, and changes nothing.
   *
   * @throws StoreUnavailable if it would refuse
   */
  public Differences check() {
    files.requireNoOther(database.id(), database.address().toString());
    if (to == Side.DATABASE && closed() && !progress().closer() && preferred == null) {
      throw new StoreUnavailable(
          "another machine has copied the records "
              + name()
              + " last, and may have newer ones; run this command there. If that machine is lost, add --prefer database");
    }
    if (arrived()) {
      return Differences.NONE;
    }
    if (to == Side.DATABASE && !copied().runsOfOtherNodes().isEmpty()) {
      throw new StoreUnavailable(
          "another node's run hasn't ended; wait for it, or finish it without store.url: pivm resume");
    }
    return accepted(transfer(copied()).compare());
  }

  /** Copies and verifies the records. The caller must hold {@link #lock}. */
  public Differences run() {
    check();
    return to == Side.DATABASE ? send() : fetch();
  }

  private Differences send() {
    Differences sent = arrived() ? Differences.NONE : sendRecords();
    remember(new Progress(true, false, false));
    setClosed(false);
    remember(new Progress(false, false, false));
    return sent;
  }

  private Differences sendRecords() {
    StoreFiles source = copied();
    boolean inUse = !closed() && database.stores().contains(name());
    remember(new Progress(true, true, source.pmxcfs() != null));
    try {
      return closeAndCopy(source);
    } catch (UncheckedIOException failed) {
      source.reopen();
      if (inUse) {
        setClosed(false);
      }
      remember(new Progress(!inUse, false, false));
      throw failed;
    }
  }

  private Differences fetch() {
    boolean open = !closed();
    if (open && files.movedTo(database.id())) {
      new PostgresStore(database, files).deliver();
    }
    Differences fetched = Differences.NONE;
    if (!arrived()) {
      remember(new Progress(open || progress().closer(), false, false));
      fetched = closeAndCopy(files);
    }
    (progress().sending() ? copied() : files).reopen();
    remember(new Progress(progress().closer(), false, false));
    return fetched;
  }

  private Differences closeAndCopy(StoreFiles copied) {
    setClosed(true);
    copied.retire(database.id(), database.address().toString());
    RecordTransfer transfer = transfer(copied);
    Differences due = accepted(transfer.compare());
    transfer.copy(due);
    return due;
  }

  /** True if the target has the current records, and the source only outdated ones. */
  private boolean arrived() {
    boolean moved = new StoreFiles(files.own(), null).movedTo(database.id());
    Progress progress = progress();
    return to == Side.DATABASE
        ? files.movedTo(database.id()) && !progress.sending()
        : progress.sending() || (!moved && progress.closer() && closed());
  }

  private StoreFiles copied() {
    return progress().shared() || (to == Side.FILES && !progress().sending())
        ? files
        : files.withoutMoved();
  }

  private RecordTransfer transfer(StoreFiles copied) {
    var here = new CopySide.InFiles(copied);
    var there =
        new CopySide.InDatabase(
            database,
            new DocumentRows(database.key(), name()),
            new JournalRows(database.key(), name()));
    boolean overwrite = preferred != null && preferred != to;
    return to == Side.DATABASE
        ? new RecordTransfer(here, there, notes, overwrite)
        : new RecordTransfer(there, here, notes, overwrite);
  }

  private Differences accepted(Differences found) {
    List<String> conflicts = found.conflicts();
    if (preferred == null && !conflicts.isEmpty()) {
      throw new StoreUnavailable(
          files.own().folder()
              + " and the database have different versions of "
              + CountedNouns.of(conflicts.size(), "record")
              + " ("
              + conflicts.stream()
                  .limit(20)
                  .map(one -> one.equals("consents") ? "holds and approvals" : one)
                  .collect(Collectors.joining(", "))
              + "). Choose the version to use: --prefer database or --prefer files");
    }
    return found;
  }

  private boolean closed() {
    return !database
        .repeatable(
            sql -> sql.texts("select name from pivm_stores where name = ? and closed", name()))
        .isEmpty();
  }

  private void setClosed(boolean closed) {
    database.repeatable(sql ->
        sql.update(
            "insert into pivm_stores values (?, ?) on conflict (name) do update set closed = excluded.closed",
            name(),
            closed));
  }

  private Progress progress() {
    return RecordCodec.COMMON.read(Progress.class, notes.read(NOTE).asObject());
  }

  private void remember(Progress progress) {
    notes.change(NOTE, _ -> RecordCodec.COMMON.write(progress));
  }
}
